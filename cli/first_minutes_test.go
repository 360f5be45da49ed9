package cli

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// TestTheReadmesPayment types the README's commands, with the line that the testnet prints. At Solana's pace
// the network counts a deposit only after the command that follows it has begun.
func TestTheReadmesPayment(t *testing.T) {
	t.Parallel()

	readme, err := os.ReadFile("../README.md")
	must(t, err)

	list := blocks(string(readme))
	if len(list) != 3 {
		t.Fatalf("got %d blocks of commands in README.md, want the start and the two ways to pay", len(list))
	}

	temporary := filepath.Join(t.TempDir(), "it's here")
	must(t, os.Mkdir(temporary, 0o700))
	r := newReader(t, "TMPDIR="+temporary, "HOME="+temporary, "PARADOX_HOME=")

	up := regexp.MustCompile(`paradox testnet up[^#\n]*`).FindString(list[0].commands)
	up += " --members 1 --observers 0 --intents 0 --pace alpenglow"
	said := begin(t, r.shell(context.WithoutCancel(t.Context()), "exec "+up)).until(" --hash ")

	out, err := r.shell(t.Context(), "paradox balance").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "enter the line `export PARADOX_HOME=") {
		t.Errorf("balance before the export: got %v, %s, want the advice to enter that line", err, out)
	}

	export := regexp.MustCompile(`export PARADOX_HOME=.*`)
	typed := export.ReplaceAllLiteralString(list[1].commands+list[2].commands, export.FindString(said))

	out, err = r.shell(t.Context(), "set -eu\n"+typed+"paradox withdraw all TUSD --yes").CombinedOutput()
	for _, want := range []string{"deposited 50 TUSD", "is pending", "is settled", "-30.1 TUSD", "withdrew 24.9 TUSD"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("got %v after\n%s\nwant %q in it", err, out, want)
		}
	}
}

func TestFundTakesAnyAddressOfANode(t *testing.T) {
	n := newPayingNetwork(t)
	node := n.node.Address()
	joined := filepath.Join(n.dir, "joined")
	n.must("init", "--home", joined, "--network", node, "--yes")

	// The joined home runs no node, so it asks the one that it remembers.
	t.Setenv("PARADOX_API_LISTEN", freeAddress(t))

	for k, address := range []string{
		"", node, node + "/", node + "/wallet?try#pay:x", node + "/round/1", node + "/api/intents", node + "/api/faucet",
		strings.TrimPrefix(node, "http://"),
	} {
		key := filepath.Join(n.dir, string(rune('a'+k))+".json")
		n.must("wallet", "new", "--key", key)

		args := append([]string{"wallet", "fund", "--home", joined, "--key", key}, strings.Fields(address)...)
		if got := n.must(args...); !strings.Contains(got, "1000 TUSD") {
			t.Errorf("%q: got %s, want a gift", address, got)
		}
	}
}

func TestFundSaysThatANodeHasNoFaucet(t *testing.T) {
	d := newScriptedNode(t)
	d.expect(exitFailed, "the node has no faucet", "wallet", "fund", frontOf(t, d, "").URL+"/api/faucet", "--key", d.key)
}

// The node refuses once although the vault has the entry, as it does until the cluster has finalised it.
func TestPayWaitsOnlyForAnEntryThatTheVaultHas(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.tokens(10_000_000)
	c.lamports()

	d := newScriptedNode(t)
	d.net = c.file.Intents()
	d.me = c.me
	payee := intent.Key(seeded('b').PublicKey()).String()

	pay := func(field string, code int, says string, more ...string) {
		t.Helper()
		d.taken.Store(0)
		d.answer = func(n int32) string {
			if n > 1 {
				return ""
			}

			return `{"results":[{"id":null,"code":"no_entry","detail":"no entry","field":"` + field + `"}]}`
		}

		args := []string{"pay", "1", "TUSD", payee, "-y", "--home", c.home, "--node", d.node.URL}
		c.expect(code, says, append(args, more...)...)
	}

	pay("from", exitFailed, "deposit first", "--memo=early")
	c.wallet(exitOK, "deposited", "deposit", "5", "TUSD", "-y")
	pay("from", exitOK, "is pending")
	pay("from", exitOK, "is pending", "--nonce", "9")

	pay("to", exitFailed, "open the entry yourself", "--memo=unopened")
	c.wallet(exitOK, "opened", "open", payee, "TUSD", "-y")
	pay("to", exitOK, "is pending")

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	c.ctx = ctx
	d.taken.Store(0)
	d.answer = func(n int32) string {
		if n > 1 {
			interrupt()
		}

		return `{"results":[{"id":null,"code":"no_entry","detail":"no entry","field":"from"}]}`
	}

	_, _, said := c.run("pay", "2", "TUSD", payee, "-y", "--home", c.home, "--node", d.node.URL)
	if !strings.Contains(said, "waiting some seconds") || strings.Contains(said, "deposit first") {
		t.Errorf("an interrupted wait: got %s, want no advice to deposit again", said)
	}
}

func TestWithdrawAnAmount(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()
	c.tokens(10_000_000)
	c.lamports()
	c.wallet(exitOK, "deposited", "deposit", "10", "TUSD", "-y")

	c.wallet(exitFailed, "holds 10 TUSD", "withdraw", "11", "TUSD", "-y")
	c.wallet(exitUsage, "pass --yes", "withdraw", "3", "TUSD")
	c.wallet(exitFailed, "nothing is requested", "withdraw", "TUSD", "-y")

	c.types("y") // one answer is enough for both transactions
	c.wallet(exitOK, "withdrew 3 TUSD", "withdraw", "3", "TUSD")

	// A request that stands, as after an interruption, is not made twice.
	c.wallet(exitOK, "requested", "request", "2", "TUSD", "-y")
	c.wallet(exitOK, `"amount":"2000000"`, "withdraw", "2", "TUSD", "-y", "--json")
	c.wallet(exitOK, "withdrew 5 TUSD", "withdraw", "all", "TUSD", "-y")
}

func TestATerminalShowsLessThanAScriptGets(t *testing.T) {
	d := newScriptedNode(t)
	payee := intent.Key(seeded('b').PublicKey()).String()
	pay := []string{"pay", "1.5", "USD", payee, "--memo=rent", "-y", "--key", d.key, "--node", d.node.URL}
	file := filepath.Join(d.home, "network.json")
	must(t, os.WriteFile(file, d.founder.file.JSON(), 0o600))
	pay = append(pay, "--network", file)

	for _, c := range []struct {
		terminal, details bool
		flags             []string
	}{{false, true, nil}, {true, false, nil}, {true, true, []string{"--verbose"}}} {
		d.terminal = c.terminal
		_, _, shown := d.run(append(pay, c.flags...)...)
		_, home, _ := d.run(append([]string{"init", "--home", t.TempDir(), "--network", file}, c.flags...)...)

		for _, want := range []string{"1.5 USD", payee, "rent", "is a home for"} {
			if !strings.Contains(shown+home, want) {
				t.Errorf("%+v: got\n%s%s\nwant %q in it", c, shown, home, want)
			}
		}

		for _, detail := range []string{"nonce: ", d.net.Mints[0].Mint.String(), "1800000000", "VRF key", "fee payer"} {
			if got := strings.Contains(shown+home, detail); got != c.details {
				t.Errorf("%+v: %q is shown: got %v, want %v\n%s%s", c, detail, got, c.details, shown, home)
			}
		}
	}
}

func TestHelpOpensWithADozenCommands(t *testing.T) {
	s := newShell(t)
	opening, _, _ := strings.Cut(s.expect(exitOK, "Usage:", "help"), "Exit codes")

	lines := regexp.MustCompile(`(?m)^ +paradox ([a-z]+(?: [a-z]+)?) `).FindAllStringSubmatch(opening, -1)
	if len(lines) != 12 {
		t.Errorf("got %d commands in\n%s\nwant 12", len(lines), opening)
	}

	for _, line := range lines {
		s.expect(exitOK, "Usage: paradox "+line[1], strings.Fields(line[1]+" --help")...)
	}
}
