package admission_test

import (
	"errors"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// settlingOutcomes has the outcome of an intent from the second look on.
type settlingOutcomes struct{ looks int }

func (o *settlingOutcomes) HasOutcome(intent.ID) bool {
	o.looks++
	return o.looks > 1
}

func (o *settlingOutcomes) MayHaveOutcome(intent.ID, uint64) bool { return true }

func (o *settlingOutcomes) Outcome(intent.ID) (records.IntentOutcome, bool, error) {
	return records.IntentOutcome{State: outcome.Settled}, true, nil
}

// usedNonces is a gate whose state has the nonce of every intent.
type usedNonces struct{ stateGate }

func (usedNonces) Admit(*intent.Intent, int64, ledger.AskLookup) error {
	return &intent.Error{Code: intent.NonceUsed}
}

// TestAnIntentThatSettlesMeanwhileIsSettled: a wallet hands an intent in again at the moment in which it settles. The node found no outcome, and then
// that the nonce is used, by this very intent.
func TestAnIntentThatSettlesMeanwhileIsSettled(t *testing.T) {
	d := newFixture(t)
	d.Pool.SetGate(usedNonces{d.gate})
	d.Outcomes = &settlingOutcomes{}
	got, err := d.Submit(t.Context(), d.payments(1))
	if err != nil || got[0].Err != nil || got[0].State != outcome.Settled || got[0].ID == nil {
		t.Errorf("got %+v, %v; want it settled", got, err)
	}

	d.Outcomes = &settlingOutcomes{looks: -1}
	if got, err = d.Submit(t.Context(), d.payments(1)); err != nil || got[0].Err == nil || got[0].Err.Code != intent.NonceUsed {
		t.Errorf("another intent with a used nonce: got %+v, %v; want %s", got, err, intent.NonceUsed)
	}
}

// TestAnIntentWithAnOutcomeIsNotPooledAgain hands in intents that the state would admit: one was dropped, and one was settled by a height that the
// gate does not show yet.
func TestAnIntentWithAnOutcomeIsNotPooledAgain(t *testing.T) {
	for name, c := range map[string]struct {
		outcome records.IntentOutcome
		restart bool
	}{
		"settled":                  {outcome: records.IntentOutcome{State: outcome.Settled, Height: 2}},
		"dropped":                  {outcome: records.IntentOutcome{State: outcome.Dropped}},
		"dropped before a restart": {outcome: records.IntentOutcome{State: outcome.Dropped}, restart: true},
	} {
		d := newFixture(t)
		list, batch := d.payments(3), d.store.Batch()

		id, err := list[0].ID(d.Network)
		err = errors.Join(err, d.outcomes.SetOutcome(batch, id, c.outcome), batch.Commit(storage.Buffered))
		if err == nil && c.restart {
			d.outcomes.Store, err = records.Open(d.store)
		}
		if err != nil {
			t.Fatal(err)
		}

		d.gossip(list)
		got, err := d.Submit(t.Context(), list[:1])
		if err != nil || got[0].State != c.outcome.State || d.Pool.Known(id) {
			t.Errorf("%s: got %+v, %v, pooled %t; want %s and not pooled", name, got, err, d.Pool.Known(id), c.outcome.State)
		}
	}
}

// An intent is checked again if the state changes, or if it expires, before its bundle is stored.
func TestAPassEnds(t *testing.T) {
	for name, change := range map[string]func(d *fixture){
		"with its gate":   func(d *fixture) { d.Pool.SetGate(usedNonces{d.gate}) },
		"with its intent": func(d *fixture) { d.Clock = func() time.Time { return time.Unix(d.file.Time+3000, 0) } },
	} {
		d := newFixture(t)
		data := intent.EncodeList(d.payments(1))
		checked, err := d.CheckBundle(t.Context(), data)
		change(d)
		err = errors.Join(err, d.AddBundle(t.Context(), ledger.BlockCID(data), checked))
		if got := d.Pool.Stats().Intents; err != nil || got != 0 {
			t.Errorf("%s: got %d pooled, %v, want none", name, got, err)
		}
	}
}

// The answer "pending" promises that the intent survives a loss of power. The block of a gossiped bundle may not.
func TestAGossipedIntentIsDurableOnceItIsAcknowledged(t *testing.T) {
	d := newFixture(t)
	list := d.payments(6)
	d.gossip(list)
	before := d.store.Flushes()
	d.submit(list[:2])
	d.submit(list[:2])
	if got := d.store.Flushes() - before; got != 1 {
		t.Errorf("got %d flushes for two requests, want one for the first", got)
	}

	lost := func(ledger.CID) ([]byte, error) { return nil, storage.ErrNotFound }
	disk, err := mempool.OpenDisk(mempool.DiskConfig{Store: d.store, ReadBundle: lost, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	pool, err := mempool.New(d.Network, disk, d.gate)
	if err != nil {
		t.Fatal(err)
	}

	for i, s := range list {
		if _, got := pool.ByWire(s.Encode()); got != (i < 2) {
			t.Errorf("intent %d after the restart: got pooled %t, want %t", i, got, i < 2)
		}
	}
}

type unreadableState struct{ stateGate }

func (unreadableState) Admit(*intent.Intent, int64, ledger.AskLookup) error {
	return io.ErrUnexpectedEOF
}

func TestAFaultOfTheNodeIsNotARefusal(t *testing.T) {
	d := newFixture(t)
	d.Pool.SetGate(unreadableState{d.gate})
	if got, err := d.Submit(t.Context(), d.payments(1)); err == nil {
		t.Errorf("got %+v, want the error of the state", got)
	}
}

func TestAShareForTheVaultIsRefused(t *testing.T) {
	d := newFixture(t)
	vault := d.wallet(1) // It has an entry, since anyone can open one for the vault.
	d.OfVault = map[intent.Key]bool{vault: true}

	i := d.payments(1)[0].Intent
	i.Shares = []intent.Share{{To: vault, Amount: 1}}

	split, err := intent.Sign(d.keys[0], d.Network, i)
	if err != nil {
		t.Fatal(err)
	}

	got, err := d.Submit(t.Context(), []*intent.Signed{split})
	if err != nil || got[0].Err == nil || got[0].Err.Code != intent.SelfTrade || got[0].Err.Field != "shares" {
		t.Errorf("got %+v, %v, want %s about the shares", got, err, intent.SelfTrade)
	}
}

func TestAPaymentToTheVaultIsRefusedOnlyWhenItIsSubmitted(t *testing.T) {
	d := newFixture(t)
	list := d.payments(1)
	d.OfVault = map[intent.Key]bool{*list[0].To: true}

	got, err := d.Submit(t.Context(), list)
	if err != nil || got[0].Err == nil || got[0].Err.Code != intent.SelfTrade {
		t.Errorf("submitted: got %+v, %v, want %s", got, err, intent.SelfTrade)
	}

	d.gossip(list)

	// Once it is pooled it can settle, so its sender must not be told that it is refused.
	got, err = d.Submit(t.Context(), list)
	if err != nil || got[0].State != outcome.Pending {
		t.Errorf("after gossip: got %+v, %v, want it pending", got, err)
	}
}
