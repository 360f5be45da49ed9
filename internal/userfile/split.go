package userfile

import (
	"regexp"
	"slices"
	"strings"
)

// These match the parts into which a comma cuts 12,50 or 1,200.50, with a currency at either end.
var (
	splitHead = regexp.MustCompile(`^[^\d.,]{0,4}\d+$`)
	splitTail = regexp.MustCompile(`^(\d{1,2}|\d{3}(\.\d+)?|\d{4,9})( ?\p{Sc}| [A-Z]{3,5})?$`)
	// thousandsTail matches what is the end of an amount rather than a reference or a memo.
	thousandsTail = regexp.MustCompile(`^(\d{3}\.\d\d|000)$`)
	// figureTitle matches the title of a column in which a number is expected.
	figureTitle = regexp.MustCompile(`(?i)amount|total|paid|credited|outstanding|balance|discount|shipping|quantity|` +
		`price|\b(qty|tax|vat|fee|rate|due|open|age|days|hours|month|year|menge|betrag)\b|\d-\d`)
)

// checkSplit returns an error if a comma without quotes may have cut a row's amount in two, so that
// its end stands in the next column.
func (t *Table) checkSplit(cells []string) error {
	at := t.amountAt()
	if t.rows.separator != ',' || at < 0 || at+1 >= len(cells) || cells[at+1] == "" || !isDigit(cells[at+1][0]) {
		return nil
	}

	head, tail, suspect := cells[at], cells[at+1], len(cells) > t.width
	const short = len("200.50") // a longer number is more likely an id
	switch isRead := slices.Contains(t.at, at+1); {
	case suspect:
	case len(tail) > 3 && (len(tail) > short || !strings.ContainsAny(tail, ". ")):
	case isRead:
		suspect = len(head) <= 3 && thousandsTail.MatchString(tail) || t.ragged && len(cells) > t.shortest
	default:
		suspect = t.ragged && len(cells) > t.shortest || t.titles[at+1] == "" ||
			isAmong(" note notes comment comments description remark remarks name purpose ", title(t.titles[at+1]))
	}

	if !suspect {
		t.noteDoubt(cells, at)
	}
	if !suspect || !splitHead.MatchString(head) || !splitTail.MatchString(tail) {
		return nil
	}
	return t.rows.errorf(`the amount may be %[1]s,%[2]s, cut at its comma; write "%[1]s,%[2]s" in quotes, or %[1]s.0`,
		head, tail)
}

// noteDoubt counts a row that would also be whole if its amount and the next cell were one number.
func (t *Table) noteDoubt(cells []string, at int) {
	head, tail := cells[at], cells[at+1]
	isDecimals := len(tail) <= 2 && t.mark != '.'
	isThousands := len(tail) >= 3 && len(head) <= 3
	if len(cells)-1 <= slices.Max(t.at[:t.required()]) || !isDecimals && !isThousands {
		return
	}
	if !splitHead.MatchString(head) || !splitTail.MatchString(tail) {
		return
	}

	if at+1 < len(t.titles) && figureTitle.MatchString(t.titles[at+1]) {
		return
	}

	if t.doubts++; t.doubts == 1 {
		t.doubt = t.rows.errorf(`the amount is read as %[1]s, and %[2]s as the next column; if it is %[1]s,%[2]s, `+
			`put it in quotes, and otherwise write %[1]s.0`, head, tail).Error()
	}
}

// learnShape notes whether rows leave out their last cells while a text, or nothing, follows their
// amount. In such a file the number of cells does not give a split amount away.
func (t *Table) learnShape(cells []string) {
	at := t.amountAt()
	if at < 0 || at >= len(cells) || len(cells) >= t.width {
		return
	}
	if at+1 == len(cells) || !splitTail.MatchString(cells[at+1]) {
		if !t.ragged || len(cells) < t.shortest {
			t.shortest = len(cells)
		}
		t.ragged = true
	}
}
