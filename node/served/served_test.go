package served

import (
	"fmt"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

func TestOnlyAddressesOfUseToTheReaderAreAdded(t *testing.T) {
	const (
		loopback = "/ip4/127.0.0.1/tcp/1"
		private  = "/ip4/192.168.1.2/tcp/1"
		local    = "/dns4/nas.local/tcp/1"
		public   = "/dns4/node.example.org/tcp/1"
	)

	own := []string{loopback, private, local, public, public + "/p2p-circuit", "/dns4/b\u00fccher.example.org/tcp/1"}
	own = append(own, "/ip4/192.0.0.2/tcp/1")

	for name, c := range map[string]struct{ listed, added []string }{
		"the internet":        {[]string{"/dns4/example.org/tcp/2"}, []string{public}},
		"a domain":            {[]string{"/dnsaddr/example.org"}, []string{public}},
		"a founder's own LAN": {[]string{"/ip4/10.0.0.1/tcp/2", "/dns4/example.org/tcp/2"}, []string{public}},
		"one site":            {[]string{"/ip4/10.0.0.1/tcp/2"}, []string{private, local, public}},
		"one machine":         {[]string{"/ip4/127.0.0.1/tcp/2"}, []string{loopback, public}},
		"a founder's node":    {[]string{public}, nil},
	} {
		got := File(network.File{Bootstrap: c.listed}, own).Bootstrap
		if want := slices.Concat(c.listed, c.added); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestAFullListBeginsWithTheNode(t *testing.T) {
	var f network.File
	for i := range maxListed {
		f.Bootstrap = append(f.Bootstrap, fmt.Sprintf("/dnsaddr/%d.example.org", i))
	}

	own := []string{"/dns4/node.example.org/tcp/1"}
	want := slices.Concat(own, f.Bootstrap[:maxListed-1])

	if got := File(f, own).Bootstrap; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
