package consensus

import "context"

// Ping returns when the engine's loop is free to take an input, or with ctx.Err() when ctx ends.
func (e *Engine) Ping(ctx context.Context) error {
	select {
	case e.results <- func() {}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
