//go:build linux

package cli

import (
	"net"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/node/setup"
)

func TestAFriendWithItsOwnPortJoinsAndLeavesAHostOfOne(t *testing.T) {
	t.Parallel()

	_, port, _ := net.SplitHostPort(freeAddress(t))
	host := newReader(t)
	launcher := host.opens("paradox testnet up --public 127.0.61.1 --home demo --members 1 --pace quick --port "+port,
		"the network stays up")

	home := t.TempDir()
	must(t, setup.Remember(home, map[string][]string{"api.listen": {freeAddress(t)}})) // The flag overrides it.

	own := []string{"PARADOX_HOME=" + home, "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0"}
	friend := newReader(t, slices.Concat(offline, own)...)
	address := freeAddress(t)
	node := friend.opens(joinLines.FindStringSubmatch(launcher.said.String())[1]+" --api-listen "+address, "the HTTP API")

	friend.types("until paradox status; do sleep 1; done")
	host.types("paradox testnet admit --home demo " + friend.asks("testnet"))
	node.stop()

	const health = "paradox health --home demo/nodes/member1"

	host.types("until " + health + " | grep 'no peers'; do sleep 1; done\n" + health)
	host.hasSaid("a quorum by itself")
}
