package pages

import (
	"cmp"
	"context"
	"regexp"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// Which sentence describes an intent, or a row of a history. web/sentences.js chooses for the wallet page.

// headline returns the sentence of an intent with its wallet as the subject, such as "A paid 5 TUSD to B".
func (s *Site) headline(ctx context.Context, l *leaf, status *wire.IntentStatus) []phrase {
	i := s.remember(status.ID, status.Intent)
	if i == nil {
		return nil
	}

	var helper string

	switch {
	case status.State == wire.Settled, i.Kind == intent.Ask: // An offer stands from its signature on.
	case status.State == wire.Dropped:
		helper = " wanted to"
	case status.State == wire.Accepted, status.Confirmed != nil:
		helper = " is about to"
	default:
		helper = " wants to"
	}

	name, values := l.describeIntent(i, s.earlierOf(ctx, status.ID, i))
	out := s.wording.fill(name, values, helper == "")
	out[0].Text = helper + " " + strings.ToLower(out[0].Text)

	return append(walletPhrase(&i.From), out...)
}

// describeIntent chooses the sentence of an intent for the wallet that has signed it. earlier can be nil.
func (l *leaf) describeIntent(i, earlier *intent.Intent) (string, phraseValues) {
	name := string(i.Kind)
	values := phraseValues{"who": walletPhrase(i.To), "goods": l.goodsPhrase(i.Item, i.Quantity)}

	if i.Mint != nil {
		values["amount"] = textPhrase(l.Money(*i.Mint, i.Total()))
	}

	switch {
	case i.Kind == intent.Pay && earlier != nil:
		name = "refund"
	case i.Kind == intent.Pay && len(i.Shares) > 0:
		values["who"] = append(values["who"], phrase{Text: " and " + countOf(len(i.Shares), "other")})
	case i.Kind == intent.Buy && earlier != nil:
		values["who"], values["goods"] = walletPhrase(&earlier.From), l.goodsPhrase(earlier.Item, earlier.Quantity)
	case i.Kind == intent.Issue:
		values["rate"] = textPhrase(rateOf(uint16(i.Royalty)))
		if *i.To == i.From {
			delete(values, "who")
		}
	case i.Kind == intent.Session:
		name, values["limit"] = budgetSentence(i, earlier), textPhrase(l.limitOf(i))
		for k := range i.Payees {
			values["payees"] = append(values["payees"], phrase{Text: separator(k, len(i.Payees))}, phrase{Key: &i.Payees[k]})
		}
	}

	return name, values
}

// separator returns what stands before the element of a list with an index.
func separator(index, length int) string {
	switch index {
	case 0:
		return ""
	case length - 1:
		return " and "
	}

	return ", "
}

// budgetSentence returns the name of a session's sentence. Limits can be compared only within one period.
func budgetSentence(i, replaced *intent.Intent) string {
	switch {
	case i.Replaces == 0:
		return "budget"
	case replaced == nil, replaced.Period != i.Period, replaced.MaxVolume == i.MaxVolume:
		return "changeBudget"
	case replaced.MaxVolume < i.MaxVolume:
		return "raiseBudget"
	}

	return "lowerBudget"
}

// limitOf returns the limit of a session, such as "12 TUSD a day".
func (l *leaf) limitOf(i *intent.Intent) string {
	return l.Money(*i.Mint, i.MaxVolume) + " " + perPeriod(i.Period)
}

// perPeriod returns the words that follow a limit.
func perPeriod(period intent.Period) string {
	switch period {
	case "":
		return "in total"
	case "hour":
		return "an hour"
	}

	return "a " + string(period)
}

// goodsPhrase returns an item with its origin, or an amount of tokens. The row of a share has no quantity.
func (l *leaf) goodsPhrase(item string, quantity uint64) []phrase {
	token, isToken := intent.ItemMint(item)

	switch {
	case item == "":
		return nil
	case !isToken:
		return []phrase{{Label: l.Label(item)}}
	case quantity == 0:
		return textPhrase(l.Symbol(&token))
	}

	return textPhrase(l.Money(token, quantity))
}

// describeRow returns the sentence of a row of a wallet's history, and the note that goes with it.
func (s *Site) describeRow(ctx context.Context, l *leaf, wallet intent.Key, x *wire.Happening) ([]phrase, string) {
	values := phraseValues{"who": walletPhrase(x.Counterparty),
		"goods": l.goodsPhrase(x.Item, *cmp.Or(x.Quantity, new(uint64)))}
	values["amount"], values["token"] = values["goods"], values["goods"] // The vault's events can be about an item.

	if x.Mint != nil {
		values["token"] = textPhrase(l.Symbol(x.Mint))
		values["amount"] = textPhrase(l.Money(*x.Mint, cmp.Or(x.Amount, new(uint64))))
	}

	if x.Event == wire.FeesEvent && x.Fee != nil {
		values["part"] = textPhrase(l.Money(*x.Mint, x.Fee))
	}

	name, note := rowSentence(wallet, x), noteOf(x.Memo, x.Signer != nil)

	// The row of an intent lacks its terms, and does not show whether it is a refund.
	if isPay := name == "pay" || name == "receive"; name == "" || (isPay && refundMemo.MatchString(x.Memo)) {
		i := s.intentOf(ctx, x.ID)
		if i == nil {
			return s.wording.fill(name, values, x.State == wire.Settled), note
		}

		earlier := s.earlierOf(ctx, *x.ID, i)

		switch {
		case isPay && earlier != nil:
			name = map[string]string{"pay": "refund", "receive": "receiveRefund"}[name]
			note = "It refunds the payment of " + minuteOf(earlier.Created) + ". " + noteOf(earlier.Memo, earlier.Signer != nil)
		case isPay:
		case i.From == wallet:
			name, values = l.describeIntent(i, earlier)
		case i.Kind == intent.Session:
			name, values["limit"] = "receiveBudget", textPhrase(l.limitOf(i))
		case i.Kind == intent.Revoke:
			name = "loseBudget"
		}
	}

	return s.wording.fill(name, values, x.State == wire.Settled), note
}

// rowSentence returns the name of a row's sentence, or "" if that depends on the terms of its intent.
func rowSentence(wallet intent.Key, x *wire.Happening) string {
	byDirection := func(in, out string) string {
		return map[string]string{wire.Inward: in, wire.Outward: out}[x.Direction]
	}

	switch kind := intent.Kind(x.Kind); {
	case x.RequestsEverything():
		return "requestAll"
	case x.RequestsReceiveOnly():
		return "receiveOnly"
	case x.Event == "cancel":
		return "cancelRequest"
	case x.Event != "":
		return x.Event
	case x.Leg == wire.GoodsLeg:
		return byDirection("receiveGoods", "deliverGoods")
	case x.Leg == wire.ShareLeg && kind == intent.Pay:
		return byDirection("receiveShare", "payShare")
	case x.Leg == wire.ShareLeg && isIssuer(wallet, x.Item):
		return "receiveRoyalty"
	case x.Leg == wire.ShareLeg:
		return "receiveSaleShare"
	case kind == intent.Pay:
		return byDirection("receive", "pay")
	case kind == intent.Buy && x.Amount != nil:
		return byDirection("sell", "buy")
	case kind == intent.Issue && x.Direction == wire.Inward && *x.Counterparty != wallet:
		return "receiveItem"
	}

	return ""
}

// chargeMemo matches the memo with which a subscription's key pays for a period (docs/spec/subscriptions.md).
var chargeMemo = regexp.MustCompile(`^subscription (\S+)/(\S+)$`)

// noteOf returns a memo for people. Its signer has chosen it, so it is marked as a note.
func noteOf(memo string, isOfSession bool) string {
	if match := chargeMemo.FindStringSubmatch(memo); match != nil && isOfSession {
		from, fromErr := time.Parse(time.RFC3339, match[1])
		if to, toErr := time.Parse(time.RFC3339, match[2]); cmp.Or(fromErr, toErr) == nil {
			return "Note: subscription from " + minuteOf(from.Unix()) + " to " + minuteOf(to.Unix())
		}
	}

	if memo == "" {
		return ""
	}

	return "Note: “" + memo + "”"
}
