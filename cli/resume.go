package cli

import (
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
}

// Help returns the text that --help adds.
func (resumeCmd) Help() string {
	return `A node stops voting, also across restarts, if voting could do harm: another process votes with its key, it computes a
result that differs from what the committee certified, or the vault's events contradict its state. It continues to follow
and to serve; paradox health shows the reason.

Fix the cause first: stop the other process, or upgrade. Then stop the node, run this, and start it again.`
}

func (resumeCmd) Run(a *app) error {
	c, err := a.load()
	if err != nil {
		return err
	}

	if _, err := os.Stat(c.DataDir()); err != nil {
		return fmt.Errorf("%w: --home: %w: no node has run in %s; --home names another", errInput, err, c.Home)
	}

	var why string
	if err = setup.CheckHome(&c.Config); err == nil {
		why, err = records.Resume(c.DataDir())
	}
	if errors.Is(err, storage.ErrLocked) {
		return fmt.Errorf("%s: %w: its node runs, and would not notice; stop it, run this again, and start it", c.Home, storage.ErrLocked)
	}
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
