package paid

import (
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
