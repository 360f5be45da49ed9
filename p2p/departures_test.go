package p2p

import (
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/libp2p/go-libp2p/core/network"
)

func TestWalletsThatHaveLeftHoldNoSlotAndNoMeter(t *testing.T) {
	server, address := hostBehindHTTP(t, oneClient, Limits{ConnsPerAddress: 2})

	events, stop := server.Events(64)
	defer stop()

	for range 6 {
		wallet := dialAsWallet(t, address)
		await(t, testContext(t), events, PeerConnected, wallet)
		check(t, server.host.Network().ClosePeer(wallet))
	}

	if got := server.bandwidth.GetBandwidthByPeer(); len(got) > 0 {
		t.Errorf("got the meters of %d wallets, want none", len(got))
	}
}

func TestWebSocketsOfOneAddressWaitForTheirHandshakes(t *testing.T) {
	m, _ := newTestManager(t)
	id := testID(t, "wallet")

	synctest.Test(t, func(t *testing.T) {
		const class = 40

		var dials sync.WaitGroup
		defer dials.Wait()

		begun := make(chan network.ConnManagementScope, class)

		for port := range uint16(class) {
			dials.Go(func() {
				m.handshakes.inTurn(t.Context(), netip.AddrPortFrom(oneClient(), port), func(func()) {
					at := from(oneClient().String(), int(port)).remote
					if s, err := m.OpenConnection(network.DirInbound, true, at); err == nil {
						begun <- s
					}
				})
			})
		}

		for left := class; left > 0; left-- {
			synctest.Wait()

			want := min(left, maxHandshakes)
			if got := len(begun); got != want {
				t.Fatalf("with %d wallets left: got %d handshakes, want %d", left, got, want)
			}

			s := <-begun
			check(t, s.SetPeer(id))
			s.Done()
		}
	})
}
