package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// answerFlags answer, for single rows, whether an earlier payment was theirs.
type answerFlags struct {
	Paid     []string `sep:"none" help:"A row that the payment in doubt was for, or \"line N\"." placeholder:"REFERENCE"`
	PayAgain []string `sep:"none" help:"A new debt whose reference an earlier payment has." placeholder:"REFERENCE"`
}

// answers returns those for the rows of one file. The flags win over its mapping.
func (f answerFlags) answers(mapped openitems.Options) paid.Answers {
	answers := paid.Answers{}
	answers.Add(paid.SameDebt, mapped.Paid)
	answers.Add(paid.OtherDebt, mapped.PayAgain)
	answers.Add(paid.SameDebt, f.Paid)
	answers.Add(paid.OtherDebt, f.PayAgain)

	return answers
}

// checkAnswers returns an error if a flag names none of the rows, or contradicts another. A mapping file is not
// checked, because it also serves the months that lack a row.
func checkAnswers[R interface{ Names() []string }](f answerFlags, rows []R) error {
	for _, name := range slices.Concat(f.Paid, f.PayAgain) {
		isName := func(other string) bool { return name != "" && strings.EqualFold(name, other) }

		if slices.ContainsFunc(f.Paid, isName) && slices.ContainsFunc(f.PayAgain, isName) {
			return badInput("--paid and --pay-again both name %s; give one of them", userfile.Quote(name))
		}

		if !slices.ContainsFunc(rows, func(row R) bool { return slices.ContainsFunc(row.Names(), isName) }) {
			return badInput("--paid or --pay-again: no debt has the reference or the number %s", userfile.Quote(name))
		}
	}

	return nil
}

// askAboutPayment asks at the terminal whether the payment that a doubt names was for its debt.
func (a *app) askAboutPayment(ctx context.Context, doubt string) (paid.Answer, error) {
	fmt.Fprintf(a.err, "%s\nWas that paid for this debt? If not, the debt is paid in full. [y/n] ", sanitize.Line(doubt))

	line, err := a.readAnswer(ctx)

	switch strings.ToLower(strings.TrimSpace(line)) {
	case "y", "yes":
		return paid.SameDebt, nil
	case "n", "no":
		return paid.OtherDebt, nil
	}

	return paid.Unanswered, cmp.Or(err, errDeclined)
}
