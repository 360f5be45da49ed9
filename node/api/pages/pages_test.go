package pages

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

var testMint = intent.Key{1, 2, 3}

func TestGoods(t *testing.T) {
	l := &leaf{network: &wire.Network{Mints: []intent.Mint{{Mint: testMint, Symbol: "USDC", Decimals: 6}}}}
	n := uint64(1_500_000)
	for want, x := range map[string]wire.StatementIntent{"": {}, "sword": {Item: testMint.String() + "/sword"},
		"1.5 USDC": {Item: testMint.String(), Quantity: &n}, "x": {Item: "x", Quantity: &n}} {
		if got := l.Goods(x); got != want {
			t.Errorf("Goods(%+v) = %q, want %q", x, got, want)
		}
	}
}

func TestAmountsInUnits(t *testing.T) {
	for _, c := range []struct {
		text     string
		decimals uint8
		want     string
	}{{"0", 6, "0"}, {"1", 6, "0.000001"}, {"1500000", 6, "1.5"}, {"1234567890123", 6, "1,234,567.890123"},
		{"1234", 0, "1,234"}, {"x", 2, "x"},
		{"340282366920938463463374607431768211455", 2,
			"3,402,823,669,209,384" +
				",634,633,746,074,317,682,114.55"}} {
		if got := inUnits(c.text, c.decimals); got != c.want {
			t.Errorf("%s with %d: %q, want %q", c.text, c.decimals, got, c.want)
		}
	}

	if got, want := plain("a\u202eb\x00c"), "a\ufffdb\ufffdc"; got != want {
		t.Errorf("a text with control characters: got %q, want %q", got, want)
	}
}

// What the page shows before its script runs: one intent is no "intents", an observer is told by
// whether it is in step.
func TestPageBeforeItsScript(t *testing.T) {
	p, err := New(Config{Files: os.DirFS("..")})
	if err != nil {
		t.Fatal(err)
	}

	one := wire.Round{Outcome: wire.Outcome{Accepted: 1}, Settlement: wire.Settlement{Chunks: 1}}
	many := wire.Round{Outcome: wire.Outcome{Accepted: 17}, Settlement: wire.Settlement{Chunks: 2}}
	for _, c := range []struct {
		voting wire.Voting
		synced bool
		more   string
	}{{wire.VotingObserver, true, "in sync"}, {wire.VotingObserver, false, "catching up"},
		{wire.VotingSilent, true, "silent"}} {
		var out bytes.Buffer
		v := leaf{network: &wire.Network{}, Status: &wire.Status{Voting: c.voting, Synced: c.synced},
			Rounds: []wire.Round{one, many}}
		v.Health = &wire.Health{}
		for _, name := range []string{"index.html", "rounds", "health"} {
			if err := p.templates.ExecuteTemplate(&out, name, &v); err != nil {
				t.Fatal(err)
			}
		}

		for _, text := range []string{`class="more">` + c.more + `</p></div>`, `<td class="num one">1</td>`,
			`<td class="num">17</td>`, `<td class="num">2</td>`} {
			if !strings.Contains(out.String(), text) {
				t.Errorf("%+v: got a page without %s, want it there:\n%s", c, text, out.String())
			}
		}
	}
}

// TestARequestOfEverything: it begins the closing of an entry, and its amount is no sum that a page
// or a table could show.
func TestARequestOfEverything(t *testing.T) {
	l := &leaf{Wallet: &wire.Wallet{},
		network: &wire.Network{Mints: []intent.Mint{{Mint: testMint, Symbol: "USDC", Decimals: 6}}}}
	all, some := uint64(ledger.Everything), uint64(1_500_000)
	for amount, want := range map[*uint64][2]string{&all: {"everything", "everything"}, &some: {"1.5 USDC", "1.5"}} {
		x := wire.Happening{Event: "request", Mint: &testMint, Amount: amount}
		if got := [2]string{l.Line(x).Sum, l.Asked(wire.Entry{Mint: testMint, Requested: *amount})}; got != want {
			t.Errorf("%d: got %q, want %q", *amount, got, want)
		}
	}
}
