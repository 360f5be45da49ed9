package query

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// keptBundles bounds the memory of a request to 4.5 MiB. A key's full window of payments fits into five bundles.
const keptBundles = 16

// recordedIntents reads intents that have left the pool, for one request. It keeps their bundles, because a payout's
// intents alternate among a few, and each read of a block hashes all of it.
type recordedIntents struct {
	outcome func(intent.ID) (records.IntentOutcome, bool, error)
	block   func(context.Context, ledger.CID) ([]byte, error)

	bundles map[ledger.CID][][]byte
}

func (rd *Reader) recorded() *recordedIntents {
	return &recordedIntents{outcome: rd.Records.Outcome, block: rd.Blocks.Get}
}

// read returns the intent of an outcome, from the record itself or from a bundle that carried it.
func (r *recordedIntents) read(ctx context.Context, s *records.IntentOutcome) (*intent.Signed, error) {
	if s.Wire != nil {
		return intent.Decode(s.Wire)
	}

	parts, err := r.partsOf(ctx, ledger.CID(s.Bundle))
	if err != nil {
		return nil, err
	}

	if int(s.Place) >= len(parts) {
		return nil, fmt.Errorf("its bundle has no place %d", s.Place)
	}

	return intent.Decode(parts[s.Place])
}

// partsOf returns the encoded intents of a bundle.
func (r *recordedIntents) partsOf(ctx context.Context, bundle ledger.CID) ([][]byte, error) {
	if parts := r.bundles[bundle]; parts != nil {
		return parts, nil
	}

	block, err := r.block(ctx, bundle)
	if err != nil {
		return nil, err
	}

	if r.bundles == nil || len(r.bundles) == keptBundles {
		r.bundles = map[ledger.CID][][]byte{}
	}

	r.bundles[bundle], err = intent.SplitList(block)

	return r.bundles[bundle], err
}

// find returns an intent by its id. It returns nil if the node started from a snapshot, or has deleted the block.
func (r *recordedIntents) find(ctx context.Context, id intent.ID) *intent.Signed {
	s, ok, err := r.outcome(id)
	if err != nil || !ok {
		return nil
	}

	signed, err := r.read(ctx, &s)
	if err != nil {
		return nil
	}

	return signed
}
