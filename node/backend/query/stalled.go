package query

import (
	"errors"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// whyStalled returns the reason why waiting does not help a pooled intent. It returns nil if there is none, or if the
// state cannot be read now.
func (rd *Reader) whyStalled(e *mempool.Entry) *wire.Why {
	if e.ReservedBy != 0 || e.Code == intent.Expired || (e.Signed.Kind == intent.Pay && e.Signed.Signer == nil) {
		return nil
	}

	s := rd.Engine.Status()
	if s.Opening == nil || !s.Synced || s.Proposes(e.ID) || s.JustSettled(e.ID) {
		return nil
	}

	err := s.Opening.Outlook(s.Union, rd.Records, rd.Pool).Stalled(e.ID, &e.Signed.Intent, rd.Clock().Unix())

	// A height that settles meanwhile takes intents out of the pool which the state of s lacks.
	why, ok := errors.AsType[*intent.Error](err)
	if !ok || rd.Engine.Status().Height != s.Height {
		return nil
	}

	// Its cutoffs and outcomes are written before its status changes, and a sale supersedes its own ask.
	if end, _, err := rd.Records.Outcome(e.ID); err != nil || end.State == outcome.Settled {
		return nil
	}

	return &wire.Why{Code: why.Code, Detail: why.Detail, Stalled: true}
}
