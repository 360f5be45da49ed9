package testnet

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestRowsOfHeightsAreAligned(t *testing.T) {
	small, large := heightRow(1, 1, 0, 0, "member1", ""), heightRow(12345, 10000, 123456, 12345, "observer1", "12.3 s")
	for _, mark := range []string{"intents", "→"} {
		a, b := strings.Index(small, mark), strings.Index(large, mark)
		if a < 0 || a != b {
			t.Errorf("%q stands at %d and %d, want the same column:\n%s\n%s", mark, a, b, small, large)
		}
	}
	if n := utf8.RuneCountInString(large); n > 80 {
		t.Errorf("a row has %d columns, want at most 80", n)
	}
	if !strings.Contains(large, "█████████░ 90% fewer") || strings.Contains(small, "fewer") {
		t.Errorf("got\n%s\n%s\nwant 90%% fewer, and no claim where nothing was", large, small)
	}
}

func TestTheSumInWords(t *testing.T) {
	for want, got := range map[string]string{
		"2 heights settled: 100 transfers became 25 balance changes on chain, 75% fewer": nettedText(2, 100, 25),
		"1 height settled: 1 transfer became 3 balance changes on chain":                 nettedText(1, 1, 3),
		"0 heights settled: 0 transfers became 0 balance changes on chain":               nettedText(0, 0, 0),
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheSumOfTheMoney(t *testing.T) {
	usd, gem := intent.Mint{Mint: intent.Key{1}, Symbol: "TUSD", Decimals: 6}, intent.Mint{Mint: intent.Key{2}, Symbol: "GEM"}
	r := &rounds{volumes: volumes{}, say: t.Logf}
	for range 2 {
		var round client.Round
		answer := `{"outcome":{"netted":[{"mint":"` + usd.Mint.String() + `","owed":"5005000","moved":"255000"}]}}`
		if err := json.Unmarshal([]byte(answer), &round); err != nil {
			t.Fatal(err)
		}
		r.add(&round)
	}

	want := []string{"10.01 TUSD owed, 0.51 TUSD moved, 9.5 TUSD saved (94.9%)"}
	if got := r.volumes.texts([]intent.Mint{usd, gem}); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestARowEndsWithTheTerminal(t *testing.T) {
	var out bytes.Buffer
	s := newScreen(&Options{Out: &out, Now: time.Now, Columns: func() int { return 10 }})
	s.row("height  1  → 2")
	if got := out.String(); got != "height  1 \n" {
		t.Errorf("got %q, want the first 10 columns with their spaces", got)
	}
}

// A port that the system gives to outgoing connections may be taken when a home is continued.
func TestPortsLieOutsideTheEphemeralRange(t *testing.T) {
	ports, err := FreePorts(t.Context(), 40)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[int]bool{}
	for _, p := range ports {
		if p < firstPort || p >= endPort || seen[p] {
			t.Errorf("port %d: want a new one from %d to %d, and none above another", p, firstPort, endPort-1)
		}
		seen[p], seen[p+1] = true, true
	}
}
