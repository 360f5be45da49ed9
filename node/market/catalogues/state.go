package catalogues

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

const (
	stateName = "state.json"
	// maxStateSize is more than twice what the greatest number of notes takes.
	maxStateSize = 128 << 20
)

// A Status is the result of a site's polls.
type Status struct {
	Site string `json:"site"`
	// Signed has the statements of the last good editions.
	Signed []catalogue.Signed `json:"catalogues,omitempty"`
	// Listed is when the site last served a valid list, in unix seconds, or 0.
	Listed int64 `json:"listed,omitempty"`
	// Failure is why the latest poll failed, or empty.
	Failure string `json:"failure,omitempty"`
}

// state is the content of state.json.
type state struct {
	notes

	Network intent.Hash `json:"network"`
	Sites   []Status    `json:"sites"`
}

// notes has the changes of cards.
type notes struct {
	Changes catalogue.Changes `json:"changes"`
	Aspects catalogue.Aspects `json:"aspects"`
}

func (n notes) since(oldest int64) notes {
	return notes{Changes: n.Changes.Since(oldest), Aspects: n.Aspects.Since(oldest)}
}

// with adds the notes for the step from some stored editions to others.
func (n notes) with(dir string, old, next []Status, at int64) notes {
	before := describe(dir, old)
	after := describe(dir, next)

	return notes{
		Changes: n.Changes.With(before, after, at),
		Aspects: n.Aspects.With(before, after, cardReader(dir, slices.Concat(old, next)), at),
	}
}

// cardReader returns a function that finds a card in the stores of some sites, or returns nil. It reads each once.
func cardReader(dir string, sites []Status) func(catalogue.CID) *catalogue.Card {
	cards := map[catalogue.CID]*catalogue.Card{}

	return func(c catalogue.CID) *catalogue.Card {
		for n := 0; n < len(sites) && cards[c] == nil; n++ {
			if file, err := storeOf(dir, sites[n].Site).read(c); err == nil {
				cards[c], _ = catalogue.ParseCard(file) // A file that is not a card counts as lost.
			}
		}

		return cards[c]
	}
}

// ReadStatus returns what the node with the folder dir last stored about each site.
func ReadStatus(dir string, network intent.Hash) ([]Status, error) {
	s, err := readState(dir, network)

	return s.Sites, err
}

// readState returns the stored state, or an empty one with an error.
func readState(dir string, network intent.Hash) (state, error) {
	path := filepath.Join(dir, stateName)

	file, err := bounded.ReadFile(path, maxStateSize)
	if err != nil {
		return state{}, err
	}

	var s state
	if err := json.Unmarshal(file, &s); err != nil {
		return state{}, fmt.Errorf("%s is damaged: %w", path, err)
	}
	if s.Network != network {
		return state{}, fmt.Errorf("%s belongs to the network %s", path, s.Network)
	}

	if s.Aspects.Appearance == nil { // Release 0.9.0 does not tell the parts of a card apart.
		s.Aspects.Appearance = s.Changes
	}

	return s, nil
}

func (s state) write(dir string) error {
	file, err := json.Marshal(s)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	return atomicfile.Write(filepath.Join(dir, stateName), file, 0o600)
}

func (s state) statusOf(site string) Status {
	for _, status := range s.Sites {
		if status.Site == site {
			return status
		}
	}

	return Status{Site: site}
}

// describe returns the cards that the stored indexes of some sites give to items.
func describe(dir string, sites []Status) catalogue.Description {
	d := catalogue.Description{}

	for _, site := range sites {
		for _, signed := range site.Signed {
			file, _ := storeOf(dir, site.Site).read(signed.Index)
			index, _ := catalogue.ParseIndex(file) // Add allows for a lost index.
			d.Add(signed, index)
		}
	}

	return d
}
