package gossip

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

const calledSeen = 1_800_000_000

func calledStanding(context.Context) (ledger.Instance, agreement.Standing, error) {
	return ledger.Instance{Epoch: 30, Height: 1_000_000, Slice: 1}, agreement.Standing{Voting: true}, nil
}

// newCalled returns a member that answers on standing/1.
func newCalled(t testing.TB, n int, listen string) *Peers {
	key := seedKey("called", n)
	file := &network.File{Name: "a-network-of-21"}
	log := slog.New(slog.DiscardHandler)

	host, err := p2p.New(t.Context(), p2p.Config{Key: key, Prefix: file.Prefix(), Listen: []string{listen}, Logger: log})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { host.Close() })

	status := consensus.NewLatestStatus()
	status.Publish(&consensus.Status{Member: true, ClusterTime: calledSeen})

	peers := NewPeers(PeersConfig{Host: host, Self: publicOf(key), File: file, Status: status})
	peers.ServeProgress(ProgressSource{
		Standing: calledStanding,
		CanVote:  func(s *consensus.Status) bool { return !s.Abstains },
	})

	return peers
}

func TestProgressIsAClaimAndLeavesTheTestimony(t *testing.T) {
	asks := newCalled(t, 0, "/ip4/127.0.0.1/tcp/0")
	answers := newCalled(t, 1, "/ip4/127.0.0.1/tcp/0")

	if err := asks.Host.Connect(t.Context(), answers.Host.Info()); err != nil {
		t.Fatal(err)
	}

	wantProgress := func(whose string, want liveness.Answer) {
		t.Helper()

		if got, err := asks.Progress(t.Context(), answers.Self, time.Minute); err != nil || got != want {
			t.Errorf("%s: got %+v and %v, want %+v", whose, got, err, want)
		}
	}

	wantProgress("a member", liveness.Answer{Epoch: 30, Height: 1_000_000, Voting: true, Seen: calledSeen})

	answers.Status.Publish(&consensus.Status{Abstains: true})
	wantProgress("a candidate that abstains", liveness.Answer{Epoch: 30})

	answers.Status.Publish(&consensus.Status{Member: true, Abstains: true, ClusterTime: calledSeen})
	wantProgress("a member that abstains", liveness.Answer{Epoch: 30, Height: 1_000_000, Seen: calledSeen})

	patient := standingProtocol()
	patient.Timeout = time.Minute

	testimony, err := asks.call(t.Context(), answers.Self, patient, nil)
	if _, got, malformed := parseStanding(testimony); err != nil || malformed != nil || !got.Voting {
		t.Errorf("its testimony: got %+v, %v and %v, want it voting", got, err, malformed)
	}
}

func FuzzProgress(f *testing.F) {
	seed, err := canonical.Encode(progressResponse{Seen: calledSeen})
	if err != nil {
		f.Fatal(err)
	}

	f.Add(seed)

	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := parseProgress(b)
		if err != nil && got != (liveness.Answer{}) {
			t.Fatalf("got %+v with the error %v, want nothing", got, err)
		}

		if inst, s, malformed := parseStanding(b); malformed == nil {
			if want := (liveness.Answer{Epoch: inst.Epoch, Height: inst.Height, Voting: s.Voting}); err != nil || got != want {
				t.Fatalf("a standing: got %+v and %v, want %+v", got, err, want)
			}
		}
	})
}
