package query

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

type openGate struct{ admission.ClosedGate }

func (openGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }
func (openGate) Funded(intent.Key) bool                              { return true }

// The status still shows a height whose record is deleted. A payer that misses its payment then may pay again.
func TestAPayerSeesItsPaymentWhileAHeightIsUndone(t *testing.T) {
	must := func(errs ...error) {
		t.Helper()

		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}

	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(err)

	defer store.Close()

	recs, err := records.Open(store)
	must(err)
	disk, err := mempool.OpenDisk(mempool.DiskConfig{Store: store})
	must(err)

	file, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})
	net, payer := file.Intents(), consensustest.NewWallet(0)
	pool, err := mempool.New(net, disk, openGate{})
	must(err)

	pay := payer.Pay(t, net, intent.Key{1}, 10, 600)
	id, err := pay.ID(net)
	must(err)
	must(pool.Add(t.Context(), []mempool.Candidate{{ID: id, Signed: pay, Wire: pay.Encode()}}, pay.Created*1000)...)

	h := &history{
		rd:  New(Config{Node: &view.Node{Engine: consensus.NewLatestStatus(), Records: recs}, Pool: pool}),
		key: payer.Public, status: &consensus.Status{Provisional: true, RoundHeight: 1}, out: &wire.History{},
	}
	must(h.addUnsettled(t.Context()))

	if got := h.out.Unsettled; len(got) != 1 || *got[0].ID != id {
		t.Errorf("got %+v, want the payment %s", got, id)
	}
}
