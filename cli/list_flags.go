package cli

import (
	"fmt"
	"os"
	"reflect"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// listFlags say how the columns and rows of a table are read.
type listFlags struct {
	Column       []string `sep:"none" help:"The title of a column: amount=Outstanding." placeholder:"NAME=TITLE"`
	IgnoreColumn []string `sep:"none" help:"A column that is neither read nor checked." placeholder:"TITLE"`
	Where        []string `sep:"none" help:"Read only rows with a value, or with != the others." placeholder:"TITLE=VALUE"`
	Currency     []string `sep:"none" help:"Take a currency for a mint, one to one: USD=USDC." placeholder:"CODE=MINT"`
	ExpectTotal  []string `sep:"none" help:"Stop unless a file's rows add up to this." placeholder:"[FILE=]AMOUNT"`
	Sheet        []string `sep:"none" help:"The sheet to read of an .xlsx workbook." placeholder:"[FILE=]NAME"`
	SkipHidden   bool     `help:"Leave out the rows that a workbook hides."`
	RoundAsShown bool     `help:"Round a workbook's amounts as their cells show them."`
	Mapping      string   `help:"A file with flags about columns and rows, one per line." placeholder:"FILE"`
}

// debtFlags add what only a list of debts can have.
type debtFlags struct {
	listFlags `embed:""`

	Credit   []string `sep:"none" help:"Count the rows with a value as credit notes." placeholder:"TITLE=VALUE"`
	Debtor   []string `sep:"none" help:"The company whose bills a file lists." placeholder:"[FILE=]NAME"`
	Creditor []string `sep:"none" help:"The company whose sales a file lists." placeholder:"[FILE=]NAME"`

	AllowSimilar bool   `help:"Count rows that seem to repeat each other."`
	SetOff       bool   `help:"Discharge only what needs no money, or what --funds allows."`
	Funds        string `help:"A table of party and amount: the most that each puts in." placeholder:"FILE"`
	FundsSheet   string `help:"The sheet to read if --funds is a workbook." placeholder:"NAME"`
}

// isSet reports whether any of the flags is given.
func (f debtFlags) isSet() bool { return !reflect.ValueOf(f).IsZero() }

// options returns how each of some files is read.
func (f debtFlags) options(files ...string) ([]openitems.Options, error) {
	if info, err := os.Stat(f.Funds); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return nil, badInput("--funds: %s is empty; for a set-off without money, pass --set-off alone", f.Funds)
	}

	rules := openitems.Rules{Flags: openitems.Flags{
		Column: f.Column, IgnoreColumn: f.IgnoreColumn, Where: f.Where, Currency: f.Currency,
		Credit: f.Credit, Debtor: f.Debtor, Creditor: f.Creditor, ExpectTotal: f.ExpectTotal, Sheet: f.Sheet,
		SkipHidden: f.SkipHidden, RoundAsShown: f.RoundAsShown,
	}}

	if f.Mapping != "" {
		text, err := bounded.ReadFile(f.Mapping, openitems.MaxRulesBytes)
		if err == nil {
			err = rules.Load(text)
		}

		if err != nil {
			return nil, errInput.Wrap(fmt.Errorf("--mapping: %w", err))
		}
	}

	return rules.For(files...)
}
