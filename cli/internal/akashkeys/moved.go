package akashkeys

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/keys"
)

// After a node has moved, its old home still has a backup of its keys, called the copy. This file prevents two
// mistakes with that home: renting another lease from it, and restoring the copy while the keys run elsewhere, which
// would make one member vote twice. A copy that must not be restored is marked: its first line begins with MOVED.

// errSecondLease refuses a deploy in a node's old home. The user has probably forgotten --home for the new one.
var errSecondLease = usererr.Input.Errorf("the node of this home has moved, and the home has no deployment, so this " +
	"would rent another lease; pass --home with the home that has deployed the node, or with a new directory if you " +
	"want another lease")

// BeforeMove records that the home's node has moved, and marks the copies of its keys. It must run before the move
// starts, because a move can fail after it has stopped the node for good.
func (k Keeper) BeforeMove() error {
	if !akash.HasNode(k.Home) {
		return nil
	}

	s, err := akash.LoadState(k.Home)
	if err != nil {
		return err
	}

	return filesOf(k.Home, s.DSeq).setMoved(true)
}

// CheckNewLease returns an error if a deploy would create a deployment from a home whose node has moved. The exception
// is a file with --await-keys while the account has no active lease, since that deployment is the target of the move.
// ownNodeMoved reports whether a node that ran on this machine from this home has moved out.
func (k Keeper) CheckNewLease(ctx context.Context, file *akash.SDL, ownNodeMoved func() bool) error {
	if _, err := akash.LoadState(k.Home); !errors.Is(err, akash.ErrNoDeployment) {
		return err
	}

	if read(filepath.Join(k.Home, movedFile)) == "" && !ownNodeMoved() {
		return nil
	}

	if !slices.ContainsFunc(slices.Collect(maps.Values(file.Services)), akash.Service.AwaitsKeys) {
		return errSecondLease
	}

	all, err := k.Console.Deployments(ctx)
	if err != nil {
		return err
	}

	for _, info := range all {
		if info.ActiveLease() != nil {
			return fmt.Errorf("%w; the account already pays for deployment %s", errSecondLease, info.Deployment.ID.DSeq)
		}
	}

	return nil
}

// CheckRestore returns an error if the keys in the backup at path may be in use: the file is marked as moved, or it is
// the copy of another deployment whose node still answers with these keys. head is the beginning of the file.
func (k Keeper) CheckRestore(ctx context.Context, path string, head []byte) error {
	if err := keys.CheckUnmoved(head); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}

	home := filepath.Dir(path)

	s, err := akash.LoadState(home)
	if err != nil || !akash.HasNode(home) || filesOf(home, s.DSeq).path(keysSuffix) != filepath.Clean(path) {
		return nil //nolint:nilerr // The file is not the copy of a deployment that a home remembers.
	}

	if own, err := akash.LoadState(k.Home); err == nil && own.DSeq == s.DSeq {
		return nil
	}

	if peer := k.Console.SurveyRecorded(ctx, s).Peer; peer != "" && filesOf(home, s.DSeq).copyOf(peer) != nil {
		return usererr.Remedy(
			usererr.InUse.Errorf("%s: deployment %s still runs with these keys, and a second node would "+
				"contradict it", path, s.DSeq),
			"use `paradox akash move`, or close that deployment first")
	}

	return nil
}

// AfterRestore marks the backup at path as moved, after its keys have been restored to the deployment dseq. It does so
// only if the file is the copy of another deployment. The home of that deployment does not know that the keys run
// again, so only the mark prevents a second restore.
func (k Keeper) AfterRestore(path, dseq string) error {
	source := filesOf(filepath.Dir(path), strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), prefix), keysSuffix))
	if source.dseq == dseq || source.path(keysSuffix) != filepath.Clean(path) || source.copyOf("") == nil {
		return nil
	}

	return source.locked(func() error { return source.mark(true) })
}
