package p2p

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/peer"
	ws "github.com/libp2p/go-libp2p/p2p/transport/websocket"
)

// dialAsWallet connects a peer without the handshake, and returns its ID.
func dialAsWallet(t *testing.T, address string) peer.ID {
	t.Helper()

	wallet, err := libp2p.New(libp2p.NoListenAddrs, libp2p.DisableMetrics(), libp2p.Transport(ws.New, anyCertificate()))
	check(t, err)
	t.Cleanup(func() { wallet.Close() })

	info, err := peer.AddrInfoFromString(address)
	check(t, err)
	check(t, wallet.Connect(testContext(t), *info))

	return wallet.ID()
}

func TestANodeGetsInAmongWallets(t *testing.T) {
	ctx := testContext(t)
	server, address := hostBehindHTTP(t, oneClient, Limits{ConnsPerAddress: 4})

	events, stop := server.Events(64)
	defer stop()

	busy := dialAsWallet(t, address)
	idle := []peer.ID{dialAsWallet(t, address), dialAsWallet(t, address)}

	for i := range 4 {
		server.noteUse(busy)

		idle = append(idle, dialAsWallet(t, address))
		await(t, ctx, events, PeerDisconnected, idle[i])
	}

	observer := newHost(t, "observer", nil)
	check(t, observer.Dial(ctx, address))
	awaitNode(t, ctx, server, observer.ID())

	if got := server.Nodes(); len(got) != 1 || got[0].ID != observer.ID() {
		t.Errorf("got the nodes %+v, want only the observer", got)
	}
}

func TestWalletsLeaveRoomForNodes(t *testing.T) {
	everywhere := func(i byte) [4]byte { return [4]byte{198, 18, i, 1} }
	oneSite := func(i byte) [4]byte { return [4]byte{198, 18, 0, i} }
	oneAddress := func(byte) [4]byte { return [4]byte{198, 18, 0, 1} }

	for name, c := range map[string]struct {
		address     func(byte) [4]byte
		nodes, want int
	}{
		"many sites":             {everywhere, 0, 96},
		"many sites, with nodes": {everywhere, 80, 60},
		"one site":               {oneSite, 0, 60},
		"one address":            {oneAddress, 0, 48},
		"one address with nodes": {oneAddress, 24, 30},
	} {
		const all = 200

		var strangers []inboundConn

		for i := range all {
			subnet := netip.PrefixFrom(netip.AddrFrom4(c.address(byte(i))), 32)
			strangers = append(strangers, inboundConn{subnet: subnet, wallet: i >= c.nodes, used: time.Unix(int64(i), 0)})
		}

		want := slices.Clone(strangers[c.nodes : all-c.want])
		slices.Reverse(want)

		if got := (Limits{}).withDefaults().surplusWallets(strangers); !slices.Equal(got, want) {
			t.Errorf("%s: got %d connections closed, want those of the %d longest idle wallets", name, len(got), len(want))
		}
	}
}
