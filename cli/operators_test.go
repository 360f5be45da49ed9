package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/practice"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// operators are the people of a founded network on the model chain. They start its nodes themselves, and have an
// account at the practice Akash.
type operators struct {
	*shell

	hash string
}

func newOperators(t *testing.T, founders int, flags ...string) operators {
	t.Helper()
	needs.Time(t)

	o := operators{shell: newShell(t)}
	o.akashPause = 100 * time.Millisecond
	o.starts("testnet up --home ./net --observers 0 --intents 0 --once --members %d %s",
		founders, strings.Join(flags, " ")).awaitEnd()
	o.starts("testnet chain --home ./net").until("no node runs")

	console := freeAddress(t)
	o.starts("akash practice --listen %s", console).until("answers at")
	o.env = []string{"PARADOX_AKASH_API=http://" + console, "PARADOX_AKASH_KEY=" + practice.Key}

	file, err := readNetwork(filepath.Join(o.home, "net", "network.json"))
	must(t, err)

	o.hash = file.Hash().String()

	return o
}

// words splits a command line, in which ./ is the test's directory.
func (s *shell) words(format string, args ...any) []string {
	words := strings.Fields(fmt.Sprintf(format, args...))
	for i, word := range words {
		if strings.HasPrefix(word, "./") {
			words[i] = filepath.Join(s.home, word)
		}
	}

	return words
}

func (o operators) starts(format string, args ...any) *process {
	return begin(o.t, paradox(o.t, o.words(format, args...)...))
}

// gets runs a command, which must exit with a code and say a text, and returns its output.
func (o operators) gets(code int, says, format string, args ...any) string {
	o.t.Helper()

	o.now = time.Now().Unix()
	out := o.expect(code, says, o.words(format, args...)...)

	if o.t.Failed() {
		o.t.FailNow()
	}

	return out
}

func (o operators) does(format string, args ...any) string {
	o.t.Helper()

	return o.gets(exitOK, "", format, args...)
}

// awaits repeats a command until it prints a text.
func (o operators) awaits(text, format string, args ...any) {
	o.t.Helper()

	pause := backoff.Pause{First: 50 * time.Millisecond, Longest: time.Second}

	for end := time.Now().Add(patience); ; must(o.t, pause.Wait(o.t.Context())) {
		_, out, said := o.run(o.words(format, args...)...)
		if strings.Contains(out, text) {
			return
		}

		if time.Now().After(end) {
			o.t.Fatalf("paradox %s: got\n%s%s\nwant %q", fmt.Sprintf(format, args...), out, said, text)
		}
	}
}

func (o operators) saves(name, text string) {
	must(o.t, os.WriteFile(filepath.Join(o.home, name), []byte(text), 0o600))
}

// deploys leases a node from the home ./cloud.
func (o operators) deploys(source, flags string) {
	o.t.Helper()

	o.saves("node.yaml", o.does("akash sdl --no-ip --image registry.example.com/paradox:1 --home ./cloud "+
		"--network %s --hash %s %s", source, o.hash, flags))
	o.does("akash deploy ./node.yaml --home ./cloud --window 1ns --yes")
}

// newWallet makes a wallet with a deposit, and returns its address.
func (o operators) newWallet(file string) string {
	o.t.Helper()

	o.does("wallet new --key %s", file)
	address := strings.TrimSpace(o.does("wallet address --key %s", file))
	o.does("testnet fund %s --home ./net", address)
	o.does("deposit 50 TUSD --key %s --home ./net/you --yes", file)

	return address
}

// valueAfter returns the word that follows a label in a command's output.
func valueAfter(label, out string) string {
	_, rest, _ := strings.Cut(out, "\n"+label+" ")

	return strings.Fields(rest + " missing")[0]
}
