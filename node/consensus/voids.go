package consensus

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/records"
)

// A confirmation is void if the vault leaves its generation, or settles its height without the intent.
// Voids are found from the slices on disk, so a node also finds those that happened while it was off.

// A confirmedSlice is a decided slice with the intents that it adds.
type confirmedSlice struct {
	inst    ledger.Instance
	intents []ledger.BatchIntent
}

// A settledTest reports whether an intent has settled, or may have.
type settledTest func(ledger.BatchIntent) (bool, error)

func noneSettled(ledger.BatchIntent) (bool, error) { return false, nil }

// settledAmong returns the test for a settled batch, whose ids are sorted.
func settledAmong(ids []intent.ID) settledTest {
	return func(b ledger.BatchIntent) (bool, error) {
		_, found := slices.BinarySearchFunc(ids, b.ID, compareIDs)
		return found, nil
	}
}

// settledByNonce returns the test for a height that the state is past, and whose batch is unknown. A
// used nonce does not show which intent used it, but an unused one shows that none did.
func settledByNonce(state *ledger.State, mayLackNonce func(*intent.Signed) bool) settledTest {
	return func(b ledger.BatchIntent) (bool, error) {
		nonces, err := state.NonceWindow(b.Signed.From, b.Signed.SigningKey())
		if err != nil {
			return false, fmt.Errorf("reading the nonces of %s: %w", b.Signed.From, err)
		}
		return nonces.Used(b.Signed.Nonce) || mayLackNonce(b.Signed), nil
	}
}

func compareIDs(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) }

// voidIntents returns the intents of a slice that have not settled, with the proofs of their confirmations.
func (s confirmedSlice) voidIntents(settled settledTest) ([]records.VoidIntent, error) {
	ids := make([]intent.ID, len(s.intents))
	signed := make(map[intent.ID]*intent.Signed, len(ids))
	for i, b := range s.intents {
		ids[i], signed[b.ID] = b.ID, b.Signed
	}
	slices.SortFunc(ids, compareIDs)
	tree := (&ledger.Outcome{Accepted: ids}).Tree()
	payees := batch.Payees(s.intents) // an ask is in the slice of its buy

	var out []records.VoidIntent
	for i, b := range s.intents {
		if kept, err := settled(b); err != nil {
			return nil, err
		} else if kept {
			continue
		}

		leaf, _ := slices.BinarySearchFunc(ids, b.ID, compareIDs)
		x := records.VoidIntent{
			ID: b.ID, Instance: s.inst, Proof: *tree.Proof(leaf), Wire: b.Signed.Encode(), Wallets: []intent.Key{b.Signed.From},
		}
		if payees[i] != (intent.Key{}) {
			x.Wallets = append(x.Wallets, payees[i])
		}
		if ask := b.Signed.Ask; ask != nil && signed[*ask] != nil {
			x.Ask = signed[*ask].Encode()
		}
		out = append(out, x)
	}
	return out, nil
}

// voidCause returns why the confirmations of one generation are void, given the vault's generation.
func voidCause(confirmed, vault uint32) records.VoidCause {
	if confirmed == vault {
		return records.Omitted
	}
	return records.NewGeneration
}

// recordVoids stores the voids among the slices on disk. now is the instance that the node enters or,
// if settled is not nil, the one that has settled with that batch. announce reports the voids.
func (e *Engine) recordVoids(now ledger.Instance, settled *batch.Proposal) error {
	if e.File.Params.Slice == 0 {
		return nil
	}
	stored, err := e.Records.LastSlices(e.slicesFrom, now.Height)
	if err != nil {
		return err
	}

	for _, last := range stored {
		var union *ledger.Union
		if w := e.window; w != nil && w.inst.Height == last.Height && w.inst.Generation == last.Generation {
			union = w.union
		}

		test := noneSettled
		switch {
		case last.Height < now.Height:
			test = settledByNonce(e.settled, e.mayLackNonce)
		case settled == nil && last.Generation >= now.Generation:
			continue // it is open
		case settled != nil && union != nil && union.Fits(settled.Header):
			continue // the usual end of a height, which needs no read
		case settled != nil:
			test = settledAmong(settled.IDs())
		}

		void, err := e.storeVoid(last, voidCause(last.Generation, now.Generation), test)
		if err != nil {
			return err
		}
		if void != nil {
			e.voided = append(e.voided,
				HeightEvent{Height: void.Height, Generation: void.Generation, Kind: Voided, Union: union, Void: void})
		}
	}
	return nil
}

// storeVoid stores the void of the slices up to last, and returns it. It is nil if all their intents have settled.
func (e *Engine) storeVoid(last ledger.Instance, cause records.VoidCause, test settledTest) (*records.Void, error) {
	var intents []records.VoidIntent
	for inst := last; inst.Slice > 0; inst.Slice-- {
		s, err := e.readSlice(inst)
		if err != nil {
			e.Logger.Error("a slice cannot be read, so its void confirmations are not reported",
				"height", inst.Height, "slice", inst.Slice, "err", err)
			continue
		}

		more, err := s.voidIntents(test)
		if err != nil {
			return nil, err
		}
		intents = append(intents, more...)
	}
	if len(intents) == 0 {
		return nil, nil
	}

	void := &records.Void{
		Height: last.Height, Generation: last.Generation, Cause: cause, At: e.Clock().UnixMilli(),
		Intents: len(intents), Slices: last.Slice,
	}
	return void, e.Records.PutVoid(void, intents)
}

// readSlice reads a stored slice with its bundles, which are pinned until its window is closed.
func (e *Engine) readSlice(inst ledger.Instance) (confirmedSlice, error) {
	c, err := e.Records.Slice(inst)
	if err != nil || c == nil {
		return confirmedSlice{}, err
	}
	s, err := ledger.ParseSlice(c.Body)
	if err != nil {
		return confirmedSlice{}, err
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(e.ctx), readTimeout) // a shutdown must not lose a void
	defer cancel()
	net := e.File.Intents()
	intents, err := s.Intents(func(bundle ledger.CID) ([]ledger.BundleIntent, error) {
		block, err := e.Blocks.Get(ctx, bundle)
		if err != nil {
			return nil, err
		}
		return ledger.ReadBundle(block, net)
	}, &e.File.Params)
	return confirmedSlice{s.Instance, intents}, err
}

// announceVoids reports the voids that were stored since the last call.
func (e *Engine) announceVoids() {
	for _, event := range e.voided {
		v := event.Void
		e.Metrics.Voided.Add(float64(v.Intents))
		e.Logger.Warn("confirmations are void",
			"height", v.Height, "generation", v.Generation, "cause", v.Cause, "intents", v.Intents)
		e.HeightEvents.Publish(event)
	}
	e.voided = nil
}
