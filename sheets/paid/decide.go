package paid

import (
	"cmp"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A Command is one that pays debts or plans them.
type Command string

// These are the commands. A plan can lower an amount, whereas the others pay it as it stands or not at all.
const (
	Plan          Command = "plan"
	Payout        Command = "payout"
	SinglePayment Command = "pay"
)

// A Situation is all that a decision depends on beside the verdict.
type Situation struct {
	Command Command
	Answer  Answer
	// CanAsk reports whether there is a terminal, and the user has not turned its questions off.
	CanAsk bool
	// Yes and IsNamedRound are a plan's --yes and --round.
	Yes, IsNamedRound bool
	// AllowSimilar is a payout's flag, and Taken has the payments that its other rows have taken as theirs.
	AllowSimilar bool
	Taken        map[intent.ID]bool
}

// An Action is what a command does with a debt.
type Action string

// These are the actions. After Ask, the command decides again with the user's answer.
const (
	Pay  Action = "pay"
	Skip Action = "skip"
	Ask  Action = "ask"
	Stop Action = "stop"
)

// A Reason explains an action or warns of it. Each command words it, and adds its own remedy.
type Reason string

// These are the reasons for an action. A debt that nothing speaks against has none.
const (
	Signed      Reason = "it has its own payment"
	Clashes     Reason = "its reference is taken"
	PaidBefore  Reason = "it was paid before"
	MaySettle   Reason = "a payment may settle"
	MayBePaid   Reason = "it may be paid"
	MayBeInPart Reason = "it may be paid in part"
	Resembles   Reason = "it resembles a payment"
	MayRecur    Reason = "its name may recur"
	MayBeRest   Reason = "it may be the rest"
	OnTop       Reason = "it comes on top"
	CountsAsNew Reason = "it counts as new"
	OtherMint   Reason = "it was paid in another mint"
	NoAmount    Reason = "the paid amount is unknown"
	NoRecord    Reason = "a record is missing"
)

// These reasons are assumptions that no figure proves.
const (
	// MayBeBooked and MayBeUnbooked mean that nothing shows whether the books have taken a payment off.
	MayBeBooked   Reason = "may be booked"
	MayBeUnbooked Reason = "may be unbooked"
	// Presumed means that a plan with --yes counts the payments that have the debt's exact name.
	Presumed Reason = "presumed"
)

// A Decision is what a command does with a debt, and why.
type Decision struct {
	Action Action
	// Amount is what the action Pay pays, in base units.
	Amount uint64
	// Reason is about the payment Cause.
	Reason Reason
	Cause  *Payment
	// Warnings are what a plan has assumed without proof.
	Warnings []Reason
	// Verdict is the one that holds after the user's answer.
	Verdict *Verdict
}

// Warns reports whether a reason is among the warnings.
func (d *Decision) Warns(reason Reason) bool { return slices.Contains(d.Warnings, reason) }

// IsInDoubt reports whether a command has decided without an answer that the user could give.
// The command must not act on such a decision unless the user accepts it.
func (d *Decision) IsInDoubt() bool {
	doubts := []Reason{MayBePaid, Resembles, MayRecur, MayBeRest, NoRecord}

	return slices.Contains(doubts, d.Reason) || d.Warns(Presumed)
}

// Decide returns what a command does with a debt. The table testdata/decisions.txt shows each rule.
func Decide(v Verdict, s Situation) Decision {
	if len(v.splits) > 0 {
		return v.decideBesideSplits(s)
	}

	return v.decide(s)
}

// decide is [Decide] without regard to splits.
func (v *Verdict) decide(s Situation) Decision {
	switch s.Command {
	case Plan:
		return v.decidePlan(s)
	case Payout:
		return v.decideRow(s)
	default:
		return v.decidePayment(s)
	}
}

func (v *Verdict) decision(action Action, reason Reason, cause *Payment) Decision {
	d := Decision{Action: action, Reason: reason, Cause: cause, Verdict: v}
	if action == Pay {
		d.Amount = v.Debt.Amount
	}

	return d
}

// decidePayment stops only on proof. The outbox itself knows the payment's reference. Without one, its memo names the
// invoice, unless that is a phrase which may recur.
func (v *Verdict) decidePayment(s Situation) Decision {
	isOnRecord := len(v.Earlier) > 0 || v.Kind == Conflicting || v.isUncertain

	switch {
	case s.Answer == OtherDebt:
	case v.fitsRest && !v.isRestKnown && v.Debt.Reference != "":
		return v.decision(Pay, MayBeRest, &v.cause)
	case v.fitsRest:
		return v.decision(Pay, OnTop, &v.cause)
	case isOnRecord && (v.Debt.Reference != "" || invoicename.IsUnique(v.Debt.Invoice)):
		return v.decision(Stop, PaidBefore, &v.cause)
	case v.Own != nil:
		return v.decision(Pay, Resembles, v.Own)
	case v.Kind != New:
		return v.decision(Pay, CountsAsNew, &v.cause)
	}

	return v.decision(Pay, "", nil)
}

// decideRow decides on a row of a payout.
func (v *Verdict) decideRow(s Situation) Decision {
	switch sameReference := cmp.Or(v.Own, v.clash); {
	case v.Own != nil && v.Own.Amount == v.Debt.Amount:
		return v.decision(Skip, Signed, v.Own)
	case sameReference != nil && v.Debt.isPublic():
		return v.decision(Stop, Clashes, sameReference)
	case v.Kind != New:
		return v.decideDoubtfulRow(s)
	case v.explanation != "":
		return v.decision(Pay, CountsAsNew, &v.cause)
	case len(v.Booked) > 0:
		return v.decision(Pay, OnTop, &v.Booked[len(v.Booked)-1])
	}

	return v.decision(Pay, "", nil)
}

// decideDoubtfulRow decides on a row that payments under another reference have paid, or may have.
func (v *Verdict) decideDoubtfulRow(s Situation) Decision {
	d := v.Debt
	cause := &v.cause

	switch {
	case s.Answer != Unanswered:
	case s.AllowSimilar:
		s.Answer = OtherDebt
	case v.mayRecur && !d.isPublic() && !invoicename.IsNumber(d.Reference):
		return v.decision(Pay, MayRecur, cause)
	case v.fitsRest && d.mayBeInstalment(v.Earlier):
		if !v.isRestKnown {
			return v.decision(Pay, MayBeRest, cause)
		}

		return v.decision(Pay, OnTop, cause)
	case v.Kind == Paid && !v.mayRecur:
		s.Answer = SameDebt
	case s.CanAsk && (v.Kind == Similar || v.Kind == Unknown || v.mayRecur):
		return v.decision(Ask, MayBePaid, cause)
	case v.Kind == Unknown:
		return v.decision(Pay, NoRecord, cause)
	}

	isWhole := cause.State == client.Settled && cause.Mint == d.Mint && !s.Taken[cause.ID] &&
		(v.Covered == d.Amount || cause.Amount == d.Amount)

	switch {
	case s.Answer == OtherDebt:
		return v.decision(Pay, CountsAsNew, cause)
	case !isWhole:
		return v.decision(Stop, MayBeInPart, cause)
	case s.Answer == SameDebt:
		return v.decision(Skip, PaidBefore, cause)
	}

	return v.decision(Stop, MayBePaid, cause)
}

// decidePlan decides on a debt of a round.
func (v *Verdict) decidePlan(s Situation) Decision {
	doubt := v.doubt()
	hasExactName := doubt == MayBePaid || doubt == MayRecur || (doubt == Resembles && v.isQuoted)
	isPresumed := s.Answer == Unanswered && s.Yes && hasExactName && !v.isUncertain

	if isPresumed {
		s.Answer = SameDebt
	}

	if s.Answer != Unanswered {
		doubt = ""
	}

	d := v.answered(s.Answer).planWith(doubt, s)
	d.Warnings = d.Verdict.warnings(s.Answer)

	if isPresumed {
		d.Warnings = append(d.Warnings, Presumed)
	}

	return d
}

// doubt returns the reason why a plan should ask about the earlier payments, or "".
func (v *Verdict) doubt() Reason {
	switch {
	case v.Own != nil, v.Kind == Pending:
		return ""
	case v.Kind == Conflicting:
		return MayBePaid
	case v.Kind == Similar:
		return Resembles
	case v.mayRecur:
		return MayRecur
	case v.mayBeRest():
		return MayBeRest
	}

	return ""
}

// mayBeRest reports whether a payment without a record has the debt's amount, which may have been its first half.
func (v *Verdict) mayBeRest() bool {
	return v.Kind == Paid && v.mayBeBooked && v.cause.Open == 0 && (IsOfRound(v.cause.Memo) || v.isByMemo)
}

// planWith returns a plan's decision, given the doubt that no answer has ended.
func (v *Verdict) planWith(doubt Reason, s Situation) Decision {
	isNewPhrase := v.mayRecur && s.IsNamedRound && !invoicename.IsNumber(v.Debt.Invoice)
	rest := v.Debt.Amount - v.Covered

	switch {
	case doubt != "" && s.CanAsk:
		return v.decision(Ask, doubt, &v.cause)
	case doubt == MayBePaid, doubt != "" && (v.isInOtherMint || v.isUncertain || isNewPhrase):
		return v.decision(Stop, doubt, &v.cause)
	case v.Kind == Pending && v.Own == nil:
		return v.decision(Stop, MaySettle, &v.cause)
	case v.clash != nil:
		return v.decision(Stop, Clashes, v.clash)
	case v.Own != nil:
		return v.decision(Skip, Signed, v.Own)
	case rest == 0:
		return v.decision(Skip, cmp.Or(doubt, PaidBefore), &v.cause)
	case s.Answer == SameDebt && v.isInOtherMint:
		return v.decision(Stop, OtherMint, &v.cause)
	case s.Answer == SameDebt && v.Kind == Unknown && len(v.Booked) == 0 && !v.isByMemo:
		return v.decision(Stop, NoAmount, &v.cause)
	}

	return Decision{Action: Pay, Amount: rest, Reason: doubt, Cause: &v.cause, Verdict: v}
}

// warnings returns what a plan assumes about a debt that is not signed yet.
func (v *Verdict) warnings(answer Answer) (list []Reason) {
	warn := func(reason Reason, applies bool) {
		if applies && v.Own == nil {
			list = append(list, reason)
		}
	}

	warn(NoRecord, v.Kind == Unknown)
	warn(CountsAsNew, v.Kind == New && v.explanation != "")
	warn(MayBeRest, v.mayBeRest() && answer == Unanswered)
	warn(MayBeBooked, v.mayBeBooked && !v.mayRecur)
	warn(MayBeUnbooked, v.mayBeUnbooked)

	return list
}
