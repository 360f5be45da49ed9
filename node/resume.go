package node

import (
	"crypto/rand"
	"net/http"

	"github.com/phantom-paradox/paradox/internal/resuming"
	"github.com/phantom-paradox/paradox/node/records"
)

// withResume adds the routes of `paradox resume` to the operator's listener, if the program can restart its node.
func withResume(r rounds, admin http.Handler) http.Handler {
	votes, ok := r.engine.VoteLog.(*records.VoteLog)
	if !ok || r.cfg.Resume == nil {
		return admin
	}

	run := rand.Text()
	silence := func() resuming.Silence {
		halt := votes.HaltState()
		loss := votes.Loss()

		return resuming.Silence{
			Halt: halt.Reason, Moved: halt.Moved, Loss: loss.Reason, Accepted: loss.Waiver == records.Accepted, Run: run,
		}
	}

	// A store that is closed on a full disk stays locked until its process ends.
	return resuming.Server{
		Home: r.cfg.Settings.Home, Silence: silence, Restart: r.cfg.Resume, CheckRestart: r.store.CheckRoom,
	}.Before(admin)
}
