package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func addingEuros() network.Amendment {
	return network.Amendment{Mint: &intent.Mint{Mint: intent.Key{9}, Symbol: "EUR", Decimals: 2}}
}

func (n *amendingNode) homeFile(t *testing.T) []byte {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(n.home, "network.json"))
	must(t, err)

	return text
}

func TestAnUpdateShowsEachChangeAndAsks(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	n := newAmendingNode(t, s)
	before := n.homeFile(t)
	ownRPC := n.founded.RPC

	s.expect(0, "is up to date", n.line("network update")...)

	n.founded.RPC = []string{"http://127.0.0.1:2"}
	n.adopt(t, network.Amendment{MaxItems: 2000}, addingEuros())

	s.expect(2, "max_items from 1024 to 2000", n.line("network update")...)
	s.secret = func(string) (string, error) { return "", nil }
	s.in = "n\n"
	s.expect(1, "mint EUR at "+intent.Key{9}.String()+", with 2 decimals", n.line("network update")...)

	if got := n.homeFile(t); !bytes.Equal(got, before) {
		t.Fatalf("without a confirmation, got the file\n%s\nwant\n%s", got, before)
	}

	s.in = "y\n"
	s.expect(0, "now has 2 amendments", n.line("network update")...)
	s.expect(0, `"added":[]`, n.line("network update --json")...)

	f, err := network.Parse(n.homeFile(t))
	must(t, err)

	if len(f.Mints) != 2 || f.Params.MaxItems != 2000 || !slices.Equal(f.RPC, ownRPC) {
		t.Errorf("got the file\n%s\nwant both amendments, and the home's own endpoints", f.JSON())
	}

	// A program's file takes the list from another file.
	programs := filepath.Join(s.home, "net.json")
	s.expect(0, "now has 2", "network", "update", filepath.Join(n.home, "network.json"), "--network", programs, "--yes")
	s.expect(0, "max_items from 1024 to 2000", "network", "show", programs)
	s.expect(0, "do not cover its 2 amendments", "network", "verify", programs)

	var shown struct{ File json.RawMessage }

	must(t, json.Unmarshal([]byte(s.expect(0, "", "network", "show", programs, "--json")), &shown))

	if again, err := network.Parse(shown.File); err != nil || again.Hash() != f.Hash() || len(again.Mints) != 2 {
		t.Errorf("network show --json has the file %s (%v), want one with the same hash and mints", shown.File, err)
	}
}

func TestAnUpdateRefusesAnUnfitList(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	n := newAmendingNode(t, s)
	first := network.Amendment{MaxItems: 2000}

	n.adopt(t, first)
	s.expect(0, "now has 1 amendment", n.line("network update --yes")...)

	before := n.homeFile(t)
	valid := n.adopt(t, first, addingEuros()).JSON()
	altered := func(old, next string) []byte {
		if !bytes.Contains(valid, []byte(old)) {
			t.Fatalf("got the file\n%s\nwant %s in it", valid, old)
		}

		return bytes.Replace(valid, []byte(old), []byte(next), 1)
	}

	foreign := *n.founded
	foreign.Name = "another"
	other, err := foreign.Amended(n.adopt(t, first, addingEuros()).Amendments...)
	must(t, err)

	for name, c := range map[string]struct {
		served []byte
		says   string
	}{
		"another network":   {served: other.JSON(), says: "belongs to the network"},
		"a shorter list":    {served: n.founded.JSON(), says: "does not continue"},
		"another value":     {served: altered(`"max_items": 2000`, `"max_items": 2001`), says: "does not continue"},
		"another height":    {served: altered(`"height": 10`, `"height": 11`), says: "does not continue"},
		"a symbol twice":    {served: altered(`"EUR"`, `"USD"`), says: "amendments[1].mint.symbol"},
		"a lower limit":     {served: altered(`"height": 20`, `"height": 20, "max_items": 1500`), says: "can only raise it"},
		"an unknown change": {served: altered(`"height": 20`, `"height": 20, "gap": 7`), says: "gap"},
	} {
		n.change(func() { n.served = c.served })

		code, _, said := s.run(n.line("network update --yes")...)
		if code == 0 || !bytes.Contains([]byte(said), []byte(c.says)) || !bytes.Equal(n.homeFile(t), before) {
			t.Errorf("%s: got exit %d and %q, want %q and an unchanged file", name, code, said, c.says)
		}
	}
}
