package p2p

import (
	"context"
	"errors"
	"io"
	"strconv"
	"sync"
	"testing"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// withMember returns a host that is connected to a member.
func withMember(t *testing.T) (ctx context.Context, server, member *Host) {
	t.Helper()

	ctx, member, server = pair(t)
	server.StayConnected(member.ID())

	return ctx, server, member
}

func newStranger(t *testing.T, ctx context.Context, of *Host, n int) *Host {
	t.Helper()

	h := newHost(t, "stranger "+strconv.Itoa(n), nil)
	connect(t, ctx, h, of)

	return h
}

// endless writes until the reader is gone.
func endless(_ context.Context, w io.Writer) error {
	for {
		if _, err := w.Write(make([]byte, 1<<20)); err != nil {
			return err
		}
	}
}

func TestASilentPeerEndsADownloadOnEitherSide(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	ctx, client, server := pair(t)
	mute := Protocol{Name: "mute/1", MaxResponse: 1 << 30, Timeout: 2 * testTime}
	stalled := Protocol{Name: "stalled/1", MaxResponse: 1 << 30, Timeout: 2 * testTime}
	unread := Protocol{Name: "unread/1", MaxResponse: 1 << 30, Timeout: 2 * testTime}
	ended := make(chan error, 1)

	server.HandleDownload(mute, func(ctx context.Context, _ io.Writer) error {
		<-ctx.Done()

		return nil
	})
	server.HandleDownload(stalled, func(ctx context.Context, w io.Writer) error {
		_, err := w.Write([]byte("begins"))

		<-ctx.Done()

		return err
	})
	server.HandleDownload(unread, func(ctx context.Context, w io.Writer) error {
		ended <- endless(ctx, w)

		return nil
	})

	var reading sync.WaitGroup
	defer reading.Wait()

	for _, p := range []Protocol{mute, stalled} {
		reading.Go(func() {
			r, err := client.Download(ctx, server.ID(), p)
			if err == nil {
				_, err = io.Copy(io.Discard, r)
				err = errors.Join(err, r.Close())
			}

			if !errors.Is(err, ErrTooSlow) {
				t.Errorf("%s: got %v, want %v", p.Name, err, ErrTooSlow)
			}
		})
	}

	r, err := client.Download(ctx, server.ID(), unread)
	check(t, err)

	if err := <-ended; !errors.Is(err, ErrTooSlow) {
		t.Errorf("%s: got %v, want %v", unread.Name, err, ErrTooSlow)
	}

	check(t, r.Close())
}

func TestStrangersTakeNoDownloadFromAMember(t *testing.T) {
	ctx, server, member := withMember(t)
	stranger := newStranger(t, ctx, server, 0)
	p := Protocol{Name: "file/1", Timeout: testTime, PerPeer: maxDownloads + 1}

	server.HandleDownload(p, func(ctx context.Context, w io.Writer) error {
		_, err := w.Write([]byte("begins"))

		<-ctx.Done()

		return err
	})

	for range maxDownloads {
		_, err := stranger.Download(ctx, server.ID(), p)
		check(t, err)
	}

	if _, err := stranger.Download(ctx, server.ID(), p); !errors.Is(err, ErrBusy) {
		t.Errorf("one more of a stranger: got %v, want %v", err, ErrBusy)
	}

	if _, err := member.Download(ctx, server.ID(), p); err != nil {
		t.Errorf("one of a member: got %v, want no error", err)
	}
}

func TestStrangersWhoHoldAllRequestsKeepNoPeerOut(t *testing.T) {
	needs.Time(t)

	const strangers = 4 // libp2p allows each 64 streams of one protocol.

	ctx, server, member := withMember(t)
	held := Protocol{Name: "held/1", Timeout: testTime, PerPeer: maxServing}
	newcomer := newStranger(t, ctx, server, strangers)
	entered := make(chan error, 1)

	server.Handle(held, func(ctx context.Context, _ peer.ID, _ []byte) ([]byte, error) {
		entered <- nil

		<-ctx.Done()

		return nil, nil
	})

	var asking sync.WaitGroup
	defer asking.Wait()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	hold := func(h *Host) error {
		asking.Go(func() {
			if _, err := h.Request(ctx, server.ID(), held, nil); ctx.Err() == nil {
				entered <- err
			}
		})

		return <-entered
	}

	var crowd []*Host
	for n := range strangers {
		crowd = append(crowd, newStranger(t, ctx, server, n))
	}

	var err error
	for n := 0; err == nil; n++ {
		err = hold(crowd[n%strangers])
	}

	if !errors.Is(err, ErrBusy) {
		t.Fatalf("the last request of the strangers: got %v, want %v", err, ErrBusy)
	}

	if err := errors.Join(hold(member), hold(member)); err != nil {
		t.Errorf("two requests of a member: got %v, want no error", err)
	}

	if err := hold(newcomer); err != nil {
		t.Errorf("the first request of another stranger: got %v, want no error", err)
	}
}

func TestSilentStreamsOfStrangersKeepNoPeerOut(t *testing.T) {
	ctx, server, member := withMember(t)
	strangers := []*Host{newStranger(t, ctx, server, 0), newStranger(t, ctx, server, 1)}
	other := newStranger(t, ctx, server, 2)
	p := Protocol{Name: "quick/1"}

	server.Handle(p, func(context.Context, peer.ID, []byte) ([]byte, error) { return nil, nil })

	// The server answers a stream that it takes with its first line of multistream-select.
	for n := 0; ; n++ {
		s, err := strangers[n%2].LibP2P().Network().NewStream(network.WithNoDial(ctx, "test"), server.ID())
		check(t, err)

		_, _ = s.Write([]byte{1})

		if _, err := s.Read(make([]byte, 1)); err != nil {
			break
		}
	}

	for name, h := range map[string]*Host{"a member": member, "another stranger": other} {
		if _, err := h.Request(ctx, server.ID(), p, nil); err != nil {
			t.Errorf("a request of %s: got %v, want no error", name, err)
		}
	}
}

func TestEndedStreamsAreNotCounted(t *testing.T) {
	l := newStreamLimiter(&network.NullResourceManager{}, func(peer.ID) bool { return false })

	for range 2 {
		var scopes []network.StreamManagementScope

		for len(scopes) <= ownStreams+sharedStreams {
			scope, err := l.OpenStream("stranger", network.DirInbound)
			if err != nil {
				break
			}

			scopes = append(scopes, scope)
		}

		for _, scope := range scopes {
			scope.Done()
			scope.Done()
		}

		if len(scopes) != ownStreams+sharedStreams || len(l.open) != 0 {
			t.Fatalf("got %d streams and %d peers left, want %d and 0", len(scopes), len(l.open), ownStreams+sharedStreams)
		}
	}
}

func TestPaddingOfAMessageIsNotRelayed(t *testing.T) {
	h := newHost(t, "relay", nil)
	m := &pb.Message{Data: []byte("data")}
	m.ProtoReflect().SetUnknown([]byte("\x7a\x07padding"))

	rpc := &pubsub.RPC{}
	rpc.Publish = []*pb.Message{m}
	check(t, h.inspect("stranger", rpc))

	if got := rpc.GetPublish()[0].ProtoReflect().GetUnknown(); len(got) > 0 {
		t.Errorf("got the unknown fields %q, want none", got)
	}
}
