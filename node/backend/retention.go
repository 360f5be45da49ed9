package backend

import (
	"errors"
	"fmt"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/records"
)

// A node lacks the heights that it has pruned, and those that a newer state skipped. Every answer
// that depends on them names them, and the archives that have them.

func gapsView(gaps records.Gaps) []api.Gap {
	var out []api.Gap
	for _, g := range gaps {
		out = append(out, api.Gap(g))
	}
	return out
}

// incomplete describes a list that lacks the heights of some gaps.
func (be *Backend) incomplete(gaps records.Gaps) api.Incomplete {
	if len(gaps) == 0 {
		return api.Incomplete{}
	}
	return api.NewIncomplete(gapsView(gaps), be.Archives.URLsFor(gaps[len(gaps)-1].Last))
}

// pruned returns an api.PrunedError for a settled height that this node does not hold.
func (be *Backend) pruned(height uint64) error {
	gaps, err := be.Records.Gaps()
	if err != nil || gaps.Holds(height) {
		return err
	}
	return &api.PrunedError{
		Height: height, First: gaps[len(gaps)-1].Last + 1, Missing: gapsView(gaps), Archives: be.Archives.URLsFor(height),
	}
}

// notKept returns the error for an intent or a batch without a record. Anyone can ask for one, so
// it reads three keys and asks no peer.
func (be *Backend) notKept() error {
	gaps, err := be.Records.Gaps()
	switch {
	case err != nil:
		return err
	case len(gaps) == 0:
		return api.ErrNotFound
	}
	in := be.incomplete(gaps)
	return &api.NotKeptError{First: in.First, Missing: in.Missing, Archives: in.Archives}
}

func isPruned(err error) bool {
	_, ok := errors.AsType[*api.PrunedError](err)
	return ok
}

func isGap(err error) bool {
	_, ok := errors.AsType[*records.GapError](err)
	return ok
}

// during returns the gaps that may have a height whose time is at least since and before until, in
// unix seconds; 0 is no bound. The times of headers never decrease.
func (be *Backend) during(gaps records.Gaps, since, until int64) (records.Gaps, error) {
	var out records.Gaps
	for _, g := range gaps {
		last, err := be.Records.HeaderFrom(g.Last)
		if err != nil {
			return nil, err
		}
		if last != nil && last.Time < since {
			continue
		}

		if until != 0 && g.First > 1 {
			before, err := be.Records.HeaderFrom(g.First - 1)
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
func (be *Backend) explainPruned(list []*intent.Signed, verdicts []api.Verdict) error {
	gaps := sync.OnceValues(be.Records.Gaps)
	for n, v := range verdicts {
		if v.Err == nil || v.ID == nil {
			continue
		}
		missing, err := gaps()
		if err == nil && len(missing) > 0 {
			missing, err = be.maySettle(missing, &list[n].Intent, v.Err.Code)
		}
		if err != nil {
			return fmt.Errorf("looking for %s among the heights that are not kept: %w", v.ID, err)
		}

		if in := be.incomplete(missing); len(missing) > 0 {
			verdicts[n].Err = &intent.Error{Code: intent.Pruned, Detail: api.MaybeSettled(in.Missing, in.Archives)}
		}
	}
	return nil
}

// maySettle returns the gaps in which a refused intent may have been settled.
func (be *Backend) maySettle(gaps records.Gaps, i *intent.Intent, refusal intent.Code) (records.Gaps, error) {
	switch refusal {
	case intent.BadEncoding, intent.TooLarge, intent.WrongNetwork, intent.UnknownMint, intent.TooLongLived,
		intent.BadAmount, intent.BadFee, intent.BadSignature, intent.SelfTrade:
		return nil, nil // no height can have taken it
	}
	if i.Kind == intent.Cancel {
		return nil, nil // a second one does no harm
	}

	v, _, err := be.view()
	if err != nil {
		return nil, err
	}
	w, err := v.NonceWindow(i.From, i.SigningKey())
	if err != nil {
		return nil, err
	}

	// The nonces of a session key are forgotten once all its intents have expired.
	forgotten := i.Signer != nil && i.Expires <= be.Clock().Unix()
	if refusal != intent.NonceUsed && !w.Used(i.Nonce) && !forgotten {
		return nil, nil
	}
	return be.during(gaps, i.Created, i.Expires)
}

// archiveChecks rates an archive: one that lacks heights cannot do its job. Other nodes have no such check.
func (be *Backend) archiveChecks() []api.Check {
	const name = "archive"
	if !be.Settings.History.Archive {
		return nil
	}

	gaps, err := be.Records.Gaps()
	switch {
	case err != nil:
		return []api.Check{check(name, api.Degraded, err.Error(), "Look at the log.")}
	case len(gaps) > 0:
		detail := "this archive lacks " + api.DescribeGaps(gapsView(gaps)) + ", so it does not announce itself"
		remedy := "Start an archive from an empty data directory, with a peer that has all heights."
		return []api.Check{check(name, api.Degraded, detail, remedy)}
	}
	return []api.Check{check(name, api.Healthy, "all heights are kept", "")}
}

// history returns what the node keeps of the settled heights.
func (be *Backend) history() api.StatusHistory {
	r, s := be.Pruner.Report(), be.Snapshots.Newest()
	if first, err := be.Records.FirstComplete(); err == nil {
		r.First = first // the pruner learns of a newer state only with its next pass
	}
	return api.StatusHistory{
		First: r.First, Archive: be.Settings.History.Archive && r.First == 1,
		Used: api.Decimal(r.Used), Bound: api.Decimal(r.Bytes), Limits: r.Limits.String(),
		Snapshot: s.CID, SnapshotHeight: s.Height,
	}
}
