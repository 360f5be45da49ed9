package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/storage"
)

type resumeCmd struct {
	Home string `help:"The node's home; the node must not be running." placeholder:"DIR"`
	Yes  bool   `short:"y" help:"Accept the risk of an incomplete vote log without being asked."`
}

// Help returns the text that --help adds.
func (resumeCmd) Help() string {
	return `A node stops voting, also across restarts, if voting could do harm: another process votes with its key, it computes a
result that differs from what the committee certified, or the vault's events contradict its state. It continues to follow
and to serve; paradox health shows the reason.

Fix the cause first: stop the other process, or upgrade. Then stop the node, run this, and start it again.

A member whose vote log is incomplete votes again by itself where that is safe. If health reports for minutes that
the silent weight leaves no quorum, this command lets it vote anyway. It states the risk and asks first.`
}

// lostVotesRisk is what an operator accepts by resuming a member whose vote log is incomplete.
const lostVotesRisk = `This node is silent: %s.
If it votes now, it may contradict a vote of the open height that it has forgotten. The others would then hold
evidence against this member, and two batches could be certified for that height. The vault settles only one,
so payments that were reported as accepted and not yet as settled may be undone.
Go on only if no other process has this key, and nothing settles without it.
`

func (r resumeCmd) Run(ctx context.Context, a *app) error {
	c, err := a.load()
	if err != nil {
		return err
	}

	if _, err := os.Stat(c.DataDir()); err != nil {
		return fmt.Errorf("%w: --home: %w: no node has run in %s; --home names another", errInput, err, c.Home)
	}

	var halt records.Halt
	var loss records.Loss
	if err = setup.CheckHome(&c.Config); err == nil {
		halt, loss, err = records.Silence(c.DataDir())
	}
	if errors.Is(err, storage.ErrLocked) {
		return fmt.Errorf("%s: %w: its node runs, and would not notice; stop it, run this again, and start it", c.Home, storage.ErrLocked)
	}
	if err != nil {
		return err
	}

	if halt.Reason == "" && loss.Reason != "" {
		if err := a.confirm(ctx, r.Yes, func(w io.Writer) { fmt.Fprintf(w, lostVotesRisk, loss.Reason) }); err != nil {
			return err
		}
	}
	why, err := records.Resume(c.DataDir())
	if err != nil {
		return err
	}

	return a.print(map[string]string{"reason": why}, func(w io.Writer) {
		if why == "" {
			fmt.Fprintln(w, "this node had not stopped voting")
			return
		}

		fmt.Fprintf(w, "it had stopped voting: %s\nit votes again when it starts\n", why)
	})
}
