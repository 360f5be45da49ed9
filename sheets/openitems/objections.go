package openitems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// Objections say why a row's amount is not what is owed, and what to do. Both may be empty.
type Objections struct {
	// Doubt rests on proof: the file's own arithmetic, or a state in a list of invoices. It stops a payment.
	Doubt string
	// Guess rests on a word or a resemblance that can be harmless. It stops a payment unless the user
	// accepts it.
	Guess string
}

// add keeps the first objection that stops a payment, and the first that does not.
func (o *Objections) add(stops bool, text string) {
	if stops {
		o.Doubt = cmp.Or(o.Doubt, text)
	} else {
		o.Guess = cmp.Or(o.Guess, text)
	}
}

// object adds an objection that a cell of the latest row causes.
func (r *Reader) object(item *Item, isProof bool, column int, remedy string) {
	item.add(isProof, r.objection(column, remedy))
}

// objection returns the text of an objection that a cell of the latest row causes.
func (r *Reader) objection(column int, remedy string) string {
	r.noteChecked(column)

	return fmt.Sprintf("the column %s says %s; %s, and --ignore-column %[1]s passes over the column",
		userfile.Quote(r.layout.titles[column]), userfile.Quote(r.cell(column)), remedy)
}

// expectRemedy ends an objection that rests on figures which may only coincide.
const expectRemedy = "; if the rows are right, confirm their sum with --expect-total"

// hasExpectedTotal reports whether the user has given the list's sum. That ends the doubts that a coincidence can
// cause, because a list with any other sum ends in an error.
func (r *Reader) hasExpectedTotal() bool { return len(r.options.ExpectTotal) > 0 }

// suspect adds an objection that rests on figures which may only coincide.
func (r *Reader) suspect(item *Item, stops bool, text string) {
	if !r.hasExpectedTotal() {
		item.add(stops, text+expectRemedy)
	}
}

// suspectLate is suspect for a row that the caller has already.
func (r *Reader) suspectLate(line int, stops bool, text string) {
	if !r.hasExpectedTotal() {
		r.objectLate(line, stops, text+expectRemedy)
	}
}

// objectLate adds an objection to a row that the caller has already.
func (r *Reader) objectLate(line int, stops bool, text string) {
	if o := r.Late[line]; line > 0 && len(r.Late) < maxSeen {
		o.add(stops, text)
		r.Late[line] = o
	}
}

// maxWarnings bounds the warnings that are listed. Most have one cause and one remedy.
const maxWarnings = 20

// Warnings keeps the first warnings about rows, and counts the others. The zero value is empty.
type Warnings struct {
	first []string
	more  int
	// namesHidden and namesStruck report whether one of the first is about something hidden or struck through.
	namesHidden, namesStruck bool
}

// Add adds a warning, unless it is empty or is listed already. The first about something hidden or struck through
// is always listed, because the user takes that for removed.
func (w *Warnings) Add(text string) {
	isHidden := strings.Contains(text, hides)
	isStruck := strings.Contains(text, struck)

	switch {
	case text == "" || slices.Contains(w.first, text):
	case len(w.first) < maxWarnings, isHidden && !w.namesHidden, isStruck && !w.namesStruck:
		w.first = append(w.first, text)
		w.namesHidden = w.namesHidden || isHidden
		w.namesStruck = w.namesStruck || isStruck
	default:
		w.more++
	}
}

// AddAt is [Warnings.Add] for a text that does not name its line.
func (w *Warnings) AddAt(line int, text string) {
	if text != "" {
		w.Add(fmt.Sprintf("line %d: %s", line, text))
	}
}

// List returns the warnings.
func (w *Warnings) List() []string {
	if w.more == 0 {
		return w.first
	}

	return append(slices.Clone(w.first), fmt.Sprintf("and %d more warnings about rows", w.more))
}

// noteChecked records that a column has a bearing on the result, unless it is read anyway.
func (r *Reader) noteChecked(column int) {
	c := &r.Reading.Columns

	title := cellOf(r.layout.titles, column)
	if slices.Contains(c.Ignored, title) && !slices.Contains(c.Checked, title) {
		c.Checked = append(c.Checked, title)
	}
}
