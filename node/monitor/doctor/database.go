package doctor

import (
	"context"
	"errors"
	"strings"

	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	databaseName    = "database"
	lostStateRemedy = "Move the data directory away and keep it. The node then takes the state from another node, " +
		"or from `paradox snapshot import FILE` (docs/runbooks/storage-failure.md)."
)

// database reads the home's database, and checks its checksums and its state. A running node reports the rest of its
// damage itself.
func (v *visit) database(ctx context.Context) []Finding {
	const name = databaseName

	var height uint64

	damage, err := storage.Check(ctx, v.c.DataDir())
	if err == nil && len(damage) == 0 && v.file != nil {
		height, err = stateHeight(ctx, v.c.DataDir(), v.file)
	}

	switch {
	case ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return []Finding{warn(name, "Run the doctor with a longer --timeout.", "there was no time to read all of it")}
	case errors.Is(err, storage.ErrLocked):
		return []Finding{ok(name, "no damage was found in its tables; stop the node to check its state too")}
	case errors.Is(err, symlink.ErrDangling):
		return []Finding{fail(name, "", "%w", err)}
	case errors.Is(err, snapshot.ErrHalfImported):
		return []Finding{fail(name, "Run `paradox snapshot import` again.", "%w", err)}
	case errors.Is(err, errStateLost):
		return []Finding{fail(name, lostStateRemedy, "%w", err)}
	case errors.Is(err, storage.ErrCorrupted):
		remedy := "The node does not start on " + v.c.DataDir() + ": " + storage.DamageRemedy + "."
		return []Finding{fail(name, remedy, "%w", err)}
	case err != nil:
		return []Finding{warn(name, "Run the doctor as the user who runs the node.", "it cannot be checked: %w", err)}
	case len(damage) > 0:
		remedy := "Start or restart the node: it repairs what it can, and names the heights that are lost. " +
			"Check the disk and the memory (docs/runbooks/storage-failure.md)."
		return []Finding{warn(name, remedy, "it is damaged: %s", strings.Join(damage, "; "))}
	case height > 0:
		return []Finding{ok(name, "no damage was found, and the state of height %d matches its certificate", height)}
	}

	v.isStateless = v.file != nil && records.IsBoundDir(v.c.DataDir())
	return []Finding{ok(name, "no damage was found")}
}

// compareWithVault corrects the finding about a database without a state, if the network has one. A node that was
// started after it had lost its tables leaves such a database, as does one that was stopped while it joined.
func (v *visit) compareWithVault(list []Finding) []Finding {
	for i, f := range list {
		if f.Name == databaseName && v.isStateless && v.vaultHeight > 0 {
			list[i] = warn(f.Name, "Start the node: it takes the state from another node, if one has it.",
				"it has no state, and the vault is at height %d", v.vaultHeight)
		}
	}

	return list
}
