package thinning

import (
	"cmp"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// sparedAge is the age below which no height is thinned. A member that is restored from a backup searches its peers'
// certificates for its own commits.
const sparedAge = 7 * day

const day = 24 * time.Hour

// lastPruned returns the end of the gap with which the history begins, or 0. Its certificate dates that gap.
func (t *Thinner) lastPruned() (uint64, error) {
	gaps, err := t.cfg.Records.Deleted()
	if err != nil {
		return 0, err
	}

	last := gaps.Next(1) - 1

	// The pruner finds the blocks of a round in a gap by its certificate.
	lowest, ok, err := t.cfg.Records.LowestRound()
	if ok {
		last = min(last, lowest)
	}

	return last, err
}

// thinCertificates decides on the next certificates above the watermark.
func (t *Thinner) thinCertificates() (done progress, _ error) {
	at, err := t.cfg.Records.Thinned()
	if err != nil {
		return done, err
	}

	headers, err := t.oldHeaders(at.Height + 1)
	if err != nil || len(headers) < 2 {
		return done, err
	}

	var unneeded []uint64

	for i, h := range headers[:len(headers)-1] {
		needed, err := t.isNeeded(at, h, headers[i+1])
		if err != nil {
			return done, err
		}

		if !needed {
			unneeded = append(unneeded, h.Height)
		}

		at = records.Thinned{Height: h.Height, Cut: h.Cut.Number}
	}

	size, err := t.certificateBytes(at.Height)
	if err != nil {
		return done, err
	}

	return progress{seen: uint64(len(headers) - 1), freed: size * uint64(len(unneeded))}, t.cfg.Records.Thin(unneeded, at)
}

// oldHeaders returns up to a step of stored headers from a height on. All but the last are old enough to be thinned.
func (t *Thinner) oldHeaders(from uint64) (headers []*ledger.Header, _ error) {
	end, err := t.lastPruned()
	if err != nil {
		return nil, err
	}

	end = min(end, t.cfg.Needed())
	recent := t.cfg.Clock().Add(-sparedAge).Unix()

	for {
		h, err := t.cfg.Records.HeaderFrom(from)
		if err != nil || h == nil {
			return headers, err
		}

		headers = append(headers, h)
		if h.Height >= end || h.Time >= recent || len(headers) > step {
			return headers, nil
		}

		from = h.Height + 1
	}
}

// isNeeded reports whether an answer depends on the certificate of a pruned height, given its stored neighbours.
func (t *Thinner) isNeeded(before records.Thinned, h, after *ledger.Header) (bool, error) {
	snapshotHeight, err := t.cfg.Records.SnapshotHeight()
	if err != nil {
		return true, err
	}

	bordersOnGap := before.Height+1 != h.Height || h.Height+1 != after.Height

	switch {
	case h.Members != nil: // Receipts and snapshots prove the committee by the changes of members.
		return true, nil
	case h.Height == snapshotHeight: // Cutoffs are recovered up to this height.
		return true, nil
	case bordersOnGap: // The heights on both sides of skipped ones date those.
		return true, nil
	}

	// A wallet's event is shown with the height that counted it. Finding that height takes its own cut and the previous
	// one, so this certificate serves the events of two heights.
	return t.hasWalletEvent(before.Cut, after.Cut.Number)
}

// hasWalletEvent reports whether any event between two cuts is about something other than a height.
func (t *Thinner) hasWalletEvent(from, to uint64) (bool, error) {
	for at := from; at < to; {
		events, err := t.cfg.Log.Events(at, min(at+step, to))
		if err != nil || len(events) == 0 {
			return true, cmp.Or(err, chain.ErrEarlierEvents)
		}

		for i := range events {
			if !isOfHeight(&events[i]) {
				return true, nil
			}
		}

		at += uint64(len(events))
	}

	return false, nil
}
