package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/akash"
)

// errDryRun ends a step where it would ask.
var errDryRun = errors.New("this is a dry run")

// takeUp records the running lease that --dseq names as the home's deployment.
func (c akashDeployCmd) takeUp(ctx context.Context, a *app, d *akash.Deployer) error {
	view := struct {
		DSeq     string     `json:"dseq"`
		Step     deployStep `json:"step"`
		Provider string     `json:"provider"`
		Warnings []string   `json:"warnings,omitempty"`
	}{DSeq: c.DSeq, Step: deployTakeUp}

	describe := func(w io.Writer) {
		fmt.Fprintf(w, "Takes up deployment %s, which %s runs, in this home.\n", view.DSeq, view.Provider)
	}

	err := d.TakeUp(ctx, func(lease akash.LeaseID, unfit error) error {
		view.Provider = lease.Provider
		if unfit != nil {
			view.Warnings = []string{unfit.Error()}
		}
		if c.DryRun {
			return errDryRun
		}

		return a.confirm(ctx, c.Yes, describe)
	})
	if err != nil && !errors.Is(err, errDryRun) {
		return err
	}

	return a.print(view, func(w io.Writer) {
		if c.DryRun {
			describe(w)
			fmt.Fprintln(w, "This was a dry run: nothing has changed.")
		} else {
			fmt.Fprintf(w, "This home has taken up deployment %s, and nothing has changed at the provider.\n", view.DSeq)
			fmt.Fprintln(w, "`paradox akash status` shows the node. `paradox akash deploy` without --dseq sends it the file.")
		}

		writeWarnings(w, view.Warnings)
	})
}
