package paid

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A split is a payment with shares. It has one memo for several payees, and a debt can be either what one payee has
// received or the whole price. So its memo proves nothing, and it counts for a debt only on the user's word or by the
// outbox's reference. Until then, it keeps that debt from being paid.

// PaymentOf returns the terms of an intent. Only a payment has a transfer.
func PaymentOf(id intent.ID, i *intent.Intent) *Payment {
	p := &Payment{ID: id, Memo: i.Memo, Time: i.Created}
	if i.Kind != intent.Pay {
		return p
	}

	p.Transfer = Transfer{To: *i.To, Mint: *i.Mint, Amount: i.Amount}
	p.AddShares(i.Shares...)

	return p
}

// IsSplit reports whether the payment is known to have shares.
func (p Payment) IsSplit() bool { return p.Shares != nil }

// KnownShares returns the shares as far as they are known. The caller must not change them.
func (p Payment) KnownShares() []intent.Share {
	if p.Shares == nil {
		return nil
	}

	return *p.Shares
}

// AddShares notes the shares of wallets that have none yet, up to as many as an intent can have.
func (p *Payment) AddShares(shares ...intent.Share) {
	for _, s := range shares {
		if known := p.KnownShares(); s.Amount > 0 && p.ShareOf(s.To) == 0 && len(known) < intent.MaxShares {
			p.Shares = new(append(slices.Clone(known), s))
		}
	}
}

// ShareOf returns a wallet's share, or 0.
func (p Payment) ShareOf(wallet intent.Key) uint64 {
	return (&intent.Intent{Shares: p.KnownShares()}).ShareOf(wallet)
}

// HasMainPayee reports whether To and Amount are known. The history of a share's payee has only that share.
func (p Payment) HasMainPayee() bool { return p.Amount > 0 || !p.IsSplit() }

// Pays reports whether a wallet is the payment's main payee or has a share.
func (p Payment) Pays(wallet intent.Key) bool {
	return (p.To == wallet && p.HasMainPayee()) || p.ShareOf(wallet) > 0
}

// HasTermsOf reports whether the payment has all that is known of the terms of another.
func (p *Payment) HasTermsOf(other *Payment) bool {
	lacks := func(s intent.Share) bool { return p.ShareOf(s.To) != s.Amount }
	hasTransfer := p.Transfer == other.Transfer || (!other.HasMainPayee() && p.Mint == other.Mint)

	return hasTransfer && p.Memo == other.Memo && !slices.ContainsFunc(other.KnownShares(), lacks)
}

// parts returns a copy of a split for each payee, whose transfer is what that payee has received.
func (p *Payment) parts() (list []*Payment) {
	if p.HasMainPayee() {
		list = append(list, p)
	}

	for _, s := range p.KnownShares() {
		part := *p
		part.To = s.To
		part.Amount = s.Amount
		list = append(list, &part)
	}

	return list
}

// isShare reports whether one of a split's parts is a share, and not the main payee's.
func (p Payment) isShare() bool { return p.ShareOf(p.To) > 0 }

// SumOfPrices is [Sum] for the payments of a verdict. Where the debt's payee is the main one, the shares count too.
func SumOfPrices(payments []Payment) uint64 {
	prices := slices.Clone(payments)

	for k, p := range payments {
		if !p.isShare() {
			prices[k].Amount = (&intent.Intent{Kind: intent.Pay, Amount: p.Amount, Shares: p.KnownShares()}).Total()
		}
	}

	return Sum(prices)
}

// splitsFor returns the parts of splits that may have paid a debt, the older ones first.
func (h *History) splitsFor(d *Debt) (found []Payment) {
	if h.splits == nil {
		return nil
	}

	parts := slices.DeleteFunc(h.splits.named(d), func(p *Payment) bool { return d.link(p) == none })

	for _, p := range slices.Concat(h.splits.byMemo[d.Memo], h.splits.byMemo[d.Reference]) {
		if p.Memo != "" && p.To == d.To {
			parts = append(parts, p)
		}
	}

	if p := h.splits.twin(d); p != nil && len(parts) == 0 {
		parts = append(parts, p)
	}

	slices.SortFunc(parts, compareAge)

	for _, p := range slices.Compact(parts) {
		if !d.isOnTopOf(p) {
			found = append(found, *p)
		}
	}

	return found
}

// decideBesideSplits is [Decide] for a debt that splits may have paid.
func (v *Verdict) decideBesideSplits(s Situation) Decision {
	unanswered := s
	unanswered.Answer = Unanswered
	unanswered.AllowSimilar = false
	without := v.decide(unanswered)

	doubted := *v
	doubted.set(Similar, "it may be paid by the payment of", v.splits[len(v.splits)-1])

	// A debt that credit notes help to cover still spends those, although it pays nothing.
	costsNothing := without.Action == Skip && !without.IsInDoubt() && (v.Debt.Credited == 0 || v.Own != nil)

	switch {
	case costsNothing, without.Action == Stop && s.Command == SinglePayment:
		return without
	case s.Answer == OtherDebt, s.AllowSimilar && s.Answer == Unanswered:
		return v.dismissSplits(s, without)
	case s.Command == SinglePayment && v.areSplitsOnRecord():
		return doubted.decision(Stop, PaidBefore, &doubted.cause)
	case s.Command == SinglePayment: // The command decides whether this is a warning or a doubt.
		return doubted.decision(Pay, Resembles, &doubted.cause)
	case s.Answer == SameDebt, v.areSplitsOnRecord():
		return doubted.countSplits()
	}

	reason := map[Command]Reason{Plan: Resembles, Payout: MayBePaid}[s.Command]
	if s.CanAsk {
		return doubted.decision(Ask, reason, &doubted.cause)
	}

	return doubted.decision(Stop, reason, &doubted.cause)
}

// areSplitsOnRecord reports whether an earlier answer or the outbox's reference ties each split to the debt. The
// reference does not if the books have taken something off the invoice, which may be that very split.
func (v *Verdict) areSplitsOnRecord() bool {
	d := v.Debt
	isWhole := invoicename.IsUnique(d.Invoice) && d.Total <= d.listed()

	return !slices.ContainsFunc(v.splits, func(p Payment) bool {
		hasReference := isWhole && p.Reference == d.Invoice && !p.isShare() && !d.isOther(&p)
		return p.IsUncertain || (!hasReference && !slices.Contains(d.Aliases, p.Alias()))
	})
}

// dismissSplits decides on a debt that the splits were not for. The answer applies to the other payments only if the
// decision without the splits has a doubt too, so that it dismisses no payment which is on record.
func (v *Verdict) dismissSplits(s Situation, without Decision) Decision {
	d := *v.Debt
	d.OnTopOf = WithMarks(d.OnTopOf, v.splits)

	after := *v
	after.Debt = &d

	if without.Action == Pay && !without.IsInDoubt() {
		s.Answer = Unanswered
	}

	return after.decide(s)
}

// countSplits decides on a debt that the splits were for. They have paid it if their prices cover the open amount.
// Otherwise nothing shows whether the shares count towards it, and so how much is still owed.
func (v *Verdict) countSplits() Decision {
	d := v.Debt
	cannotCount := func(p Payment) bool { return p.Mint != d.Mint || p.maySettle() }

	if slices.ContainsFunc(v.splits, cannotCount) || SumOfPrices(v.splits) < d.Ahead+d.Amount-v.Covered {
		return v.decision(Stop, MayBeInPart, &v.cause)
	}

	v.Earlier = slices.Concat(v.Earlier, v.splits)
	v.Covered = d.Amount
	v.set(Paid, "its invoice is paid, with the payment of", v.cause)

	return v.decision(Skip, PaidBefore, &v.cause)
}
