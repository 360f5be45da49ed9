package cli

import (
	"encoding/json"
	"fmt"
	"math/bits"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/svm/settlementbench"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// The README's example is what its command prints and draws.
func TestTheReadmesExample(t *testing.T) {
	s := newShell(t)
	svg := filepath.Join(s.home, "netting.svg")
	out := s.expect(0, "gross", "netting", "run", "--obligations", "../docs/examples/debts.csv", "--svg", svg)
	readme, err := os.ReadFile("../README.md")
	must(t, err)
	sums := regexp.MustCompile(`gross +(\d+)\nnet +(\d+)`).FindStringSubmatch(out)
	if sums == nil || !strings.Contains(string(readme), "of "+sums[1]+" leave "+sums[2]+" to pay") {
		t.Errorf("got\n%s\nwant the gross and the net that README.md names", out)
	}

	got, err := os.ReadFile(svg)
	must(t, err)
	want, err := os.ReadFile("../docs/img/netting.svg")
	must(t, err)
	if string(got) != string(want) {
		t.Error("docs/img/netting.svg is not what the command draws; run the README's command again")
	}
}

// The indented commands have placeholders, so the guides' tests run them, and this one checks their words.
func TestTheReadmesUsesNameCommands(t *testing.T) {
	readme, err := os.ReadFile("../README.md")
	must(t, err)

	lines := regexp.MustCompile(`(?m)^    paradox ([^>\n]+)`).FindAllStringSubmatch(string(readme), -1)
	if len(lines) < 3 {
		t.Fatalf("got %d indented commands, want those that join and deploy", len(lines))
	}

	k, err := newParser(&cli{})
	must(t, err)

	for _, line := range lines {
		if word, ok := follow(k.Model.Node, strings.Fields(line[1])); !ok {
			t.Errorf("%s: got %s, want a known command or flag", line[0], word)
		}
	}
}

// The documented limits are those of a new network, and the costs are what `paradox bench settlement` prints.
func TestTheReadmesFigures(t *testing.T) {
	limits, err := os.ReadFile("../docs/limits.md")
	must(t, err)
	costs, err := os.ReadFile("../docs/performance.md")
	must(t, err)
	text := strings.Join(strings.Fields(string(limits)+string(costs)), " ")
	var c settlementbench.Costs
	must(t, json.Unmarshal([]byte(newShell(t).expect(0, "", "bench", "settlement", "--json")), &c))

	p := network.DefaultParams()
	hour := map[time.Duration]string{time.Hour: "an hour"}[time.Duration(ceremony.DefaultMaxAge().Default)*time.Second]
	for _, want := range []string{
		fmt.Sprintf("up to %s intents that change the balances of up to %s wallets", thousands(p.MaxIntents), thousands(p.MaxWallets)),
		fmt.Sprintf("at most 2^%d − 1 base units, a memo of %d ASCII characters, and %s to be accepted",
			bits.Len64(intent.MaxInt), intent.MaxMemo, hour),
		fmt.Sprintf("a payment waits up to %d s for the next batch", p.Tick/1000),
		fmt.Sprintf("%d members, a height every %g s,", c.Rates.Members, c.Rates.Interval),
		fmt.Sprintf("locks up %s lamports of rent per mint", thousands(int(c.Rents.Entry))),
		strings.Join(strings.Fields(c.Table()), " "),
	} {
		if !strings.Contains(text, want) {
			t.Errorf("neither docs/limits.md nor docs/performance.md has %q, which is what the code has", want)
		}
	}
}

// thousands returns a number with commas.
func thousands(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", thousands(n/1000), n%1000)
}
