package consensus

import (
	"log/slog"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// A longVault has more events than a follower keeps in memory, and counts how often they are read.
type longVault struct {
	Vault
	head  uint64
	reads int
}

func (v *longVault) Head() (ledger.Cut, uint64) { return ledger.Cut{Number: v.head}, 0 }
func (v *longVault) Time() int64                { return time.Now().Unix() }
func (v *longVault) Err() error                 { return nil }

func (v *longVault) Events(after, to uint64) ([]ledger.Event, error) {
	v.reads++
	return make([]ledger.Event, to-after), nil
}

// The engine looks after every message, so a look must not search the same events for a request again.
func TestALookReadsEventsOnlyWhenTheVaultHasNewOnes(t *testing.T) {
	file, _ := consensustest.NewNetwork(t, 4, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(time.Minute, 4)
	})
	state, err := ledger.Genesis(file)
	if err != nil {
		t.Fatal(err)
	}

	vault := &longVault{head: maxRecentEvents}
	cfg := &Config{File: file, Vault: vault, Clock: time.Now, Logger: slog.New(slog.DiscardHandler)}
	f := &follower{followerConfig: cfg.forFollower(), settled: &settledState{State: state}}
	if f.gate, err = state.Open(nil); err != nil {
		t.Fatal(err)
	}

	for want := 1; want <= 2; want++ {
		vault.head++
		for range 10 {
			f.look(false)
		}
		if vault.reads != want {
			t.Fatalf("got %d reads, want %d, one for each head", vault.reads, want)
		}
	}
}

// A decided round proposes nothing. If its batch is late, the vault may go on for many heights, and
// opening the state on all their events would fail anew after every message.
func TestADecidedRoundOpensNoNewerCut(t *testing.T) {
	m := newMember(t, 1)
	rich, poor := m.wallets()
	m.vault.Refuse(true)
	m.take(m.pay(rich, poor, 1000))
	m.wait("the height is decided", func() bool { return m.Status.Status().Provisional })

	m.vault.Wallet(2, 1)
	m.vault.Pass(m.File.Params.CutMargin)
	m.do(func() {
		m.follow()
		m.step()
		if got, newest := m.follower.aged.Cut().Number, m.vault.Cut().Number; got >= newest {
			t.Errorf("got an opening at event %d, want the one from before the decision", got)
		}
	})
}
