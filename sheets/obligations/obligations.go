package obligations

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// Bounds of a list of obligations: it streams, so only names take memory, and these are for a list that a person made.
const (
	MaxObligationBytes   = 1 << 30 // some forty million rows
	MaxObligationLine    = 1 << 10 // of a name or an amount; with further columns a row has up to 64 KiB
	MaxObligationName    = 256     // longer than any key or legal name
	MaxObligationWallets = 1 << 20 // about 200 MB of names and sums at the most
	progressEvery        = 10_000  // rows between two calls of progress
	maxWarnings          = 10      // about names that look alike
)

// ErrObligations is wrapped by every error about the text of a list of obligations.
var ErrObligations = usererr.Input.Errorf("obligations")

// Debts are the sums of a list of obligations.
type Debts struct {
	// Flows counts in units of the last decimal place.
	Flows *netting.Flows
	// Decimals is the most decimal places that an amount of the list has.
	Decimals int
	// Rows is the number of obligations.
	Rows int64
	// Unit is the currency or scale that the list names for its amounts, such as EUR or cents, or empty.
	Unit string
	// Warnings name what may have been meant otherwise, such as two spellings of a name.
	Warnings []string
	// Reading tells which columns and rows of the list were read.
	Reading *openitems.Reading
}

// ListOptions say how [ReadList] reads a list.
type ListOptions struct {
	// File has what the user says about the columns and rows.
	File openitems.Options
	// AllowSimilar turns off the warning about rows that seem to repeat another.
	AllowSimilar bool
	// Pairs keeps the sums by debtor and creditor, for a picture or a set-off.
	Pairs bool
	// Progress, if not nil, is called with the rows and bytes read now and then.
	Progress func(rows, bytes int64)
}

// Format returns an amount of Flows as a decimal number.
func (d *Debts) Format(amount netting.Int128) string {
	digits := amount.String()
	if d.Decimals == 0 {
		return digits
	}
	digits = strings.Repeat("0", max(d.Decimals+1-len(digits), 0)) + digits
	return digits[:len(digits)-d.Decimals] + "." + digits[len(digits)-d.Decimals:]
}

// ReadDebts adds up a CSV of debtor, creditor and amount, as spreadsheets save it; see
// docs/spec/netting.md. Every debtor counts as having enough, so sums are all there is to netting.
// With pairs, the flows can be drawn. progress, if not nil, is called with the rows and bytes read
// now and then. Memory grows with the names and their pairs, and with up to a million references.
func ReadDebts(r io.Reader, pairs bool, progress func(rows, bytes int64)) (*Debts, error) {
	return ReadList(r, ListOptions{Pairs: pairs, Progress: progress})
}

// ReadList is [ReadDebts] with all options.
func ReadList(r io.Reader, options ListOptions) (*Debts, error) {
	o := newObligations(r, options.Pairs)
	o.fractions = true
	o.options = options
	if _, err := o.read(options.Progress); err != nil {
		return nil, err
	}
	if !options.Pairs {
		o.Flows.DropPairs()
	}

	o.warnOfAlikeNames()
	return &o.Debts, nil
}

// ReadObligations is ReadDebts for amounts in whole base units. It refuses fractions.
func ReadObligations(r io.Reader, pairs bool, progress func(rows, bytes int64)) (*netting.Flows, error) {
	return newObligations(r, pairs).read(progress)
}

// The columns of a list of obligations.
const (
	debtorColumn   = openitems.Debtor
	creditorColumn = openitems.Creditor
	amountColumn   = openitems.Amount
)

// An obligations reads one list.
type obligations struct {
	Debts
	in         io.Reader
	bytes      int64
	fractions  bool
	options    ListOptions
	table      *openitems.Debts
	seen       openitems.Fingerprints
	objections openitems.Warnings
	// credits are the sums of the credit notes, or nil.
	credits *netting.Flows
	// pairLog has the debts so far while Flows keeps no pairs.
	pairLog []byte

	// units are the spellings of the list's unit so far, and token is the address that it names, if any.
	units []string
	token string
	// scale is what the first row counts in, if that is not a whole currency, and bare the first line
	// without a unit.
	scale string
	bare  int
	// guess is the first word that may be a unit, and guessesDiffer reports whether there was another.
	guess         string
	guessesDiffer bool
}

// newObligations returns the reader of a list of whole amounts.
func newObligations(r io.Reader, pairs bool) *obligations {
	return &obligations{Debts: Debts{Flows: netting.NewFlows("", pairs)}, in: r}
}

// Read counts and bounds the bytes of the list.
func (o *obligations) Read(b []byte) (int, error) {
	n, err := o.in.Read(b)
	if o.bytes += int64(n); o.bytes > MaxObligationBytes {
		return 0, fmt.Errorf("more than %d MiB; split the list", MaxObligationBytes>>20)
	}
	return n, err
}

// read reads the whole list.
func (o *obligations) read(progress func(rows, bytes int64)) (_ *netting.Flows, err error) {
	if progress == nil {
		progress = func(int64, int64) {}
	}
	o.table, err = openitems.NewDebts(o, o.options.File, nil,
		userfile.Column{Names: []string{"currency", "mint", "asset", "token"}, Optional: true, ByTitle: true, Unit: true})

	for err == nil {
		if err = o.row(); err == nil && o.Rows%progressEvery == 0 {
			progress(o.Rows, o.bytes)
		}
	}

	if errors.Is(err, io.EOF) {
		o.Reading = o.table.Reading
		err = o.finish()
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrObligations, err)
	case o.Rows == 0 && len(o.Reading.Skipped) == 0:
		return nil, fmt.Errorf("%w: no rows; want debtor,creditor,amount on each line", ErrObligations)
	case o.table.Warning() != "":
		o.Warnings = append(o.Warnings, o.table.Warning())
	}
	o.nameUnit()
	progress(o.Rows, o.bytes)
	return o.Flows, nil
}

// row reads and adds the next row.
func (o *obligations) row() error {
	row, err := o.table.Next()
	if err != nil {
		return err
	}

	for i, column := range [...]string{debtorColumn: "debtor", creditorColumn: "creditor"} {
		if n := len(row.Cells[i]); n == 0 || n > MaxObligationName {
			problem := fmt.Sprintf("%s has %d bytes; want 1 to %d", column, n, MaxObligationName)
			if n == 0 {
				problem += "; if the row is a total, it differs from the sum of the rows above it"
			}
			return &userfile.Error{Line: row.Line, Problem: problem}
		}
	}

	if !o.fractions && (row.Credit || row.Amount.Places > 0) {
		problem := "amount " + userfile.Quote(row.Cells[amountColumn]) + " is not a whole number from 0 up"
		return &userfile.Error{Line: row.Line, Problem: problem}
	}
	if row.BadAmount != nil {
		return row.BadAmount
	}

	row.Cells[debtorColumn] = plainName(row.Cells[debtorColumn])
	row.Cells[creditorColumn] = plainName(row.Cells[creditorColumn])
	if err = o.checkUnits(o.table.Units(row.Amount), row.Line); err == nil {
		o.noteObjections(&row)
		err = o.add(&row)
	}
	if err != nil {
		return &userfile.Error{Line: row.Line, Problem: err.Error()}
	}
	return nil
}

// add adds an obligation or a credit note.
func (o *obligations) add(row *openitems.Item) error {
	flows := o.Flows
	if row.Credit {
		if o.credits == nil {
			o.credits = netting.NewFlows("", true)
			o.keepPairs()
		}
		flows = o.credits
	}

	for ; o.Decimals < row.Amount.Places && !isTooLarge(o.Flows) && !isTooLarge(o.credits); o.Decimals++ {
		o.Flows.TimesTen()
		if o.credits != nil {
			o.credits.TimesTen()
		}
	}

	units := o.scaled(row.Amount)
	if o.Rows++; o.Rows <= openitems.ShownRows {
		o.table.Reading.Show(row, row.Cells[debtorColumn], row.Cells[creditorColumn], o.Format(units))
	}
	debtor, creditor := flows.AddSum(row.Cells[debtorColumn], row.Cells[creditorColumn], units)
	o.logPair(debtor, creditor, row.Amount)

	switch {
	case isTooLarge(o.Flows) || isTooLarge(o.credits):
		return errTooManyDigits
	case flows.Wallets() > MaxObligationWallets:
		return fmt.Errorf("more than %d different names", MaxObligationWallets)
	}
	return nil
}

// errTooManyDigits means that the sums of a list do not fit.
var errTooManyDigits = errors.New("the sum has more than 36 digits; round the amounts")

// isTooLarge reports whether the sums have reached 2^122. Below that, neither ten times one of them nor one
// more amount overflows. f may be nil.
func isTooLarge(f *netting.Flows) bool { return f != nil && f.Gross.Hi >= 1<<58 }

// scaled returns an amount in units of the list's last decimal place, which must not be before its own.
func (d *Debts) scaled(amount userfile.Amount) netting.Int128 {
	units := netting.FromUint64(amount.Digits)
	for range d.Decimals - amount.Places {
		units = units.TimesTen()
	}
	return units
}

// plainName returns one spelling for names that look the same: accents are composed, and words
// have one space between them.
func plainName(name string) string {
	for i := range len(name) {
		if name[i] > unicode.MaxASCII || i > 0 && name[i] == ' ' && name[i-1] == ' ' {
			return strings.Join(strings.Fields(norm.NFC.String(name)), " ")
		}
	}
	return name
}

// warnOfAlikeNames warns of names that differ only in case, accents or invisible characters. They
// are not merged, because addresses that differ in case are different wallets.
func (o *obligations) warnOfAlikeNames() {
	fold := func(r rune) rune {
		if r > unicode.MaxASCII && unicode.In(r, unicode.Mn, unicode.Cf) {
			return -1
		}
		return unicode.ToLower(unicode.ToUpper(r))
	}

	first, found := make(map[string]string, len(o.Flows.Names())), 0
	for _, name := range o.Flows.Names() {
		folded := strings.Map(fold, norm.NFKD.String(name))
		other, ok := first[folded]
		if !ok {
			first[folded] = name
		} else if found++; found <= maxWarnings {
			o.Warnings = append(o.Warnings, fmt.Sprintf("%q and %q count as two wallets; if they are one, use one spelling",
				other, name))
		}
	}

	if found > maxWarnings {
		o.Warnings = append(o.Warnings, fmt.Sprintf("%d more names look like others", found-maxWarnings))
	}
}
