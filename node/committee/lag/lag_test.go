package lag

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// slowPeers are at height 20, and answer after a delay that depends on their key.
type slowPeers map[intent.Key]time.Duration

func (slowPeers) Connected(intent.Key) bool { return true }

func (p slowPeers) Progress(ctx context.Context, key intent.Key, timeout time.Duration) (liveness.Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	select {
	case <-time.After(p[key]):
		return liveness.Answer{Height: 20}, nil
	case <-ctx.Done():
		return liveness.Answer{}, ctx.Err()
	}
}

func newMonitor(peers Peers) *Monitor {
	file := &network.File{}
	for i := range byte(4) {
		file.Members = append(file.Members, network.Member{Key: intent.Key{i}, Weight: 1})
	}

	return New(Config{
		File: file, Status: consensus.NewLatestStatus(), Peers: peers, Logger: slog.New(slog.DiscardHandler),
		Settled: func() uint64 { return 0 }, DiskFull: func() bool { return false },
	})
}

func TestSlowAnswersCorrectTheClaimAndLeaveTheStatus(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonitor(slowPeers{{1}: 15 * time.Second, {2}: time.Hour, {3}: 15 * time.Second})
		s := &consensus.Status{Synced: true, Height: 10}
		m.cfg.Status.Publish(s)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()

		if err := m.Run(ctx); err != nil {
			t.Fatal(err)
		}

		got := m.Claim(s)
		if got.Synced || !got.Lacks || !strings.HasPrefix(got.Why, wire.LeftBehind) || m.CanVote(s) {
			t.Errorf("got %+v, want a node that is left behind and cannot vote", got)
		}

		if now := m.cfg.Status.Status(); !now.Synced || now.Why != "" {
			t.Errorf("got the engine's status %+v, want it unchanged", now)
		}

		if got := m.Claim(&consensus.Status{Why: "starting"}); got.Why != "starting" {
			t.Errorf("got the reason %q, want the engine's own", got.Why)
		}

		if got := m.Claim(&consensus.Status{Synced: true, Height: 19}); got != (Claim{Synced: true}) {
			t.Errorf("after it has caught up: got %+v, want it synced at once", got)
		}
	})
}

func TestANodeInStepCanStillBeUnableToVote(t *testing.T) {
	m := newMonitor(nil)
	if !m.CanVote(&consensus.Status{}) {
		t.Error("got a node in good order that cannot vote, want it to")
	}

	for _, s := range []*consensus.Status{{Abstains: true}, {Stranded: true}} {
		if m.CanVote(s) {
			t.Errorf("got a vote with the status %+v, want none", s)
		}
	}

	m.cfg.DiskFull = func() bool { return true }
	if m.CanVote(&consensus.Status{}) {
		t.Error("got a vote with a full disk, want none")
	}
}
