package studio

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/internal/sanitize"
)

// maxShown bounds the keys of a list for people, so that it fits on a screen. The JSON has all.
const maxShown = 20

// A Summary describes an edition.
type Summary struct {
	Name    string        `json:"name"`
	Issuer  intent.Key    `json:"issuer"`
	Domain  string        `json:"domain"`
	Index   catalogue.CID `json:"index"`
	Created int64         `json:"created"`
	Cards   []CardSummary `json:"cards"`
	Mints   int           `json:"mints,omitempty"`
}

// A CardSummary describes the card of one key.
type CardSummary struct {
	Key     string        `json:"key"`
	Name    string        `json:"name"`
	CID     catalogue.CID `json:"cid"`
	Picture catalogue.CID `json:"picture,omitzero"`
}

func summarize(e *catalogue.Edition) Summary {
	s := Summary{
		Name: e.Collection.Name, Issuer: intent.Key(e.Signed.Issuer), Domain: e.Signed.Domain,
		Index: e.Signed.Index, Created: e.Signed.Created, Cards: []CardSummary{}, Mints: len(e.Index.Mints),
	}
	for _, k := range e.Kinds() {
		s.Cards = append(s.Cards, CardSummary{Key: k.Key, Name: k.Card.Name, CID: k.Card.CID, Picture: k.Card.Image})
	}

	return s
}

func (s Summary) print(w io.Writer) {
	fmt.Fprintf(w, "studio  %s\ndomain  %s\nissuer  %s\ncards   %d\n\n",
		sanitize.Line(s.Name), s.Domain, s.Issuer, len(s.Cards)+s.Mints)

	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ITEM\tSHOWN AS")

	for _, card := range s.Cards[:min(len(s.Cards), maxShown)] {
		if strings.HasSuffix(card.Key, "-") {
			card.Key += "*"
		}
		if card.Picture == (catalogue.CID{}) {
			card.Name += " (no picture)"
		}

		fmt.Fprintf(table, "%s\t%s\n", card.Key, sanitize.Line(card.Name))
	}

	table.Flush()
	printRest(w, len(s.Cards))
}

// CaseHint returns a sentence about the first key that has capitals, or "" if there is none.
func (s Summary) CaseHint() string {
	for _, card := range s.Cards {
		name := card.Key
		if strings.HasSuffix(name, "-") {
			name += "1"
		}

		if lower := strings.ToLower(name); lower != name {
			return fmt.Sprintf("Item names are case-sensitive: the card %s describes %s, and not %s.", card.Key, name, lower)
		}
	}

	return ""
}

func formatTime(seconds int64) string {
	return time.Unix(seconds, 0).UTC().Format(time.DateTime) + " UTC"
}

// printRest ends a list of which at most maxShown entries were printed.
func printRest(w io.Writer, all int) {
	if all > maxShown {
		fmt.Fprintf(w, "and %d more, which --json lists\n", all-maxShown)
	}

	fmt.Fprintln(w)
}

// Print writes the result for people, without the warnings.
func (b *Built) Print(w io.Writer) {
	b.print(w)

	if len(b.Changed) > 0 {
		fmt.Fprintf(w, "Nodes will tell buyers that these cards have changed: %s\n",
			strings.Join(b.Changed[:min(len(b.Changed), maxShown)], ", "))
		printRest(w, len(b.Changed))
	}

	fmt.Fprintf(w, "Publish %s at https://%s/%s/.\nThen check it: paradox catalogue check %[2]s\n",
		filepath.Dir(b.List), b.Domain, catalogue.SitePath)
}

// Print writes the result for people.
func (c *Checked) Print(w io.Writer) {
	for _, s := range c.Catalogues {
		s.print(w)
		fmt.Fprintf(w, "This edition was signed on %s.\n\n", formatTime(s.Created))
	}

	for _, fault := range slices.Concat(c.Faults, c.Stale) {
		fmt.Fprintln(w, sanitize.Line(fault))
	}

	if len(c.Faults)+len(c.Stale) == 0 {
		fmt.Fprintf(w, "%s has %s in %s, and no fault.\n",
			c.Site, plural.Count(len(c.Catalogues), "catalogue"), humanize.IBytes(uint64(c.Size)))
	}
}
