package cli

import (
	"net"
	"path/filepath"
	"slices"
	"testing"
)

func TestAFriendWithItsOwnPortJoinsAndLeavesAHostOfOne(t *testing.T) {
	t.Parallel()

	_, port, _ := net.SplitHostPort(freeAddress(t))
	host := newReader(t)
	launcher := host.opens("paradox testnet up --public 127.0.61.1 --home demo --members 1 --pace quick --port "+port,
		"the network stays up")

	home := "PARADOX_HOME=" + filepath.Join(t.TempDir(), "home")
	friend := newReader(t, slices.Concat(offline, []string{home, "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0"})...)
	address := freeAddress(t)
	node := friend.opens(joinLines.FindStringSubmatch(launcher.said.String())[1]+" --api-listen "+address, "ready")

	friend.types("until paradox status; do sleep 1; done")
	host.types("paradox testnet admit --home demo " + friend.asks("testnet"))
	node.stop()

	const health = "paradox health --home demo/nodes/member1"

	host.types("until " + health + " | grep 'no peers'; do sleep 1; done\n" + health)
	host.hasSaid("a quorum by itself")
}
