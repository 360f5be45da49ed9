package rpc

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc/poolenv"
)

// surroundings is the only way in which the rules of a pool read the time or wait. Its zero value uses the machine's.
type surroundings struct{ simulated poolenv.Env }

func (s surroundings) env() poolenv.Env { return poolenv.OrSystem(s.simulated) }

func (s surroundings) now() time.Time { return s.env().Now() }

func (s surroundings) since(t time.Time) time.Duration { return s.now().Sub(t) }

func (s surroundings) timeLeft(until time.Time) time.Duration { return until.Sub(s.now()) }

// sleep waits for d and reports whether it did. It returns at once if ctx would end first.
func (s surroundings) sleep(ctx context.Context, d time.Duration) bool {
	if deadline, ok := ctx.Deadline(); ok && s.timeLeft(deadline) < d {
		return false
	}

	return s.env().Sleep(ctx, d) == nil
}
