package obligations

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/netting"
)

func TestAnUnknownLetterStopsAListUnlessItsColumnIsIgnored(t *testing.T) {
	const header = "debtor,creditor,amount,"

	for letter, cause := range map[string]string{"\xe9": "not UTF-8", "\ufffd": "a letter was lost"} {
		for text, wantLine := range map[string]string{
			header + "note\nAnna,Ben,100,Caf?\n":                           "",
			header + "note\nAnna,Ben,100,\"a\nCaf?\"\n":                    "",
			"note;debtor;creditor;amount\nCaf?;Zoë;Ben;100\n":              "",
			header + "note\nM?ller,Ben,100,\n":                             "line 2",
			"note,debtor,creditor,amount\nCaf?,M?ller,Ben,100\n":           "line 2: cell 2",
			"M?ller,Ben,100\n":                                             "line 1",
			"Betr?ge in EUR\n" + header + "note\nAnna,Ben,100,\n":          "line 1",
			"\"Betr?ge\" in EUR\n" + header + "note\nAnna,Ben,100,\n":      "line 1",
			header + "r?f\nAnna,Ben,100,a\n":                               "line 1",
			"d?biteur,creditor,amount\nAnna,Ben,100\n":                     "line 1",
			header + "\nAnna,Ben,100,Caf?\n":                               "line 2",
			header + "note\nAnna,Ben,100,?\n":                              "line 2",
			header + "status\nAnna,Ben,100,pay?\n":                         "line 2",
			header + "currency\nAnna,Ben,100,k?\n":                         "line 2",
			header + "note\nAnna,Ben,100,\n# pay?\n":                       "line 3",
			header + "note\nAnna,Ben,100,\n,,100,Total g?n?ral\n":          "line 3",
			header + "note\nAnna,Ben,100,\n-,-,,Betr?ge in Cent\n":         "line 3",
			header + "note\nAnna,Ben,100,\nAnna,-,100,Total g?n?ral\n":     "line 3",
			header + "note\nAnna,Ben,100,\n" + header + "r?f\nBen,Cy,1,\n": "line 3",
		} {
			text = strings.ReplaceAll(text, "?", letter)
			f, err := ReadObligations(strings.NewReader(text), false, nil)
			said := fmt.Sprint(err)

			switch {
			case wantLine == "" && (err != nil || f.Net() != netting.FromUint64(100)):
				t.Errorf("%q: got %v, want a debt of 100", text, err)
			case wantLine != "" && (!strings.Contains(said, wantLine) || !strings.Contains(said, cause)):
				t.Errorf("%q: got %v, want %s with %q", text, err, wantLine, cause)
			}
		}
	}
}

func TestABarAfterAnUnknownByteMayBelongToItsLetter(t *testing.T) {
	const header = "note|debtor|creditor|amount\n"

	if _, err := ReadObligations(strings.NewReader(header+"a\x83|Anna|Ben|100\n"), false, nil); err == nil {
		t.Error("got a debt after a byte that may begin a letter of Shift-JIS, want an error")
	}

	if _, err := ReadObligations(strings.NewReader(header+"\xe9tat|Anna|Ben|100\n"), false, nil); err != nil {
		t.Errorf("got %v, want a debt", err)
	}
}

func TestABarInALetterShiftsNoAmount(t *testing.T) {
	// The first note is 社ポ in Shift-JIS, whose two middle bytes are a letter of UTF-8.
	for _, note := range []string{"\x8e\xd0\x83|", "a\ufffd|"} {
		text := "debtor|creditor|note|room|amount|remark\nAnna|Ben|" + note + "|3|100|\n"

		if f, err := ReadObligations(strings.NewReader(text), false, nil); err == nil {
			t.Errorf("%q: got a debt of %v, want an error", text, f.Net())
		}
	}
}
