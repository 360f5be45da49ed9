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

// This file keeps a node that has moved from getting a second lease or a second voter.

// errSecondLease means that a deploy was probably meant for the home to which a node has moved.
var errSecondLease = usererr.Input.Errorf("the node of this home has moved, and the home has no deployment, so this " +
	"would rent another lease; pass --home with the home that has deployed the node, or with a new directory if you " +
	"want another lease")

// BeforeMove marks the home and its copy before the node is retired, because a move that fails may have retired it.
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

// CheckNewLease refuses to create a deployment from a home whose node has moved. It allows one that waits for keys
// while the account has no lease, since that continues the move. ownNodeMoved reports whether the node that ran on this
// machine is retired.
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

// CheckRestore refuses a file that is a marked copy, or another home's copy of a node that still answers.
// head is the beginning of the file.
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
		return usererr.InUse.Errorf("%s: deployment %s still runs with these keys, and a second node would contradict "+
			"it; use `paradox akash move`, or close that deployment first", path, s.DSeq)
	}

	return nil
}

// AfterRestore marks a file that has given its keys to the home's node, if it is the copy of another deployment. Its
// own home does not learn where the keys run now, so nothing else would keep it from being restored again.
func (k Keeper) AfterRestore(path, dseq string) error {
	source := filesOf(filepath.Dir(path), strings.TrimSuffix(strings.TrimPrefix(filepath.Base(path), prefix), keysSuffix))
	if source.dseq == dseq || source.path(keysSuffix) != filepath.Clean(path) || source.copyOf("") == nil {
		return nil
	}

	return source.locked(func() error { return source.mark(true) })
}
