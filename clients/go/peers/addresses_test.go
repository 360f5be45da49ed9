package peers

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	madns "github.com/multiformats/go-multiaddr-dns"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func telling(addresses ...string) []byte {
	text, _ := json.Marshal(map[string]any{"epochs": []any{}, "bootstrap": addresses})

	return text
}

// addressAt returns an address for tests that dial nothing.
func addressAt(ip string, port int, seed byte) string {
	return fmt.Sprintf("/ip4/%s/tcp/%d/p2p/%s", ip, port, peerOf(public(seed)))
}

func TestAWalletOutlivesItsBootstrapPeer(t *testing.T) {
	ctx := testContext(t)
	member := startNode(t, 2, answering(200, `{}`))
	other := startNode(t, stranger, answering(200, `{}`))
	first := startNode(t, 1, answering(200, string(telling(other.address, member.address))))
	cache := WithCache(filepath.Join(t.TempDir(), "peers.json"))

	for _, want := range []*testNode{first, member} {
		p, err := Connect(ctx, fileWith(t, first.address), cache)
		check(t, err)

		if got := p.nodes[0].info.ID; got != want.ID() || len(p.nodes) > 2 {
			t.Errorf("got %s first of %d nodes, want %s and no stranger", got, len(p.nodes), want.ID())
		}

		p.Close()
		first.Close()
	}
}

func TestALiarCannotDisplaceAMembersAddress(t *testing.T) {
	book := &addressBook{file: fileWith(t), path: filepath.Join(t.TempDir(), "peers.json")}
	own := addressAt("203.0.113.1", 1, 1)
	private := addressAt("10.0.0.1", 1, 1)
	book.learn(peerOf(public(1)), telling(private, own))

	for port := range 2 * maxAddresses {
		book.learn(peerOf(public(2)), telling(addressAt("203.0.113.2", port, 1)))
	}

	if got := book.learned; len(got) != maxAddresses || got[0] != own || slices.Contains(got, private) {
		t.Errorf("got %q, want %d public addresses, with %s first", got, maxAddresses, own)
	}

	moved := addressAt("203.0.113.3", 1, 1)
	book.learn(peerOf(public(1)), telling(moved))

	if got := book.learned[0]; got != moved {
		t.Errorf("after the member's own word: got %s first, want %s", got, moved)
	}
}

func TestAFormerMemberCannotBringItsCommitteeBack(t *testing.T) {
	var vector struct {
		Network *network.File
		Epochs  json.RawMessage
		Members []network.Member
	}

	text, err := os.ReadFile("../../../docs/spec/vectors/committees.json")
	check(t, err)
	check(t, json.Unmarshal(text, &vector))

	path := filepath.Join(t.TempDir(), "peers.json")
	start := func() *addressBook {
		book := &addressBook{file: vector.Network, path: path}
		_, _ = book.open(t.Context()) // The first start knows no peer.

		return book
	}

	at := func(m network.Member) string { return "/ip4/203.0.113.1/tcp/1/p2p/" + peerOf(m.Key).String() }
	want := []string{at(vector.Members[0])}
	current, err := json.Marshal(map[string]any{"epochs": vector.Epochs, "bootstrap": want})
	check(t, err)

	start().learn("", current)
	start().learn("", telling(at(vector.Network.Members[0])))

	if got := start().learned; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestADomainNamesPeersAndMembersComeFirst(t *testing.T) {
	records := map[string][]string{"_dnsaddr.seeds.invalid": {"dnsaddr=" + addressAt("203.0.113.1", 1, 1)}}
	resolver, err := madns.NewResolver(madns.WithDefaultResolver(&madns.MockResolver{TXT: records}))
	check(t, err)

	file := fileWith(t, addressAt("203.0.113.9", 1, stranger), "/dnsaddr/gone.invalid", "/dnsaddr/seeds.invalid")

	got, err := (&addressBook{file: file, resolver: resolver}).open(t.Context())
	if err != nil || len(got) != 2 || keyOf(got[0].ID) != public(1) {
		t.Errorf("got %v, %v, want the domain's member and then the stranger", got, err)
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add(telling(addressAt("203.0.113.1", 1, 1), addressAt("203.0.113.1", 1, stranger)))
	f.Add([]byte(`{"results":[{"state":"pending"}]}`))

	file := fileWith(f)
	list := []*intent.Signed{payment(f, 1)}
	path := filepath.Join(f.TempDir(), "peers.json")

	f.Fuzz(func(t *testing.T, answer []byte) {
		taken(list, answer)

		book := &addressBook{file: file, path: path}
		book.learn("", answer)

		for _, info := range group(book.learned) {
			if network.IndexOf(file.Members, keyOf(info.ID)) < 0 {
				t.Errorf("learned %s, want only members", info)
			}
		}
	})
}
