package query

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// recordedIntents reads intents that have left the pool, for one request. It keeps the last bundle, because a payout's
// intents follow each other in one, and each read of a block hashes all of it.
type recordedIntents struct {
	outcome func(intent.ID) (records.IntentOutcome, bool, error)
	block   func(context.Context, ledger.CID) ([]byte, error)

	bundle ledger.CID
	parts  [][]byte
}

func (rd *Reader) recorded() *recordedIntents {
	return &recordedIntents{outcome: rd.Records.Outcome, block: rd.Blocks.Get}
}

// read returns the intent of an outcome, from the record itself or from a bundle that carried it.
func (r *recordedIntents) read(ctx context.Context, s *records.IntentOutcome) (*intent.Signed, error) {
	if s.Wire != nil {
		return intent.Decode(s.Wire)
	}

	if bundle := ledger.CID(s.Bundle); r.parts == nil || bundle != r.bundle {
		block, err := r.block(ctx, bundle)
		if err != nil {
			return nil, err
		}

		parts, err := intent.SplitList(block)
		if err != nil {
			return nil, err
		}

		r.bundle = bundle
		r.parts = parts
	}

	if int(s.Place) >= len(r.parts) {
		return nil, fmt.Errorf("its bundle has no place %d", s.Place)
	}

	return intent.Decode(r.parts[s.Place])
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
