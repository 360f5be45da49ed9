package archive

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

const trueState = "the true state"

type sender = func(context.Context, io.Writer) error

func keyNamed(name string) ed25519.PrivateKey {
	seed := sha256.Sum256([]byte(name))

	return ed25519.NewKeyFromSeed(seed[:])
}

// newPeer returns a host that claims to have settled height 9, and answers a request for its state with send.
func newPeer(t *testing.T, name string, send sender) *p2p.Host {
	t.Helper()

	h, err := p2p.New(t.Context(), p2p.Config{
		Key: keyNamed(name), Prefix: "/paradox/test/0011223344556677", Listen: []string{"/ip4/127.0.0.1/tcp/0"},
		Agent: name, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = h.Close() })
	h.HandleDownload(snapshotProtocol(), send)
	h.Handle(historyProtocol(), func(context.Context, peer.ID, []byte) ([]byte, error) {
		return canonical.Encode(Info{First: 9, Height: 9})
	})

	return h
}

// newSeeker returns the directory of a node whose only member is the peer "member".
func newSeeker(t *testing.T) *Finder {
	t.Helper()

	member := network.Member{Key: intent.Key(keyNamed("member")[ed25519.SeedSize:])}

	return &Finder{turn: 100 * time.Millisecond, Config: Config{
		Host: newPeer(t, "seeker", nil), File: &network.File{Members: []network.Member{member}},
		Status: consensus.NewLatestStatus(), Logger: slog.New(slog.DiscardHandler),
	}}
}

// meet connects a peer, and waits for the handshake.
func meet(t *testing.T, d *Finder, h *p2p.Host) {
	t.Helper()

	events, stop := d.Host.Events(eventBuffer)
	defer stop()

	if err := h.Connect(t.Context(), d.Host.Info()); err != nil {
		t.Error(err)

		return
	}

	for !slices.Contains(d.connected(), h.ID()) {
		<-events
	}
}

// sendEndlessly keeps the least rate for ever.
func sendEndlessly(_ context.Context, w io.Writer) error {
	for tick := time.Tick(10 * time.Millisecond); ; <-tick {
		if _, err := w.Write(make([]byte, 4<<10)); err != nil {
			return err
		}
	}
}

func sendTrueState(_ context.Context, w io.Writer) error {
	_, err := io.WriteString(w, trueState)

	return err
}

// wantTrueState searches for a state. It calls begun when the first peer has begun to send.
func wantTrueState(t *testing.T, d *Finder, begun func()) {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()

	begun = sync.OnceFunc(begun)

	err := d.State(ctx, 9, func(r io.Reader) error {
		begun()

		if got, err := io.ReadAll(r); err != nil || string(got) != trueState {
			return errors.Join(errors.New("a false state"), err)
		}

		return nil
	})
	if err != nil {
		t.Errorf("got %v, want the true state", err)
	}
}

func TestAnEndlessStateKeepsNoOtherStrangerWaiting(t *testing.T) {
	t.Parallel()

	d := newSeeker(t)
	honest := newPeer(t, "honest", sendTrueState)

	meet(t, d, newPeer(t, "endless", sendEndlessly))
	wantTrueState(t, d, func() { meet(t, d, honest) })
}

func TestAMemberWhoseStateBrokeOffIsAskedAgain(t *testing.T) {
	t.Parallel()

	var asked atomic.Int32

	d := newSeeker(t)
	meet(t, d, newPeer(t, "endless", sendEndlessly))
	meet(t, d, newPeer(t, "member", func(ctx context.Context, w io.Writer) error {
		if asked.Add(1) > 1 {
			return sendTrueState(ctx, w)
		}

		_, err := io.WriteString(w, trueState[:1])

		return err
	}))
	wantTrueState(t, d, func() {})
}

func TestAStrangersStateMayTakeLongerThanOneTurn(t *testing.T) {
	t.Parallel()

	d := newSeeker(t)
	meet(t, d, newPeer(t, "slow", func(ctx context.Context, w io.Writer) error {
		select {
		case <-time.After(2 * d.turn):
		case <-ctx.Done():
		}

		return sendTrueState(ctx, w)
	}))
	wantTrueState(t, d, func() {})
}
