package networks_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

// fileOf returns a network on a cluster.
func fileOf(t *testing.T, name string, cluster byte) *network.File {
	t.Helper()

	text, err := os.ReadFile("../../../docs/spec/vectors/network.json")
	must(t, err)

	var vectors struct{ File json.RawMessage }

	must(t, json.Unmarshal(text, &vectors))

	f, err := network.Parse(vectors.File)
	must(t, err)

	f.Name = name
	f.Cluster = intent.Hash{cluster}
	f.Signatures = nil

	return f
}

func TestOnlyNetworksOfOtherClustersAreLeftOut(t *testing.T) {
	home := t.TempDir()
	first := fileOf(t, "first", 1)
	second := fileOf(t, "second", 1)
	third := fileOf(t, "third", 1)
	beside := fileOf(t, "beside", 1)
	reset := fileOf(t, "reset", 2)
	unknown := fileOf(t, "unknown", 2)

	for _, f := range []*network.File{first, third, beside, reset, unknown} {
		must(t, os.MkdirAll(networks.OutboxDir(home, f.Hash(), intent.Key{1}), 0o700))
	}

	must(t, networks.RecordMove(home, intent.Key{1}, second, third))
	must(t, networks.RecordMove(home, intent.Key{2}, first, second))
	must(t, networks.Keep(home, reset))
	must(t, os.WriteFile(filepath.Join(home, "network.json"), beside.JSON(), 0o600))

	unnamed := "the network " + unknown.Hash().String() + " false"

	for f, want := range map[*network.File][]string{
		third: {"beside false", "first true", "second true", unnamed},
		first: {"beside false", "second true", unnamed, "third true"},
		reset: {unnamed},
	} {
		others, err := networks.Others(home, f)
		must(t, err)

		var got []string
		for _, n := range others {
			got = append(got, fmt.Sprint(n, " ", n.IsLinked))
		}

		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("beside %s: got %q, want %q", f.Name, got, want)
		}
	}
}

func TestTheDestinationOfAWallet(t *testing.T) {
	move := func(from, to byte) networks.Move { return networks.Move{From: intent.Hash{from}, To: intent.Hash{to}} }

	for name, c := range map[string]struct {
		moves networks.Moves
		want  byte
	}{
		"no move":        {nil, 1},
		"a chain":        {networks.Moves{move(1, 2), move(2, 3)}, 3},
		"a return":       {networks.Moves{move(1, 2), move(2, 1)}, 1},
		"a second leave": {networks.Moves{move(1, 2), move(1, 3)}, 3},
		"another wallet": {networks.Moves{{Wallet: intent.Key{9}, From: intent.Hash{1}, To: intent.Hash{2}}}, 1},
	} {
		if got := c.moves.Destination(intent.Key{}, intent.Hash{1}); got[0] != c.want {
			t.Errorf("%s: got the network %d, want %d", name, got[0], c.want)
		}
	}
}

func TestOnlyASettledEqualPaymentOfALinkedNetworkPays(t *testing.T) {
	old := intent.Intent{
		Network: intent.Hash{1}, Kind: intent.Pay, To: &intent.Key{2}, Mint: &intent.Key{3}, Amount: 100, Fee: 1, Nonce: 7,
	}

	for name, c := range map[string]struct {
		change func(*networks.Record, *intent.Intent)
		want   bool
	}{
		"another fee":    {func(_ *networks.Record, i *intent.Intent) { i.Fee = 2 }, true},
		"a session key":  {func(_ *networks.Record, i *intent.Intent) { i.Signer = &intent.Key{4} }, true},
		"another amount": {func(_ *networks.Record, i *intent.Intent) { i.Amount++ }, false},
		"another mint":   {func(_ *networks.Record, i *intent.Intent) { i.Mint = &intent.Key{4} }, false},
		"open":           {func(r *networks.Record, _ *intent.Intent) { r.IsSettled = false }, false},
		"no link":        {func(r *networks.Record, _ *intent.Intent) { r.Network.IsLinked = false }, false},
	} {
		r := &networks.Record{Network: networks.Network{IsLinked: true}, Signed: &intent.Signed{Intent: old}, IsSettled: true}
		i := old
		i.Network = intent.Hash{2}
		i.Nonce = 1
		c.change(r, &i)

		if got := r.Pays(&i); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func FuzzReadMoves(f *testing.F) {
	f.Add([]byte(`[{"wallet":"11111111111111111111111111111111"}]`))
	f.Add([]byte(`[`))

	f.Fuzz(func(t *testing.T, text []byte) {
		home := t.TempDir()
		own := fileOf(t, "own", 1)
		must(t, networks.Keep(home, own))
		must(t, os.WriteFile(filepath.Join(home, "networks", "moves.json"), text, 0o600))

		_, unread := networks.ReadMoves(home)
		if _, err := networks.Others(home, own); (err == nil) != (unread == nil) {
			t.Errorf("got the error %v, want one only if the moves have one (%v)", err, unread)
		}
	})
}
