package catalogues

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

type cards = map[string]cataloguetest.Card

// changedParts names the parts of a card that have a note.
type changedParts struct{ terms, appearance bool }

func (w *world) publishInTurn(editions ...cards) {
	for _, items := range editions {
		studio := w.studio(1, "")
		studio.Items = items
		w.publish(domain, studio)
		w.start(domain)
	}
}

func (w *world) wantParts(want changedParts) {
	w.Helper()

	noted := w.keeper.Current().Aspects()
	if got := (changedParts{noted.Terms.Of(cupOf(1)) != 0, noted.Appearance.Of(cupOf(1)) != 0}); got != want {
		w.Errorf("got the changes %+v, want %+v", got, want)
	}

	w.wantNote(cupOf(1), want != changedParts{})
}

func TestChangedTermsAreNotedAsSuch(t *testing.T) {
	cup := cards{"cup-": {Name: "Cup"}}
	mug := cards{"cup-": {Name: "Mug"}}
	withFee := cards{"cup-": {Name: "Cup", Terms: "A fee."}}

	for name, c := range map[string]struct {
		editions []cards
		want     changedParts
	}{
		"a first card":        {[]cards{nil, withFee}, changedParts{}},
		"new terms":           {[]cards{cup, withFee}, changedParts{terms: true}},
		"by a longer key":     {[]cards{cup, {"cup-": cup["cup-"], "cup-1": withFee["cup-"]}}, changedParts{terms: true}},
		"a new name":          {[]cards{cup, mug}, changedParts{appearance: true}},
		"both at once":        {[]cards{mug, withFee}, changedParts{true, true}},
		"one after the other": {[]cards{mug, cup, withFee}, changedParts{true, true}},
		"a lost card":         {[]cards{cup, nil}, changedParts{appearance: true}},
		"lost terms":          {[]cards{withFee, nil}, changedParts{true, true}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(w *world) {
				w.publishInTurn(c.editions...)
				w.start(domain)
				w.wantParts(c.want)
				w.pass(31 * day)
				w.wantParts(changedParts{})
			})
		})
	}
}

func TestTheNotesOfAnEarlierReleaseStay(t *testing.T) {
	inWorld(t, func(w *world) {
		w.publishInTurn(cards{"cup-": {Name: "Cup"}}, cards{"cup-": {Name: "Mug"}})
		w.stop()

		path := filepath.Join(w.config.Dir, stateName)
		file, err := os.ReadFile(path)
		w.must(err)
		w.must(os.WriteFile(path, bytes.ReplaceAll(file, []byte(`"aspects"`), []byte(`"unknown"`)), 0o600))

		w.start(domain)
		w.wantParts(changedParts{appearance: true})
	})
}
