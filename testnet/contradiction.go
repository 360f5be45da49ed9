package testnet

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
)

// The members of a restored testnet decide the heights after its backup a second time. A friend's node that has
// not started over holds their first votes, and its evidence stops their voting. The
// restore explains that evidence, so the launcher of a public testnet lets them vote again.

const (
	// contradicted is part of the reason of a halt by evidence. Every release stores these words.
	contradicted = "has contradicted itself"
	// contradictionPoll is how often the members are asked for it.
	contradictionPoll = 2 * time.Second
)

var errContradicted = errors.New("a friend's node has votes from before the restore; the testnet starts again")

// awaitContradiction reports whether evidence stops a member of a restored testnet before ctx ends.
func awaitContradiction(ctx context.Context, home string) bool {
	isHalted := func(n nodeRecord) bool {
		c, err := client.New(n.API)
		if err != nil {
			return false
		}
		defer c.Close()

		status, err := c.WithTimeout(nodeWait).Status(ctx)
		return err == nil && strings.Contains(status.Why, contradicted)
	}

	for backoff.Sleep(ctx, contradictionPoll) == nil {
		s, err := foundedHome(home) // Its ports can move at a start.
		if err != nil || s.Restored.ID == "" {
			return false
		}
		if slices.ContainsFunc(s.Nodes, isHalted) {
			return true
		}
	}
	return false
}

// resumeContradicted ends such halts before the nodes start.
func (r *running) resumeContradicted() error {
	if r.gateway == nil || r.settings.Restored.ID == "" {
		return nil
	}

	for n := range r.settings.members() {
		dir := (&config.Config{Home: r.nodeHome(&r.settings.Nodes[n])}).DataDir()

		halt, _, _ := records.Silence(dir) // The node reports a database that does not open.
		if !strings.Contains(halt.Reason, contradicted) {
			continue
		}
		if _, err := records.Resume(dir); err != nil {
			return fmt.Errorf("letting %s vote again: %w", r.settings.Nodes[n].Name, err)
		}
	}
	return nil
}
