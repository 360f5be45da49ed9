package consensus

import (
	"fmt"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// Neither what a proposal of the round takes nor what is settled is called dropped.
func TestWhatMaySettleIsNotDropped(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	m.settled(m.take(m.pay(a, b, 10)))
	again := m.pay(a, b, 20)
	id, err := again.ID(m.net)
	m.must(err)
	add := func() {
		m.Pool.Add(t.Context(), []mempool.Candidate{{ID: id, Signed: again, Wire: again.Encode()}}, time.Now().UnixMilli())
	}

	m.do(func() {
		add()
		p := &height.Proposal{Result: &ledger.Result{Outcome: ledger.Outcome{Accepted: []intent.ID{id}}}}
		m.must(m.upkeep.drop(map[intent.ID]intent.Code{id: intent.Expired}, []*height.Proposal{p}))
		if !m.Pool.Known(id) || m.Records.HasOutcome(id) {
			t.Error("what a proposal takes was dropped")
		}
	})

	tx := m.Store.Batch()
	m.must(m.Records.SetOutcome(tx, id, records.IntentOutcome{State: outcome.Settled, Height: 2}))
	m.must(tx.Commit(storage.Buffered))
	m.do(func() {
		m.must(m.upkeep.drop(map[intent.ID]intent.Code{id: intent.NonceUsed}, nil))
		if s, _, _ := m.Records.Outcome(id); s.State != outcome.Settled {
			t.Errorf("got the state %s; want %s", s.State, outcome.Settled)
		}
		if m.Pool.Known(id) {
			t.Error("what was settled stays pooled")
		}
	})
}

// A bundle can come between the write of the height that took its intents and their removal from the pool.
func TestAnIntentThatIsPooledDuringItsMergeLeavesNoRecord(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	late := m.pay(a, b, 20)
	id, err := late.ID(m.net)
	m.must(err)

	m.do(func() {
		m.Pool.Add(t.Context(), []mempool.Candidate{{ID: id, Signed: late, Wire: late.Encode()}}, time.Now().UnixMilli())
		m.upkeep.forget([]intent.ID{id})
	})
	disk, err := mempool.OpenDisk(m.PoolDisk.DiskConfig)
	m.must(err)
	m.must(disk.Load(func(r mempool.Record) error { return fmt.Errorf("got the record of %s, want none", r.ID) }))
}

// What was fetched for proposals of heights that are over is deleted, but for what is pinned.
func TestWhatProposalsLeaveIsDeleted(t *testing.T) {
	m := newMember(t, 1)
	m.wallets()
	var list []ledger.CID
	for i := range byte(3) {
		cid, err := m.blocks.Put(t.Context(), "test", []byte{i})
		m.must(err)
		list = append(list, cid)
	}
	m.must(m.blocks.Unpin("test", list[1:]...))

	m.do(func() {
		m.pins.unused = list
		m.pins.deleteUnused(t.Context())
	})
	for i, cid := range list {
		if _, err := m.blocks.Get(t.Context(), cid); (err == nil) != (i == 0) {
			t.Errorf("block %d: got %v; want only the pinned one to stay", i, err)
		}
	}
}
