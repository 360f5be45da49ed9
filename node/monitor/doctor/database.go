package doctor

import (
	"context"
	"errors"
	"strings"

	"github.com/phantom-paradox/paradox/storage"
)

// database reads the home's database and checks its checksums. A running node reports the rest of its damage itself.
func (v *visit) database(ctx context.Context) []Finding {
	const name = "database"

	damage, err := storage.Check(ctx, v.c.DataDir())

	switch {
	case ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return []Finding{warn(name, "Run the doctor with a longer --timeout.", "there was no time to read all of it")}
	case errors.Is(err, storage.ErrCorrupted):
		remedy := "The node does not start on " + v.c.DataDir() + ": " + storage.DamageRemedy + "."
		return []Finding{fail(name, remedy, "%w", err)}
	case err != nil:
		return []Finding{warn(name, "Run the doctor as the user who runs the node.", "it cannot be checked: %w", err)}
	case len(damage) > 0:
		remedy := "Start or restart the node: it repairs what it can, and names the heights that are lost. " +
			"Check the disk and the memory (docs/runbooks/storage-failure.md)."
		return []Finding{warn(name, remedy, "it is damaged: %s", strings.Join(damage, "; "))}
	}
	return []Finding{ok(name, "no damage was found")}
}
