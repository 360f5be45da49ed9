package openitems

import (
	"strings"
	"testing"
)

func TestOtherWarningsDoNotDrownAHiddenRow(t *testing.T) {
	var w Warnings

	for line := range 2 * maxWarnings {
		w.AddAt(line, "a guess")
	}

	w.AddAt(96, struck)
	w.AddAt(97, struck)
	w.AddAt(98, hides+"this row")
	w.AddAt(99, hides+"this row")

	if got := strings.Join(w.List(), "\n"); strings.Count(got, hides) != 1 || strings.Count(got, struck) != 1 {
		t.Errorf("got\n%s\nwant the first hidden and the first struck row among them", got)
	}
}
