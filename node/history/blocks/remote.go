package blocks

import (
	"log/slog"

	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage/pinning"
)

// A Remote has settled batches kept by remote pinning services too. They keep those that the node deletes later; a header that the chain
// undid was never asked for.
type Remote struct {
	Pinner *pinning.Pinner
	Logger *slog.Logger
	Jobs   *jobs.Board // Jobs gets the result of each Pin. It may be nil.
}

// Pin asks the services for the batch of a settled height. It returns no error: a service that lags is no reason to stop, and the node's health
// shows it.
func (r *Remote) Pin(height uint64, batch ledger.CID) {
	id, err := ToCID(batch)
	if err == nil {
		err = r.Pinner.Pin(height, id)
	}
	if r.Jobs.Report("queueing batches for pinning services", err) != nil {
		r.Logger.Warn("a settled batch is not queued for the pinning services; the next will be", "height", height, "err", err)
	}
}
