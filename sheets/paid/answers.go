package paid

import (
	"slices"
	"strings"
)

// An Answer is the user's word on the earlier payments that a verdict names.
type Answer int

// These are the answers.
const (
	Unanswered Answer = iota
	// SameDebt means that the payments were for this debt.
	SameDebt
	// OtherDebt means that the debt is a new one.
	OtherDebt
)

// Answers has answers by the reference, the number or the place of their rows, in lower case.
type Answers map[string]Answer

// Add gives an answer for the rows with some names.
func (a Answers) Add(answer Answer, names []string) {
	for _, name := range names {
		a[strings.ToLower(name)] = answer
	}
}

// For returns the answer for the first of a row's names that has one.
func (a Answers) For(names ...string) Answer {
	for _, name := range names {
		if answer := a[strings.ToLower(name)]; name != "" && answer != Unanswered {
			return answer
		}
	}

	return Unanswered
}

// answered returns the verdict that holds after the user's word. Its debt carries that word to sheets and records.
func (v *Verdict) answered(answer Answer) *Verdict {
	switch answer {
	case SameDebt:
		return v.asSameDebt()
	case OtherDebt:
		return v.asOtherDebt()
	default:
		return v
	}
}

func (v *Verdict) asSameDebt() *Verdict {
	d := *v.Debt
	d.trustsUncertain = true
	d.Aliases = slices.Clone(d.Aliases)

	for _, p := range v.suspects {
		d.Aliases = append(d.Aliases, p.Alias())
	}

	return new(v.history.Judge(d))
}

// asOtherDebt dismisses the guesses and the memos. Only if there are none is the answer about the payments on record.
func (v *Verdict) asOtherDebt() *Verdict {
	d := *v.Debt
	d.distrustsMemos = true
	after := v.history.Judge(d)

	for suspects := after.suspects; len(suspects) > 0; suspects = v.history.Judge(d).suspects {
		d.OnTopOf = WithMarks(d.OnTopOf, suspects)
	}

	if after.Kind != Similar {
		after = Verdict{Kind: New, Own: after.Own, clash: after.clash, Booked: slices.Concat(after.Booked, after.Earlier)}
	}

	after.Debt = &d

	return &after
}
