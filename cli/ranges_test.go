package cli

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/node/config"
)

// describeRanges writes the table of ranges, and fails the test for a number that has none.
func describeRanges(t *testing.T, b *strings.Builder, k *kong.Kong) {
	t.Helper()
	rows := map[string][]string{}
	for _, n := range k.Model.Leaves(false) {
		for _, f := range slices.Concat(n.AllFlags(false)...) {
			typ := f.Target.Type()
			if typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
				typ = typ.Elem()
			}
			isSetting := slices.ContainsFunc(config.Fields(), func(s config.Field) bool { return s.Flag == "--"+f.Name })
			if zero := reflect.Zero(typ); isSetting || !zero.CanInt() && !zero.CanUint() && !zero.CanFloat() {
				continue
			}

			r, ok := rangeOf(n.Path(), f.Name)
			if !ok {
				t.Errorf("%s --%s has no range, want one in flagRanges", n.Path(), f.Name)
			}
			name := "`" + strings.TrimSpace(r.command+" --"+f.Name) + "`"
			if !slices.Contains(rows[r.text(typ)], name) {
				rows[r.text(typ)] = append(rows[r.text(typ)], name)
			}
		}
	}

	b.WriteString("\n## Ranges\n\nNumbers are decimal, and a value outside its range is refused.\n\n")
	b.WriteString("| range | flags |\n|---|---|\n")
	for _, text := range slices.Sorted(maps.Keys(rows)) {
		fmt.Fprintf(b, "| %s | %s |\n", text, strings.Join(rows[text], ", "))
	}
}

func TestNumbersOfFlagsAreNeverRoundedOrWrapped(t *testing.T) {
	s := newShell(t)
	s.expect(0, "history.days = 10 ", "config", "--history-days", "010")

	for line, want := range map[string]string{
		"network create -o x --tick 18446744073709552": "--tick 18446744073709552: it must be 0 to 3600",
		"network create -o x --min-intents=-5":         "--min-intents -5: it must be 0 to 100000",
		"network create -o x --withdraw-delay 1500ms":  "whole seconds",
		"network create -o x --drop-time=-1h":          "whole seconds",
		"network card anna --weight 65537":             `"65537" is not 0 to 65535`,
		"intent pay 1 USD bob --life 1500ms":           "in whole seconds",
		"intent pay 1 USD bob --nonce=-1":              "is not 0 to 18446744073709551615",
		"akash sdl --cpu NaN":                          "--cpu NaN: it must be",
		"bench settlement --wallets 10,0":              "--wallets 0: it must be",
		"testnet up --observers=-7":                    "-1 to 30",
	} {
		s.expect(2, want, strings.Fields(line)...)
	}
}

func TestADelayNeedsAUnit(t *testing.T) {
	s := newShell(t)
	from := s.networkFile()
	out := filepath.Join(s.home, "new.json")

	// The other flags would end a command that took the number, before it founds anything.
	for _, command := range [][]string{
		{"network", "create", "--from", from, "-o", out},
		{"network", "found", "--founders", "0"},
		{"testnet", "up", "--members", "99"},
	} {
		for _, flag := range []string{"--withdraw-delay", "--drop-time"} {
			s.expect(exitUsage, "such as 3600s for seconds", slices.Concat(command, []string{flag, "3600"})...)
		}
	}

	if _, err := os.Stat(out); err == nil {
		t.Error("got a network file, want none")
	}

	for text, want := range map[string]uint64{"3600s": 3600, "90m": 5400, "2d": 172_800} {
		f := s.created("", "--from", from, "--withdraw-delay", text, "--drop-time", text)
		if f.WithdrawDelay != want || f.DropTime != want {
			t.Errorf("%s: got %d and %d seconds, want %d", text, f.WithdrawDelay, f.DropTime, want)
		}
	}
}

func TestAHugeFileIsRefusedUnread(t *testing.T) {
	s := newShell(t)
	network, home := s.networkFile(), filepath.Join(s.home, "other")
	must(t, os.Mkdir(home, 0o700))
	huge := filepath.Join(home, "contacts.json")
	must(t, os.WriteFile(huge, []byte("{"), 0o600))
	must(t, os.Truncate(huge, 8<<30)) // A hole takes no disk.

	for _, line := range []string{
		"contacts list --home " + home, "network show " + huge, "network create -o x --from " + huge,
		"init --network " + huge, "receipt verify x --network " + huge, "receipt verify " + huge + " --network " + network,
		"akash validate " + huge, "keys restore " + huge, "wallet address --key " + huge, "config set network " + huge,
	} {
		s.expect(2, "too large", strings.Fields(line)...)
	}
}
