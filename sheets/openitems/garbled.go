package openitems

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/garbled"
)

// noteGuessed keeps the folded titles and values of a mapping file that was read as Windows-1252.
func (o *Options) noteGuessed() {
	texts := slices.Concat(o.Ignore, o.Paid, o.PayAgain)

	for _, c := range slices.Concat(o.Where, o.Credit) {
		texts = append(texts, c.Title, c.Value)
	}

	for _, c := range o.Columns {
		texts = append(texts, c.Title)
	}

	o.guessed = map[string]bool{}

	for _, text := range texts {
		if len(text) != len([]rune(text)) {
			o.guessed[fold(text)] = true
		}
	}
}

// checkGuessed returns an error if the mapping file names one of some cells in another code page than Windows-1252.
// Its rule would be passed over, so a row that it leaves out would be paid.
func (o *Options) checkGuessed(line int, cells []string) error {
	if len(o.guessed) == 0 {
		return nil
	}

	isGuessed := func(text string) bool { return o.guessed[fold(text)] }

	for _, cell := range cells {
		if !isGuessed(cell) && slices.ContainsFunc(garbled.Of(cell), isGuessed) {
			return &userfile.Error{Line: line, Problem: fmt.Sprintf(
				"the mapping file seems to name %s in another encoding; save the mapping file as UTF-8", userfile.Quote(cell))}
		}
	}

	return nil
}
