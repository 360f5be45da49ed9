package node

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/wire"
)

// inBothScopes runs a test of a move with the history, and of one without.
func inBothScopes(t *testing.T, test func(t *testing.T, withHistory bool)) {
	t.Parallel()

	t.Run("whole", func(t *testing.T) { test(t, true) })
	t.Run("without history", func(t *testing.T) { test(t, false) })
}

// moveHome moves a node to an empty home and starts it there. If stopped is set, it stops before the file is written.
func (c *cluster) moveHome(i int, stopped, withHistory bool) {
	c.t.Helper()
	old := &config.Config{Home: filepath.Join(c.dir, fmt.Sprint(i))}
	old.Admin.Listen = c.nodes[i].admin.Addr().String()
	c.writeKeys(i, old.KeyDir())
	if stopped {
		c.halt(i)
	}

	var file bytes.Buffer
	if err := move.Out(c.t.Context(), old, c.file, move.Sealing{Passphrase: "some words", Work: 4}, &file); err != nil {
		c.t.Fatal(err)
	}
	c.halt(i)

	cfg := c.config(i, false)
	cfg.Settings.Home = filepath.Join(c.t.TempDir(), "volume")
	pass := func(string) (string, error) { return "some words", nil }
	in := move.Options{WithoutHistory: !withHistory}.In
	if _, _, err := in(cfg.Settings, c.file, &file, pass); err != nil {
		c.t.Fatal(err)
	}
	if err := c.startConfig(i, cfg); err != nil {
		c.t.Fatal(err)
	}
}

func TestTheOnlyMemberMovesWithItsConfirmations(t *testing.T) {
	inBothScopes(t, theOnlyMemberMovesWithItsConfirmations)
}

func theOnlyMemberMovesWithItsConfirmations(t *testing.T, withHistory bool) {
	for name, stopped := range map[string]bool{"running": false, "stopped": true} {
		t.Run(name, func(t *testing.T) {
			c := newClusterWith(t, 1, func(f *network.File) { f.Params.SetWindow(5*time.Second, 1) })
			c.start(0)
			a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
			c.seen()
			c.vault.Refuse(true)
			heights := map[intent.ID]uint64{}
			for range 2 {
				id := c.take(0, c.pay(a, b, 1000))[0]
				heights[id] = c.confirmedAt(0, id)
			}

			c.moveHome(0, stopped, withHistory)
			c.vault.Resume()
			c.settledIn(heights)
			c.settled(c.take(0, c.pay(b, a, 10)))
		})
	}
}

func TestTheOnlyMemberMovesWithADecidedHeight(t *testing.T) {
	inBothScopes(t, theOnlyMemberMovesWithADecidedHeight)
}

func theOnlyMemberMovesWithADecidedHeight(t *testing.T, withHistory bool) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))
	c.vault.Refuse(true)
	id := c.take(0, c.pay(a, b, 1000))[0]
	c.wait("height 2 is decided", func() bool {
		s := c.nodes[0].status.Status()
		return s.Provisional && s.RoundHeight == 2
	})

	c.moveHome(0, false, withHistory)
	c.vault.Resume()
	c.settledIn(map[intent.ID]uint64{id: 2})
}

func TestAVoidOfASettledHeightIsReportedAfterAMove(t *testing.T) {
	inBothScopes(t, aVoidOfASettledHeightIsReportedAfterAMove)
}

func aVoidOfASettledHeightIsReportedAfterAMove(t *testing.T, withHistory bool) {
	c := newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(2*time.Second, 1)
	})
	c.start(0)
	payer, payee, other := c.wallet(0, 1_000_000), c.wallet(1, 0), c.wallet(2, 1000)
	c.seen()
	c.vault.Refuse(true)
	ids := append(c.take(0, c.pay(payer, payee, 900_000)), c.take(0, c.pay(other, payee, 10))...)
	waits, settles := ids[0], ids[1]
	height := c.confirmedAt(0, waits)
	c.confirmedAt(0, settles)

	mint := c.file.Mints[0].Mint
	entry, _, err := c.nodes[0].status.Status().Opening.Account(payer.Public, mint)
	if err != nil {
		t.Fatal(err)
	}
	c.vault.Withdraw(mint, entry.Number, 1_000_000)
	c.vault.Resume()
	c.settled([]intent.ID{settles})
	want, err := c.nodes[0].backend.VoidEvidence(t.Context(), height, 0)
	if err != nil {
		t.Fatal(err)
	}

	c.moveHome(0, false, withHistory)
	if got, err := c.nodes[0].backend.VoidEvidence(t.Context(), height, 0); !reflect.DeepEqual(got, want) {
		t.Fatalf("got the void %+v, %v, want %+v", got, err, want)
	}
	c.wait("the new home reports the void of the payment that waits", func() bool {
		s, err := c.nodes[0].backend.Intent(t.Context(), waits)
		return err == nil && s.Voided != nil
	})
	s, err := c.nodes[0].backend.Intent(t.Context(), settles)
	if withHistory && (err != nil || s.State != outcome.Settled) {
		t.Errorf("the payment that has settled since: got %+v, %v, want it settled", s, err)
	}
	if !withHistory && !errors.Is(err, wire.ErrNotFound) {
		t.Errorf("the payment that has settled since: got %+v, %v, want %v", s, err, wire.ErrNotFound)
	}
}

func TestAVoidIsReportedAcrossAMove(t *testing.T) {
	inBothScopes(t, aVoidIsReportedAcrossAMove)
}

func aVoidIsReportedAcrossAMove(t *testing.T, withHistory bool) {
	for name, voidFirst := range map[string]bool{"before the move": true, "after the move": false} {
		t.Run(name, func(t *testing.T) {
			c := newClusterWith(t, 1, func(f *network.File) {
				f.WithdrawDelay, f.DropTime = 36_000, 36_000
				f.Params.SetWindow(5*time.Minute, 1)
			})
			c.start(0)
			payer, payee, mint := c.wallet(0, 1_000_000), c.wallet(1, 0), c.file.Mints[0].Mint
			c.seen()
			id := c.take(0, c.pay(payer, payee, 900_000))[0]
			c.confirmedAt(0, id)

			entry, _, err := c.nodes[0].status.Status().Opening.Account(payer.Public, mint)
			if err != nil {
				t.Fatal(err)
			}
			told := func() bool {
				s, err := c.nodes[0].backend.Intent(t.Context(), id)
				return err == nil && s.Voided != nil
			}

			if !voidFirst {
				c.moveHome(0, true, withHistory)
			}
			c.vault.Withdraw(mint, entry.Number, 1_000_000)
			c.wait("the void is reported", told)
			if voidFirst {
				c.moveHome(0, true, withHistory)
				c.wait("the new home reports the void", told)
			}
			if !c.nodes[0].pool.Known(id) {
				t.Error("got no such intent in the new home's pool, want it to wait again")
			}
		})
	}
}
