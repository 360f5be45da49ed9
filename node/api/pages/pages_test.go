package pages

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

var testMint = intent.Key{1, 2, 3}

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
