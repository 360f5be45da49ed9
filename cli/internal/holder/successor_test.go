package holder_test

import (
	"crypto/ed25519"
	"encoding/hex"
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/succession"
)

func TestOnlyTheVaultsMembersAnnounceASuccessor(t *testing.T) {
	s := newSiege(t)
	next := succession.Successor{Hash: intent.Hash{1}, Name: "second", URL: "https://example.org/network.json"}
	announced := func(signer byte, of intent.Hash) (*succession.Successor, error) {
		statement := succession.Sign(ed25519.PrivateKey(key(signer)), of, succession.Statement{Successor: next})
		return s.Announced(t.Context(), []string{hex.EncodeToString(statement.Encode())})
	}
	if got, err := announced('q', s.Network.Hash()); err != nil || *got != next {
		t.Errorf("by the member: got %+v, %v, want %+v", got, err, next)
	}

	_, err := announced('q', next.Hash)
	wantError(t, err, usererr.Check, "has not signed it for this network")
	_, err = s.Announced(t.Context(), []string{"00"})
	wantError(t, err, usererr.Check, succession.ErrMalformed.Error())

	// The file's members may have been replaced since.
	s.Network.Members = []network.Member{{Key: intent.Key(key('x').PublicKey()), Weight: 1}}
	_, err = announced('x', s.Network.Hash())
	wantError(t, err, holder.ErrNotAnnounced, "by a quorum")
}

func TestWhereMoneyCannotMoveTo(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	must(t, s.CheckSuccessor(t.Context(), s.Client, next))

	for _, c := range []struct {
		change func(*network.File)
		kind   error
		text   string
	}{
		{func(f *network.File) { *f = *s.Network }, usererr.Input, "this is the file of first itself"},
		{func(f *network.File) { f.Cluster[0]++ }, usererr.Input, "another cluster"},
		{func(f *network.File) { f.CodeHash[0]++ }, inspect.ErrProgram, "the network file pins"},
		{func(f *network.File) { f.Name = "third" }, usererr.Input, "third has no vault yet"},
	} {
		f := *next.Network
		c.change(&f)

		to := &holder.Holder{Network: &f, Vault: wallet.New(wallet.Config{RPC: s, Addresses: chain.Addresses(&f)})}
		wantError(t, s.CheckSuccessor(t.Context(), s.Client, to), c.kind, c.text)
	}
}

// halfSilent is a pool whose second endpoint does not answer.
type halfSilent struct{ *rpc.Client }

func (p halfSilent) Witnesses() []endpoints.Endpoint {
	return []endpoints.Endpoint{{Client: p.Client, Name: "first"}, {Client: rpc.New(""), Name: "silent"}}
}

func TestOneEndpointOfTwoNamesNoMembersByItself(t *testing.T) {
	s := newSiege(t)
	s.Vault = wallet.New(wallet.Config{RPC: halfSilent{s.Client.(*rpc.Client)}, Addresses: s.at})
	next := succession.Successor{Hash: intent.Hash{1}, Name: "second", URL: "https://example.org/network.json"}
	announced := func(proven ...network.Member) error {
		statement := succession.Sign(ed25519.PrivateKey(key('q')), s.Network.Hash(), succession.Statement{Successor: next})
		_, err := s.Announced(t.Context(), []string{hex.EncodeToString(statement.Encode())}, proven...)
		return err
	}
	must(t, announced())

	shown := s.Network.Members
	s.Network.Members = []network.Member{{Key: intent.Key(key('x').PublicKey()), Weight: 1}}
	must(t, announced(shown...))

	if err := announced(); err == nil {
		t.Error("got a successor of members that one endpoint alone shows, want an error")
	}
}
