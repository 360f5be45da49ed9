package client

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// A node that lacks a session is asked again after firstLagPause, and then after twice as long each time, up to
// lastLagPause. The three seconds in all let it fetch a slice that it has missed, and let a true refusal come soon.
const (
	firstLagPause = 100 * time.Millisecond
	lastLagPause  = 1600 * time.Millisecond
)

// AwaitSession waits until the key of a session intent can sign under it, or the intent is dropped. On a network with
// prompt_sessions that is once it is confirmed, unless it replaces a session of the same key and mint. Otherwise it is
// once it is settled. Proofs are verified as by [Client.AwaitConfirmed]. seen may be nil; it gets each status.
func (c *Client) AwaitSession(
	ctx context.Context, f *network.File, id intent.ID, seen func(*IntentStatus),
) (*IntentStatus, error) {
	if f.Params.PromptSessions == 0 {
		return c.AwaitProven(ctx, f, id, Settled, seen)
	}

	for {
		s, err := c.AwaitConfirmed(ctx, f, id, seen)
		if err != nil || s.State == Settled || s.State == Dropped || c.listsAsConfirmed(ctx, f, s) {
			return s, err
		}

		if !pause(ctx, awaitEvery) {
			c.noteWait(id, s, ctx.Err())

			return s, fmt.Errorf("waiting until the session %s can sign: %w", id, ctx.Err())
		}
	}
}

// listsAsConfirmed reports whether the node lists the session that an intent opens as one that signs before it settles.
func (c *Client) listsAsConfirmed(ctx context.Context, f *network.File, s *IntentStatus) bool {
	i, err := intent.ParseJSON(s.Intent, f.Intents())
	if err != nil || i.Kind != intent.Session || i.Replaces != 0 {
		return false
	}

	w, err := c.Wallet(ctx, i.From)

	return err == nil && slices.ContainsFunc(allSessions(w), func(x listedSession) bool {
		return x.Confirmed && x.Key == *i.To && x.Mint == *i.Mint &&
			x.MaxVolume == i.MaxVolume && x.Expires == i.SessionEnd()
	})
}

// submitPatiently is submitJoined. On a network with prompt_sessions, it submits the same bytes again while a refusal
// may only mean that the node has not yet decided the slice of a session.
func (c *Client) submitPatiently(ctx context.Context, list []*intent.Signed, wishes []string) submitted {
	answer := c.submitJoined(ctx, list, wishes)
	if !slices.ContainsFunc(answer.results, mayLackSession) || !c.hasPromptSessions(ctx) {
		return answer
	}

	for wait := firstLagPause; wait <= lastLagPause; wait *= 2 {
		if !slices.ContainsFunc(answer.results, mayLackSession) || !pause(ctx, wait) {
			break
		}

		answer = c.submitLacking(ctx, list, wishes, answer)
	}

	return answer
}

// submitLacking submits the intents again whose session the node has lacked, and returns the updated answer.
func (c *Client) submitLacking(ctx context.Context, list []*intent.Signed, wishes []string, last submitted) submitted {
	var (
		at    []int
		part  []*intent.Signed
		names []string
	)

	for k, r := range last.results {
		if !mayLackSession(r) {
			continue
		}

		at = append(at, k)
		part = append(part, list[k])

		if wishes != nil {
			names = append(names, wishes[k])
		}
	}

	again := c.submitJoined(ctx, part, names)
	if again.err != nil && !again.doubt && isUndelivered(again.err) {
		return last
	}

	if again.err != nil {
		return submitted{doubt: true, err: again.err}
	}

	results := slices.Clone(last.results)
	for n, k := range at {
		results[k] = again.results[n]
	}

	return submitted{results: results, doubt: last.doubt || again.doubt}
}

// mayLackSession reports whether a refusal is that of a node which does not know a key's session in a mint.
func mayLackSession(r Result) bool {
	return r.Code == intent.UnknownSession || (r.Code == intent.ActionNotAllowed && r.Field == "mint")
}

// hasPromptSessions reports whether the node says that its network has prompt_sessions. A lie costs only the wait.
func (c *Client) hasPromptSessions(ctx context.Context) bool {
	told, err := get[struct {
		Parameters wire.Parameters `json:"parameters"`
	}](ctx, c, "/api/network")

	return err == nil && told.Parameters.PromptSessions != 0
}

// pause waits, and reports whether ctx has lasted that long.
func pause(ctx context.Context, wait time.Duration) bool {
	select {
	case <-time.After(wait):
		return true
	case <-ctx.Done():
		return false
	}
}
