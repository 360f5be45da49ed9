package cli

import (
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/config"
)

func TestLinksThroughThePeersNameOnlyTheHomesNode(t *testing.T) {
	node, err := client.New("http://peer.invalid")
	must(t, err)

	for remote, want := range map[string]string{
		"":                                "",
		"https://node.example/":           "https://node.example/wallet",
		"https://you:secret@node.example": "",
	} {
		home := &config.Loaded{Config: config.Config{RemoteNode: remote}}
		k := &intentSubmitter{node: node, config: home, flags: nodeAddress{Node: viaPeers}}

		if got := k.walletPage(t.Context()); got != want {
			t.Errorf("remote_node %q: got %q, want %q", remote, got, want)
		}
	}
}
