package query

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// A node lacks the heights that it has pruned, those that a newer state skipped, and damaged ones. Every
// answer that depends on them names them, and the archives that have them.

// incomplete describes a list that lacks the heights of some gaps.
func (rd *Reader) incomplete(gaps records.Gaps) wire.Incomplete {
	if len(gaps) == 0 {
		return wire.Incomplete{}
	}
	return wire.NewIncomplete(view.Gaps(gaps), rd.Archives.URLsFor(gaps[len(gaps)-1].Last))
}

// pruned returns an wire.PrunedError for a settled height that this node does not hold.
func (rd *Reader) pruned(height uint64) error {
	gaps, err := rd.Records.Gaps()
	if err != nil || gaps.Holds(height) {
		return err
	}
	return &wire.PrunedError{
		Height: height, First: gaps[len(gaps)-1].Last + 1, Missing: view.Gaps(gaps), Archives: rd.Archives.URLsFor(height),
	}
}

// explainLostBlock names a settled height as missing if an error says that a block of its batch is absent. That is no
// gap of the records, because the block comes back if a peer has it.
func (rd *Reader) explainLostBlock(height uint64, err error) error {
	if !errors.Is(err, storage.ErrNotFound) || height == 0 || height > rd.Engine.Status().Height {
		return err
	}
	gaps, unread := rd.Records.Gaps()
	if unread != nil || !gaps.Holds(height) {
		return cmp.Or(unread, err)
	}

	lost := records.Gaps{{First: height, Last: height}}
	in := rd.incomplete(slices.Concat(gaps.Within(1, height), lost, gaps.Within(height, math.MaxUint64)))
	return &wire.PrunedError{Height: height, First: in.First, Missing: in.Missing, Archives: in.Archives}
}

// notKept returns the error for an intent or a batch without a record. Anyone can ask for one, so
// it reads three keys and asks no peer.
func (rd *Reader) notKept() error {
	gaps, err := rd.Records.Gaps()
	switch {
	case err != nil:
		return err
	case len(gaps) == 0:
		return wire.ErrNotFound
	}
	in := rd.incomplete(gaps)
	return &wire.NotKeptError{First: in.First, Missing: in.Missing, Archives: in.Archives}
}

func isPruned(err error) bool {
	_, ok := errors.AsType[*wire.PrunedError](err)
	return ok
}

func isGap(err error) bool {
	_, ok := errors.AsType[*records.GapError](err)
	return ok
}

// during returns the gaps that may have a height whose time is at least since and before until, in
// unix seconds; 0 is no bound. The times of headers never decrease.
func (rd *Reader) during(gaps records.Gaps, since, until int64) (records.Gaps, error) {
	var out records.Gaps
	for _, g := range gaps {
		last, err := rd.Records.HeaderFrom(g.Last)
		if err != nil {
			return nil, err
		}
		if last != nil && last.Time < since {
			continue
		}

		if until != 0 && g.First > 1 {
			before, err := rd.Records.HeaderFrom(g.First - 1)
			if err != nil {
				return nil, err
			}
			if before != nil && before.Height < g.First && before.Time >= until {
				continue
			}
		}
		out = append(out, g)
	}
	return out, nil
}

// explainPruned replaces the refusal of each intent that a missing height may have settled. Such a
// refusal is the effect of the intent itself, and the usual remedy of signing it again pays twice.
func (rd *Reader) explainPruned(list []*intent.Signed, verdicts []outcome.Verdict) error {
	gaps := sync.OnceValues(rd.Records.Gaps)
	for n, v := range verdicts {
		if v.Err == nil || v.ID == nil {
			continue
		}
		missing, err := gaps()
		if err == nil && len(missing) > 0 {
			missing, err = rd.maySettle(missing, &list[n].Intent, v.Err.Code)
		}
		if err != nil {
			return fmt.Errorf("looking for %s among the heights that are not kept: %w", v.ID, err)
		}

		if in := rd.incomplete(missing); len(missing) > 0 {
			verdicts[n].Err = &intent.Error{Code: intent.Pruned, Detail: wire.MaybeSettled(in.Missing, in.Archives)}
		}
	}
	return nil
}

// maySettle returns the gaps in which a refused intent may have been settled.
func (rd *Reader) maySettle(gaps records.Gaps, i *intent.Intent, refusal intent.Code) (records.Gaps, error) {
	switch refusal {
	case intent.BadEncoding, intent.TooLarge, intent.WrongNetwork, intent.UnknownMint, intent.TooLongLived,
		intent.BadAmount, intent.BadFee, intent.FeeRaised, intent.BadSignature, intent.SelfTrade:
		return nil, nil // no height can have taken it
	}
	if i.Kind == intent.Cancel {
		return nil, nil // a second one does no harm
	}

	v, _, err := rd.State()
	if err != nil {
		return nil, err
	}
	w, err := v.NonceWindow(i.From, i.SigningKey())
	if err != nil {
		return nil, err
	}

	// The nonces of a session key are forgotten once all its intents have expired.
	forgotten := i.Signer != nil && i.Expires <= rd.Clock().Unix()
	if refusal != intent.NonceUsed && !w.Used(i.Nonce) && !forgotten {
		return nil, nil
	}
	return rd.during(gaps, i.Created, i.Expires)
}
