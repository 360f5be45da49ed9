//go:build linux

package cli

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestThePeersGuideNeedsNoHome(t *testing.T) {
	t.Parallel()

	_, port, _ := net.SplitHostPort(freeAddress(t))
	url := "http://127.0.63.1:" + port
	up := "paradox testnet up --public 127.0.63.1 --home demo --members 1 --pace quick --port " + port
	newReader(t, offline...).opens(up, "the network stays up")

	stranger := newFriend(t)
	must(t, os.WriteFile(filepath.Join(stranger.dir, "network.json"), getBody(t, url+"/network.json"), 0o600))
	stranger.reads("../docs/peers.md", 4)
	stranger.hasSaid("deposited 50 TUSD", "the committee accepted this intent", "-5 TUSD", "0.005 TUSD")

	if said := stranger.said.String(); strings.Contains(said, "explorer.solana.com") {
		t.Errorf("got\n%s\nwant no link to an explorer, which cannot reach this chain", said)
	}
}
