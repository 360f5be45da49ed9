package p2p

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"testing"
)

// strangerAt returns a stranger whose connection the server takes to come from an address.
func strangerAt(t *testing.T, ctx context.Context, server *Host, n int, address string) *Host {
	t.Helper()

	h := newStranger(t, ctx, server, n)
	waitFor(t, "the peer's address", func() bool { return server.peers.ip(h.ID()).IsValid() })

	server.peers.mu.Lock()
	defer server.peers.mu.Unlock()

	server.peers.byID[h.ID()].ip = netip.MustParseAddr(address)

	return h
}

func TestSlowReadersKeepNoDownloadFromOtherAddresses(t *testing.T) {
	const size = 1 << 20

	ctx, server, _ := withMember(t)
	p := Protocol{Name: "file/1", MaxResponse: size, Timeout: testTime, PerPeer: 1}
	server.HandleDownload(p, endless)

	for n, address := range []string{"2001:db8::1", "2001:db8::2"} {
		_, err := strangerAt(t, ctx, server, n, address).Download(ctx, server.ID(), p)
		check(t, err)
	}

	if _, err := strangerAt(t, ctx, server, 2, "2001:db8::3").Download(ctx, server.ID(), p); !errors.Is(err, ErrBusy) {
		t.Errorf("a third download of one machine: got %v, want %v", err, ErrBusy)
	}

	r, err := strangerAt(t, ctx, server, 3, "192.0.2.7").Download(ctx, server.ID(), p)
	check(t, err)

	if n, err := io.Copy(io.Discard, r); n != size || err != nil {
		t.Errorf("a download of another machine: got %d bytes and %v, want %d", n, err, size)
	}
}

func TestDownloadsOfManyMachinesAreBounded(t *testing.T) {
	l := newDownloadLimiter(maxStrangerDownloads)

	for range 2 {
		var open []func()

		for n := range byte(2 * maxStrangerDownloads) {
			if leave, ok := l.enter(netip.AddrFrom4([4]byte{192, 0, 2, n})); ok {
				open = append(open, leave)
			}
		}

		for _, leave := range open {
			leave()
		}

		if len(open) != maxStrangerDownloads || len(l.byMachine) != 0 {
			t.Fatalf("got %d downloads and %d machines left, want %d and 0", len(open), len(l.byMachine), maxStrangerDownloads)
		}
	}
}
