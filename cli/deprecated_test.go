package cli

import (
	"errors"
	"os"
	"slices"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/network"
)

// These declarations compile only while the names of f02a454 have the types and fields that they had.
var (
	_ = client.IntentStatus{Pending: &client.Why{Code: "", Detail: ""}, Settled: &client.Transactions{Slot: 1}}
	_ = client.Wallet{Entries: []client.Entry{{Balance: 1}}}
	_ = client.Change{Action: "admit"}
	_ = draft.Frame{}
	_ = ledger.BatchRoot{Previous: ledger.BatchCID(""), Bundles: []ledger.Taken{}}
	_ = ledger.Pending{Place: 1}
	_ = ledger.ChunkEntry{Number: 1}
	_ = []netting.NonceMark{netting.Mark{}}

	_ func(*client.Client, time.Duration) *client.Client                  = (*client.Client).Within
	_ func(*ledger.Opening) (bool, error)                                 = (*ledger.Opening).OpenRequests
	_ func(*ledger.Result, *ledger.Header) error                          = (*ledger.Result).Agrees
	_ func(*ledger.Result) ([]ledger.Passage, error)                      = (*ledger.Result).Passages
	_ func(*ledger.Result, *ledger.Input, ledger.Proposal) *ledger.Header = (*ledger.Result).Header
	_ func(*ledger.View, intent.Key) ([]ledger.Entry, error)              = (*ledger.View).Entries
	_ func(*ledger.State, intent.Key, func(ledger.Entry) bool) error      = (*ledger.State).EntriesOf
	_ func(*netting.Case, *netting.Outcome, string) []netting.Line        = netting.Statement
	_ func(*netting.Why, netting.Reason) string                           = (*netting.Why).Text
)

func TestTheNamesOfTheFirstReleaseKeepTheirMeaning(t *testing.T) {
	text, err := os.ReadFile("../network/testdata/version1-signed.json")
	if err != nil {
		t.Fatal(err)
	}
	f, err := network.ParseAny(text)
	if err != nil {
		t.Fatal(err)
	}

	var taken ledger.Taken
	taken.Take(9)
	cid := ledger.BlockCID(text)
	parsed, _ := ledger.ParseBatchCID(cid.String())
	session := ledger.Session{Actions: []intent.Action{"pay"}}
	three := []network.Member{{Weight: 1}, {Weight: 1}, {Weight: 1}}
	negative := netting.Units(2).AddUnits(3).SubUnits(7)
	key := netting.Key{1}

	pay := netting.Move{ID: "1", Kind: netting.Pay, From: "a", To: "b", Asset: "x", Amount: 5, Nonce: 1}
	short := &netting.Case{Moves: []netting.Move{pay}}
	covered := &netting.Case{Moves: short.Moves, Balances: []netting.Balance{{Wallet: "a", Asset: "x", Amount: 5}}}
	_, errShort := netting.Verify(short)
	_, errCovered := netting.Verify(covered)

	for name, holds := range map[string]bool{
		"Whole":          (&client.Peer{ID: "id", Address: "/a"}).Whole() == "/a/p2p/id",
		"ItemOf":         draft.ItemOf(intent.Key{1}, "x") == intent.Key{1}.String()+"/x",
		"Take":           slices.Equal(taken.Indexes(), []int{9}),
		"ParseBatchCID":  parsed == cid,
		"May":            session.May("pay") && !session.May("buy"),
		"Find":           network.Find(f.Members, f.Members[1].Key) == 1 && network.Find(three, intent.Key{1}) == -1,
		"Quorum":         network.Quorum(3, three) && !network.Quorum(2, three),
		"Third":          network.Third(2, three) && !network.Third(1, three),
		"Judge":          f.Judge(&f.Signatures[0]) == nil && f.Judge(&network.Signature{}) != nil,
		"Units":          negative.String() == "-2",
		"Int128FromLE16": netting.Int128FromLE16(negative.LE16()) == negative,
		"View":           netting.View(&key) == string(key[:]),
		"Taken":          netting.Taken == 0 && len(covered.Taken(netting.Netted{}.Select(covered))) == 1,
		"Readmission":    len(netting.Readmission{}.Select(covered).Accepted) == 1,
		"Verify":         errors.Is(errShort, netting.ErrNotNetted) && errCovered == nil,
	} {
		if !holds {
			t.Errorf("%s: got another result, want that of f02a454", name)
		}
	}
}
