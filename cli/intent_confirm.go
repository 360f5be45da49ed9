package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// confirmed is what --wait calls a confirmation. It is not a state of the API.
	confirmed client.State = "confirmed"
	// waitHelp is the help of --wait.
	waitHelp = "Wait until it is confirmed (without a window: accepted), accepted, which the chain may still undo, " +
		"or settled."
	// usualTimeout is the default of --timeout for intents.
	usualTimeout = 2 * time.Minute
)

// withWindow returns the time limit of a wait for a height. The default grows by the network's window.
func withWindow(timeout time.Duration, f *network.File) time.Duration {
	if timeout != usualTimeout || f.Params.Slice == 0 {
		return timeout
	}
	return timeout + time.Duration(f.Params.MaxWait)*time.Millisecond
}

// awaitState waits as --wait says, and calls seen with each status. It reports a confirmation that
// becomes void meanwhile.
func (k *intentSubmitter) awaitState(
	ctx context.Context, id intent.ID, state client.State, seen func(*client.IntentStatus),
) (*client.IntentStatus, error) {
	var proven *client.IntentStatus
	var reported *client.Void
	watch := func(s *client.IntentStatus) {
		v := s.Voided
		news := v != nil && (reported == nil || v.Height != reported.Height || v.Generation != reported.Generation)
		if news {
			reported = v
			k.a.note("%s\n", voidText(v))
		}
		if s.Voids(proven) {
			proven = nil
			if !news {
				k.a.note("its confirmation is void; it may still settle\n")
			}
		}

		if proven == nil && k.confirmedUntil(ctx, s) > 0 {
			proven = s
		}
		seen(s)
	}

	if state == usable {
		s, err := k.node.AwaitSession(ctx, k.file, id, watch)
		return s, explainUnproven(err)
	}
	if state != confirmed {
		s, err := k.node.AwaitProven(ctx, k.file, id, state, watch)
		return s, explainUnproven(err)
	}
	s, err := k.node.AwaitConfirmed(ctx, k.file, id, watch)
	return s, explainUnproven(err)
}

// explainUnproven adds what to do if a node's proof does not hold.
func explainUnproven(err error) error {
	if errors.Is(err, client.ErrUnproven) {
		return usererr.Remedy(fmt.Errorf("%w: %w", errMismatch, err), "ask another node with --node")
	}
	return err
}

// voidText describes the void confirmation of an intent.
func voidText(v *client.Void) string {
	return fmt.Sprintf("its confirmation in height %d is void, because %s", v.Height, v.Cause.Explain())
}

// confirmedUntil returns until when the confirmation of a status counts, in unix seconds. It returns 0
// unless there is one that holds now.
func (k *intentSubmitter) confirmedUntil(ctx context.Context, s *client.IntentStatus) int64 {
	slice, err := k.node.VerifyConfirmed(ctx, k.file, s, k.a.now())
	if err != nil {
		return 0
	}
	return slice.Until(k.file)
}
