//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	vaultwallet "github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/wire"
)

// amendedFile is where the test keeps the file that a node serves after the adoption.
const amendedFile = "amended.json"

// The folder 0.2.0 has a network of version 2 that commit 5306189 has founded.
func TestTheOldestNetworkAdoptsTheLatestVersionAndAMint(t *testing.T) {
	t.Parallel()

	current := checkout(t)
	f := thaw(t, filepath.Join("testdata", "0.2.0"))
	f.paradox(t, current, "move in member2.move --home "+movedMember+passphrase)

	net := startNetwork(t, current, f.dir, "--intents 0")
	earlier := f.settledIntents(t, net)
	mint := f.newMint(t, current)

	f.adopt(t, net, network.Amendment{Version: network.Version, Mint: mint})

	// The stored receipt and batch verify with either file.
	for _, e := range f.Offline {
		if strings.HasPrefix(e.Line, "receipt verify") {
			withAmended := exchange{Line: strings.Replace(e.Line, "net/network.json", amendedFile, 1), Answer: e.Answer}
			f.compare(t, current, []exchange{e, withAmended})
		}
	}

	amended := wallet + " --network " + amendedFile
	for _, id := range earlier {
		f.paradox(t, current, "receipt verify "+id+amended)
	}

	f.paradox(t, current, "wallet deposit 50 EURC --yes"+amended)
	f.paradox(t, current, "wallet deposit 1 EURC --yes --key payee.json"+amended)

	payee := f.address(t, current, "payee")
	last := f.field(t, current, "intent pay 5 EURC "+payee+" --yes --wait settled"+amended, "id")
	f.paradox(t, current, "receipt verify "+last+amended)

	// The audit has only the founders' file.
	rounds := get[wire.Rounds](t, net, "/api/rounds")
	f.paradox(t, current, "batch verify "+rounds.Rounds[0].Header.Batch+wallet)
	net.stop(t)
}

// get decodes the answer of a route.
func get[T any](t *testing.T, net *process, route string) (answer T) {
	t.Helper()
	must(t, json.Unmarshal([]byte(fetch(t.Context(), net.api+route)), &answer))

	return answer
}

// settledIntents returns the ids of all intents that the network has settled.
func (f *fixture) settledIntents(t *testing.T, net *process) (ids []string) {
	for height := range get[wire.Status](t, net, "/api/status").Chain.Height {
		round := get[wire.Round](t, net, fmt.Sprint("/api/rounds/", height+1))
		for _, i := range get[wire.Batch](t, net, "/api/batches/"+round.Header.Batch+"?limit=200").Intents {
			ids = append(ids, i.ID.String())
		}
	}

	if len(ids) == 0 {
		t.Fatal("got no settled intent, want those of the release")
	}

	return ids
}

// newMint creates a mint with its purse, and gives some of it to the fixture's wallet and to its payee.
func (f *fixture) newMint(t *testing.T, tr tree) *intent.Mint {
	file := f.network(t)

	payer, err := keys.LoadSolana(f.path("net/wallets/payer.json"), nil)
	must(t, err)

	key, err := solana.NewRandomPrivateKey()
	must(t, err)

	endpoint := rpc.New(file.RPC[0])
	defer endpoint.Close()

	mint := &intent.Mint{Mint: intent.Key(key.PublicKey()), Symbol: "EURC", Decimals: 2}
	bank := vaultwallet.New(vaultwallet.Config{
		RPC: endpoint, Addresses: chain.Addresses(file), Commitment: rpc.CommitmentFinalized,
	})

	must(t, bank.CreateMintBy(t.Context(), solana.PrivateKey(payer), key, mint.Decimals))
	must(t, bank.AddPurseBy(t.Context(), solana.PrivateKey(payer), mint.Mint))

	for _, name := range []string{"net/you/wallet", "payee"} {
		owner := solana.MustPublicKeyFromBase58(f.address(t, tr, name))
		must(t, bank.Airdrop(t.Context(), solana.LAMPORTS_PER_SOL, owner))
		must(t, bank.Mint(t.Context(), solana.PrivateKey(payer), mint.Mint, []vaultwallet.Grant{{Owner: owner, Amount: 1e4}}))
	}

	return mint
}

// adopt submits the approvals of both members, waits for the adoption, and saves the amended file.
func (f *fixture) adopt(t *testing.T, net *process, a network.Amendment) {
	founders := f.network(t)
	epoch := get[wire.Network](t, net, "/api/network").Epoch

	node, err := client.New(net.api)
	must(t, err)

	defer node.Close()

	for _, home := range []string{member, movedMember} {
		key, err := keys.LoadSolana(f.path(home+"/keys/member.json"), nil)
		must(t, err)

		now := time.Now().Unix()
		approval := membership.Sign(key, founders.Hash(), membership.Approval{
			Epoch: epoch, Change: membership.Change{Amend: &a}, Made: now, Expires: now + 3600,
		})

		// The adoption can cut off the answer to the last approval.
		if _, err := node.Approve(t.Context(), approval.Encode()); home == member {
			must(t, err)
		}
	}

	text := net.await(t, "/network.json", `"amendments"`)
	f.write(t, amendedFile, text)

	amended, err := network.Parse([]byte(text))
	must(t, err)

	if amended.Hash() != founders.Hash() || amended.Version != network.Version || founders.Version == network.Version {
		t.Fatalf("got version %d with hash %s, want version %d with hash %s",
			amended.Version, amended.Hash(), network.Version, founders.Hash())
	}
}
