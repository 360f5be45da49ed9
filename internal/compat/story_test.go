//go:build compat

package compat

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// baseUnits is the number of base units in one TUSD.
const baseUnits = 1e6

// A storyNetwork is a testnet of one member that one version has founded and runs.
type storyNetwork struct {
	*process

	version tree
	home    string
}

func newStoryNetwork(t *testing.T, version tree, hasWindow bool) storyNetwork {
	flags := "--members 1 --observers 0 --intents 0"
	if hasWindow {
		flags += " --window 4s"
	}

	dir := t.TempDir()

	return storyNetwork{process: startNetwork(t, version, dir, flags), version: version, home: filepath.Join(dir, "net")}
}

// A story is a user's script as one version runs it. Its parties are Firm, Acme, Bolt and Fans, whose keys no other
// story has. In files, commands and answers, their names stand for their addresses.
type story struct {
	t      *testing.T
	net    storyNetwork
	dir    string
	random *rand.Rand
	// planner is the home in which rounds are planned, or empty for the firm's own.
	planner string

	toAddresses, toNames *strings.Replacer

	log   strings.Builder
	steps []step
}

// newStory derives draws and keys from the story's name, so that they are the same for each version.
func newStory(t *testing.T, net storyNetwork, name string) *story {
	s := &story{t: t, net: net, dir: t.TempDir(), random: rand.New(rand.NewChaCha8(sha256.Sum256([]byte(name))))}

	var toAddresses, toNames []string

	for _, party := range []string{"Firm", "Acme", "Bolt", "Fans"} {
		seed := sha256.Sum256([]byte(name + party))
		key := ed25519.NewKeyFromSeed(seed[:])
		address := intent.Key(key[ed25519.SeedSize:]).String()
		toAddresses = append(toAddresses, party, address)
		toNames = append(toNames, address, party)

		file, err := json.Marshal([ed25519.PrivateKeySize]byte(key))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(s.dir, address+".json"), file, 0o600))
	}

	s.toAddresses = strings.NewReplacer(toAddresses...)
	s.toNames = strings.NewReplacer(toNames...)

	return s
}

func pick[T any](s *story, choices ...T) T { return choices[s.random.IntN(len(choices))] }

func (s *story) oneIn(n int) bool { return s.random.IntN(n) == 0 }

func (s *story) record(seen step) {
	seen.log = s.log.String()
	s.steps = append(s.steps, seen)
}

func (s *story) write(name string, lines ...string) {
	text := strings.Join(lines, "\n") + "\n"
	fmt.Fprintf(&s.log, "%s:\n%s", name, text)
	must(s.t, os.WriteFile(filepath.Join(s.dir, name), []byte(s.toAddresses.Replace(text)), 0o600))
}

// try runs a command with --json, decodes any answer, and returns the exit code. The arguments after the line
// may contain spaces.
func (s *story) try(answer any, line string, more ...string) int {
	var stderr bytes.Buffer

	args := slices.Concat(strings.Fields(s.toAddresses.Replace(line)), more, []string{"--json"})
	cmd := command(s.t.Context(), s.dir, s.net.version.binary(), args...)
	cmd.Env = append(cmd.Env, "PARADOX_HOME="+filepath.Join(s.net.home, "you"))
	cmd.Stderr = &stderr

	fmt.Fprintln(&s.log, "$ paradox", line, strings.Join(more, " "))

	out, err := cmd.Output()
	if _, hasFailed := errors.AsType[*exec.ExitError](err); hasFailed {
		s.log.WriteString(s.toNames.Replace(stderr.String()))
	} else {
		must(s.t, err)
	}

	if answer != nil && len(out) > 0 {
		s.decode(answer, string(out))
	}

	return cmd.ProcessState.ExitCode()
}

// do runs a command that every version must accept, and returns the id of its intent, if it has one.
func (s *story) do(line string, more ...string) string {
	var answer struct{ ID string }

	if exit := s.try(&answer, line, more...); exit != 0 {
		s.t.Fatalf("got exit %d, want 0:\n%s", exit, &s.log)
	}

	return answer.ID
}

// get decodes the answer of a route. It asks again while the node reports a problem, as it does between two states.
func (s *story) get(answer any, route string) {
	var text string

	s.net.until(s.t, "an answer to "+route, func() bool {
		var problem struct{ Title string }

		text = fetch(s.t.Context(), s.net.api+s.toAddresses.Replace(route))

		return json.Unmarshal([]byte(text), &problem) == nil && problem.Title == ""
	})
	s.decode(answer, text)
}

func (s *story) decode(answer any, text string) {
	if err := json.NewDecoder(strings.NewReader(s.toNames.Replace(text))).Decode(answer); err != nil {
		s.t.Fatalf("got %s, want the released form: %v\n%s", text, err, &s.log)
	}
}

// join gives a party tokens on the chain, and deposits some TUSD.
func (s *story) join(party string, amount int) {
	s.do("testnet fund "+party, "--home", s.net.home)
	s.deposit(party, amount, "TUSD")
}

// deposit returns once the node counts the deposit.
func (s *story) deposit(party string, amount int, symbol string) {
	before := s.balance(party, symbol)

	s.do(fmt.Sprintf("wallet deposit %d %s --yes --key %s.json", amount, symbol, party))
	s.net.until(s.t, "the deposit", func() bool { return s.balance(party, symbol) > before })
}

// balance returns base units.
func (s *story) balance(party, symbol string) (sum float64) {
	var answer struct {
		Entries []struct {
			Symbol  string
			Balance float64 `json:",string"`
		}
	}

	s.get(&answer, "/api/wallets/"+party)

	for _, entry := range answer.Entries {
		if entry.Symbol == symbol {
			sum += entry.Balance
		}
	}

	return sum
}

// pay runs a command with the firm's key, and returns what the other parties have received by it.
func (s *story) pay(line string, more ...string) step {
	balances := func() amounts {
		return amounts{"Acme": s.balance("Acme", "TUSD") / baseUnits, "Bolt": s.balance("Bolt", "TUSD") / baseUnits}
	}

	var answer struct {
		Rows []struct{ Address, Amount, State string }
	}

	before := balances()
	seen := step{exit: s.try(&answer, line+" --yes --key Firm.json", more...)}
	seen.got = balances().minus(before)

	for _, row := range answer.Rows {
		seen.list = append(seen.list, fmt.Sprint(row))
	}

	return seen
}

func (s *story) networkFile() string {
	text, err := os.ReadFile(filepath.Join(s.net.home, "network.json"))
	must(s.t, err)

	return string(text)
}
