package openitems_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/workbook"
	"github.com/phantom-paradox/paradox/sheets/workbook/sketch"
)

// decimals are those of the mint in which the examples are paid.
const decimals = 6

// An example is a list of a table, as testdata/README.md describes it.
type example struct {
	// line is that of its first row in the table.
	line int
	// words are the kind of list and its properties, and flags are the lines of its mapping file.
	words, flags []string
	rows, want   []string
}

func readTable(t *testing.T, path string) (examples []example) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for k, line := range strings.Split(string(text), "\n") {
		if line == "" || line[0] == '#' {
			continue
		}

		cells := strings.Split(line, "|")
		if len(cells) != 3 {
			t.Fatalf("%s:%d: got %d cells, want 3", path, k+1, len(cells))
		}

		if line[0] != ' ' {
			examples = append(examples, example{line: k + 1})
		}

		e := &examples[len(examples)-1]

		if how := strings.TrimSpace(cells[0]); strings.HasPrefix(how, "--") {
			e.flags = append(e.flags, how)
		} else {
			e.words = append(e.words, strings.Fields(how)...)
		}

		if row := strings.TrimSpace(cells[1]); row != "" {
			e.rows = append(e.rows, row)
			e.want = append(e.want, strings.TrimSpace(cells[2]))
		}
	}

	return examples
}

// file returns the list as its user has saved it, and what the user says about it.
func (e *example) file() (io.Reader, openitems.Options, error) {
	company := map[string]string{"bills": "--debtor Firm\n", "sales": "--creditor Firm\n"}[e.words[0]]

	var rules openitems.Rules

	badMapping := rules.Load([]byte(company + strings.Join(e.flags, "\n")))

	all, err := rules.For("list")
	if err = cmp.Or(badMapping, err); err != nil {
		return nil, openitems.Options{}, err
	}

	o := all[0]
	o.IsContact = func(name string) bool { return name == "Dim Sum" || name == "Total" }

	at := slices.Index(e.words, "xlsx")
	if at < 0 {
		return strings.NewReader(strings.Join(e.rows, "\n")), o, nil
	}

	packed, err := sketch.Workbook(e.rows, e.words[at+1:]...)
	if err != nil {
		return nil, o, err
	}

	in, err := workbook.Open(bytes.NewReader(packed), &o)

	return in, o, err
}

// open returns a reader with the columns of payout or of clearing.
func (e *example) open() (*openitems.Reader, error) {
	in, o, err := e.file()
	if err != nil {
		return nil, err
	}

	reference := userfile.Column{Names: []string{"reference", "invoice"}}
	mint := userfile.Column{Names: []string{"mint"}, Optional: true, ByTitle: true, Unit: true}

	if e.words[0] == "payments" {
		return openitems.NewReader(in, openitems.Form{Payments: true, Columns: []userfile.Column{
			{Names: []string{"to"}}, {Names: []string{"amount"}, Amount: true}, reference, mint,
			{Names: []string{"memo"}, Optional: true, ByTitle: true},
		}}, o)
	}

	reference.Optional = true
	reference.ByTitle = true
	debts, err := openitems.NewDebts(in, o, nil, reference, mint)

	return debts.Reader, err
}

// outcomes returns one for each row. That of the header is about the whole list.
func (e *example) outcomes() []string {
	got := make([]string, len(e.rows))

	var items []openitems.Item

	r, err := e.open()
	for err == nil {
		var item openitems.Item
		if item, err = r.Next(); err == nil {
			item.Cells = slices.Clone(item.Cells)
			items = append(items, item)
		}
	}

	if errors.Is(err, io.EOF) {
		err = openitems.CheckFlags(r.Reading)
	}

	if err != nil {
		got[0] = "refuse: " + err.Error()
		return got
	}

	got[0] = "note: " + cmp.Or(strings.Join(r.Reading.Notes, "; "), "none")

	for _, skip := range r.Reading.Skipped {
		for _, lines := range skip.Lines {
			for line := lines[0]; line <= lines[1]; line++ {
				got[line-1] = "skip: " + skip.Reason
			}
		}
	}

	if slices.Contains(e.words, "compared") {
		objectToRepeats(items)
	}

	for _, item := range items {
		got[item.Line-1] = outcomeOf(item, r.Late[item.Line])
	}

	return got
}

func objectToRepeats(items []openitems.Item) {
	var seen openitems.Seen

	for k, item := range items {
		_, how := seen.Add(openitems.Entry{
			Pair: item.Cells[0], Amount: item.Amount, Reference: item.Reference, Number: item.Number, Part: item.Part,
		})

		if how.IsProof() {
			items[k].Doubt += string(how)
		} else {
			items[k].Guess += string(how)
		}
	}
}

func outcomeOf(item openitems.Item, late openitems.Objections) string {
	base, tooFine := item.Amount.BaseUnits(decimals)
	if err := cmp.Or(item.Err, item.BadAmount, item.Explain(tooFine)); err != nil {
		return "invalid: " + err.Error()
	}

	if doubt := cmp.Or(item.Doubt, late.Doubt); doubt != "" {
		return "stop: " + doubt
	}

	units := func(base uint64) string { return fmt.Sprint(float64(base) / math.Pow10(decimals)) }

	amount := units(base)
	if item.Credit {
		amount = "-" + amount
	}

	if guess := cmp.Or(item.Guess, late.Guess); guess != "" {
		return amount + ", warns: " + guess
	}

	total, unpaid := item.Figures(decimals)

	return fmt.Sprintf("%s: party %q, ref %q, no %q, total %s, unpaid %s",
		amount, cmp.Or(item.Cells[0], item.Cells[1]), item.Reference, item.Number, units(total), units(unpaid))
}

// agrees reports whether an outcome is the wanted one, which may leave out notes and shorten the details.
func agrees(got, want string) bool {
	verdict, details, _ := strings.Cut(got, ": ")
	wanted, part, _ := strings.Cut(want, ": ")

	return (verdict == wanted && strings.Contains(details, part)) || (verdict == "note" && want == "")
}

func TestTheTablesHold(t *testing.T) {
	paths, _ := filepath.Glob("testdata/*.txt") // The pattern is valid.
	if len(paths) == 0 {
		t.Fatal("got no tables, want some")
	}

	for _, path := range paths {
		for _, e := range readTable(t, path) {
			for k, got := range e.outcomes() {
				if !agrees(got, e.want[k]) {
					t.Errorf("%s:%d: got %q, want %q", path, e.line+k, got, e.want[k])
				}
			}
		}
	}
}
