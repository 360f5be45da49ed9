package openitems

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// MaxRulesBytes bounds a mapping file, which has a few lines per company.
const MaxRulesBytes = 1 << 20

// Flags are what the user says about lists, as typed.
type Flags struct {
	Column, IgnoreColumn, Where, Credit, Currency, Debtor, Creditor []string
	ExpectTotal, Sheet, Paid, PayAgain                              []string
	SkipHidden, RoundAsShown                                        bool
}

// Rules are the flags for all files, and those for some.
type Rules struct {
	Flags
	sections []*section
	// isGuessed reports whether the mapping file is not UTF-8.
	isGuessed bool
}

// A section has the flags for the files whose names match a pattern.
type section struct {
	Flags
	pattern string
}

// Load adds the rules of a mapping file: one flag per line. Those below a line [PATTERN] apply only to
// files with such a name.
func (r *Rules) Load(file []byte) error {
	text, err := userfile.StoredText(file)
	if err != nil {
		return err
	}

	r.isGuessed = !utf8.Valid(userfile.DecodeStored(file))
	flags := &r.Flags

	for k, line := range strings.Split(string(text), "\n") {
		switch line = userfile.Trim(line); {
		case line == "" || line[0] == '#':
		case line[0] == '[' && strings.HasSuffix(line, "]"):
			s := &section{pattern: unquote(line[1 : len(line)-1])}
			r.sections = append(r.sections, s)
			flags = &s.Flags
		case !flags.add(line):
			return &userfile.Error{Line: k + 1, Problem: userfile.Quote(line) + " is none of --column, --ignore-column, " +
				"--where, --credit, --currency, --debtor, --creditor, --expect-total, --sheet, --paid and --pay-again " +
				"with a value, nor --skip-hidden or --round-as-shown; write one flag per line"}
		}
	}

	return nil
}

// add takes a line with one flag, and reports whether it is one.
func (f *Flags) add(line string) bool {
	line = strings.TrimLeft(line, "-–—")

	if isSet := map[string]*bool{"skip-hidden": &f.SkipHidden, "round-as-shown": &f.RoundAsShown}[line]; isSet != nil {
		*isSet = true
		return true
	}

	end := strings.IndexAny(line, " \t=")
	if end < 0 || strings.Contains(line, " --") {
		return false
	}

	list := map[string]*[]string{
		"column": &f.Column, "ignore-column": &f.IgnoreColumn, "where": &f.Where, "credit": &f.Credit,
		"currency": &f.Currency, "debtor": &f.Debtor, "creditor": &f.Creditor,
		"expect-total": &f.ExpectTotal, "sheet": &f.Sheet, "paid": &f.Paid, "pay-again": &f.PayAgain,
	}[line[:end]]
	if list != nil {
		*list = append(*list, unquote(strings.TrimPrefix(userfile.Trim(line[end:]), "=")))
	}

	return list != nil
}

// unquote removes the quotes that a shell would.
func unquote(text string) string {
	text = userfile.Trim(strings.NewReplacer(`"`, "", "“", "", "”", "", "„", "").Replace(text))
	if len(text) > 1 && text[0] == '\'' && text[len(text)-1] == '\'' {
		return text[1 : len(text)-1]
	}

	return text
}

// Options say how one file is read.
type Options struct {
	userfile.Mapping
	// Where selects the rows, and Credit those that are credit notes whatever their sign.
	Where, Credit []Condition
	// Debtor and Creditor name the company whose export lacks that column.
	Debtor, Creditor string
	// ExpectTotal has what the rows must add up to, as typed.
	ExpectTotal []string
	// Sheet names the one to read if the file is a workbook, or is empty.
	Sheet string
	// Hidden has the lines that a workbook does not show.
	Hidden map[int]bool
	// SkipHidden leaves those lines out, and RoundAsShown rounds the figures of a workbook as their formats do.
	SkipHidden, RoundAsShown bool
	// Paid and PayAgain name the rows for which a mapping file answers whether an earlier payment was theirs.
	Paid, PayAgain []string
	// IsContact reports whether a name is in the user's contacts. It may be nil.
	IsContact func(name string) bool
	// WithSkipped also returns the invoices that are not selected or have nothing open, as [Item.Skipped].
	WithSkipped bool

	// guessed is set by noteGuessed, and is usually empty.
	guessed map[string]bool
}

// A Condition holds for the rows that have a value in a column or, with Not, for the others.
type Condition struct {
	Title, Value string
	Not          bool
}

// For returns the options of each file.
func (r *Rules) For(files ...string) ([]Options, error) {
	all := make([]Options, len(files))

	for k, file := range files {
		for _, s := range r.sections {
			if !matches(s.pattern, file) {
				continue
			}

			if err := all[k].apply(s.Flags, files[k:k+1], 0); err != nil {
				return nil, usererr.Input.Wrap(err)
			}
		}

		if err := all[k].apply(r.Flags, files, k); err != nil {
			return nil, usererr.Input.Wrap(err)
		}

		if r.isGuessed {
			all[k].noteGuessed()
		}
	}

	return all, nil
}

// matches reports whether a pattern fits the path or the name of a file.
func matches(pattern, file string) bool {
	name := path.Base(strings.ReplaceAll(file, `\`, "/"))
	fits, _ := path.Match(pattern, name) // A malformed pattern can still be a name.

	return fits || pattern == name || path.Clean(pattern) == path.Clean(file)
}

// apply adds flags to the options of the file with an index. What the options have already wins.
func (o *Options) apply(f Flags, files []string, index int) (err error) {
	o.Ignore = append(o.Ignore, f.IgnoreColumn...)
	o.Paid = append(o.Paid, f.Paid...)
	o.PayAgain = append(o.PayAgain, f.PayAgain...)
	o.SkipHidden = o.SkipHidden || f.SkipHidden
	o.RoundAsShown = o.RoundAsShown || f.RoundAsShown

	if err := o.applyPerFile(f, files, index); err != nil {
		return err
	}

	for _, text := range f.Column {
		c, err := parsePair("--column", text, `amount="Open Balance"`)
		if err != nil {
			return err
		}

		title, negate := strings.CutPrefix(c.Value, "-")
		o.Columns = append(o.Columns, userfile.Choice{Name: strings.ToLower(c.Title), Title: title, Negate: negate})
	}

	for _, text := range f.Currency {
		c, err := parsePair("--currency", text, "USD=USDC")
		if err != nil {
			return err
		}

		o.Currencies = append(o.Currencies, [2]string{c.Title, c.Value})
	}

	if o.Where, err = addConditions(o.Where, "--where", f.Where); err != nil {
		return err
	}

	if o.Credit, err = addConditions(o.Credit, "--credit", f.Credit); err != nil || o.Debtor+o.Creditor != "" {
		return err
	}

	return o.nameCompany(f, files, index)
}

// applyPerFile adds the expected total and the sheet.
func (o *Options) applyPerFile(f Flags, files []string, index int) error {
	own, general := valuesFor(f.ExpectTotal, files, index)
	if len(general) > 0 && len(general) != len(files) {
		return fmt.Errorf("--expect-total %s: write FILE=AMOUNT with the name of one of the files",
			userfile.Quote(general[0]))
	}

	o.ExpectTotal = append(o.ExpectTotal, own...)
	if len(general) > 0 {
		o.ExpectTotal = append(o.ExpectTotal, general[index])
	}

	own, general = valuesFor(f.Sheet, files, index)
	if len(general) == len(files) {
		general = general[index : index+1]
	}

	if len(own) > 1 || len(general) > 1 {
		return fmt.Errorf("it is not clear which sheet of %s to read; write --sheet FILE=NAME once", files[index])
	}

	o.Sheet = cmp.Or(o.Sheet, last(own), last(general))

	return nil
}

// last returns the last of some values, or "".
func last(values []string) string { return cellOf(values, len(values)-1) }

// parsePair reads NAME=VALUE, of which neither may be empty.
func parsePair(flag, text, example string) (Condition, error) {
	c, ok := parseCondition(text)
	if !ok || c.Not || c.Value == "" {
		return c, fmt.Errorf("%s %s: write it as in %[1]s %[3]s", flag, userfile.Quote(text), example)
	}

	return c, nil
}

func parseCondition(text string) (Condition, bool) {
	title, value, found := strings.Cut(text, "=")
	title, not := strings.CutSuffix(title, "!")
	c := Condition{Title: unquote(title), Value: unquote(value), Not: not}

	return c, found && c.Title != ""
}

func addConditions(list []Condition, flag string, texts []string) ([]Condition, error) {
	for _, text := range texts {
		c, ok := parseCondition(text)
		if !ok {
			return nil, fmt.Errorf("%s %s: write TITLE=VALUE or TITLE!=VALUE", flag, userfile.Quote(text))
		}

		list = append(list, c)
	}

	return list, nil
}

// nameCompany sets the debtor and the creditor. A value FILE=NAME is for one file. Any other is for all,
// unless there is one per file.
func (o *Options) nameCompany(f Flags, files []string, index int) error {
	ownDebtor, debtors := valuesFor(f.Debtor, files, index)
	ownCreditor, creditors := valuesFor(f.Creditor, files, index)

	switch {
	case last(ownDebtor)+last(ownCreditor) != "":
		o.Debtor = last(ownDebtor)
		o.Creditor = last(ownCreditor)
	case len(debtors) <= 1 && len(creditors) <= 1:
		o.Debtor = strings.Join(debtors, "")
		o.Creditor = strings.Join(creditors, "")
	case len(debtors) == len(files) && len(creditors) == 0:
		o.Debtor = debtors[index]
	case len(creditors) == len(files) && len(debtors) == 0:
		o.Creditor = creditors[index]
	default:
		return fmt.Errorf("it is not clear whose export %s is; write --debtor FILE=NAME or --creditor FILE=NAME",
			files[index])
	}

	return nil
}

// valuesFor returns the values that are given for one of the files, and those that are given without a file.
func valuesFor(values, files []string, index int) (own, general []string) {
	for _, text := range values {
		pattern, name, found := strings.Cut(text, "=")

		switch {
		case !found || !slices.ContainsFunc(files, func(file string) bool { return matches(pattern, file) }):
			general = append(general, userfile.Trim(text))
		case matches(pattern, files[index]):
			own = append(own, unquote(name))
		}
	}

	return own, general
}
