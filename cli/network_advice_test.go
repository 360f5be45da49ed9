package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
)

func TestFoundersAreToldHowManyMembersMayFail(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	draft := filepath.Join(s.home, "draft.json")
	args := s.createArgs(draft)
	at := slices.Index(args, "--member")
	s.expect(0, "none may fail", slices.Delete(args, at, at+4)...)

	for i, name := range []string{"alice", "bob", "carol", "dave"} {
		home := filepath.Join(s.home, name)
		s.expect(0, "", "keys", "new", "--home", home)
		card := home + ".card"
		must(t, os.WriteFile(card, []byte(s.expect(0, "", "network", "card", name, "--home", home)), 0o600))

		want := "no member may fail"
		if i == 3 {
			want = "1 member may fail"
		}
		s.expect(0, want, "network", "add-member", draft, card)
		s.expect(0, want, "network", "show", draft)
		s.expect(0, want, "network", "sign", draft, "--home", home, "--yes")
	}
	s.expect(0, `"may_fail":1`, "network", "show", draft, "--json")
	s.expect(0, "no member", s.createArgs(filepath.Join(s.home, "two.json"))...)
}

func TestFoundersAreToldOfThePause(t *testing.T) {
	t.Parallel()

	for lag, warns := range map[uint64]bool{2: false, 32: true} {
		s := newShell(t)
		cfg := localnet.Config{SlotTime: 60 * time.Millisecond, Lag: localnet.Lag{Finalized: lag}}
		net, err := localnet.Start(t.Context(), cfg)
		must(t, err)
		t.Cleanup(func() { must(t, net.Close()) })

		endpoint := rpc.New(net.URL())
		bank, payer, mint := wallet.New(wallet.Config{RPC: endpoint}), seeded('p'), seeded('m')
		must(t, bank.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, payer.PublicKey()))
		must(t, bank.CreateMintBy(t.Context(), payer, mint, 6))
		must(t, errors.Join(endpoint.Close(), net.Advance(2*lag)))

		path := filepath.Join(s.home, "net.json")
		args := s.createArgs(path)
		set := func(flag, value string) { args[slices.Index(args, flag)+1] = value }
		set("--rpc", net.URL())
		set("--cluster", net.GenesisHash().String())
		set("--mint", "TUSD:"+mint.PublicKey().String()+":6")
		set("--gap", "0")

		code, _, said := s.run(append(args, "--window", "30s")...)
		if code != 0 || !strings.Contains(said, ceremony.Pause) || strings.Contains(said, "finality is slow") != warns {
			t.Errorf("finality of %d slots: got exit %d and %q, want 0, the pause, and a warning: %t", lag, code, said, warns)
		}
		s.expect(0, ceremony.Pause, "network", "show", path)
	}
}
