// Package akashkeys keeps a copy of a deployed member's keys in the home that has deployed it, because Akash deletes
// the volume with the lease. Anyone with the home's API key can read the keys in the container already.
//
// The home gets these files, which only their owner can read:
//
//	backup-DSEQ.txt   the keys, as `paradox keys backup` prints them
//	backup-DSEQ.pass  their random passphrase, which is never replaced
//	backup-DSEQ.peer  their peer ID, which shows whether the node still has the same keys
//	akash.moved       the DSEQ of the home's last node, if that has moved
package akashkeys

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/internal/resuming"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/keys"
)

const (
	// copyWait bounds the few short commands of a copy, each of which opens a shell.
	copyWait = 3 * time.Minute
	// maxAnswer bounds the output of such a command, which has a few lines.
	maxAnswer = 64 << 10
)

// A Keeper keeps the copy of one home. It does nothing for a home without a lease, or with a whole testnet.
type Keeper struct {
	Console *akash.Console
	Home    string
	// Note receives the message that a copy has been made.
	Note func(format string, args ...any)
}

// BeforeRequest copies the keys of a node that is about to ask for a seat.
func (k Keeper) BeforeRequest(ctx context.Context) error {
	if !akash.HasNode(k.Home) {
		return nil
	}

	s, err := akash.LoadState(k.Home)
	if err != nil {
		return err
	}

	if _, err := k.keep(ctx, k.Console.SurveyRecorded(ctx, s), true); err != nil {
		return fmt.Errorf("%w; the node has not asked for a seat", err)
	}

	return nil
}

// BeforeRisk copies the keys of a node that may be a member, before a step that can lose them. Unless the operator goes
// on withoutCopy, a failure is an error if the node isSound, or if only its image is too old. Otherwise it is a
// warning.
func (k Keeper) BeforeRisk(ctx context.Context, node akash.Survey, isSound, withoutCopy bool) (*Copy, string, error) {
	kept, err := k.keep(ctx, node, node.Role.MayBeMember())
	exit, hasExited := errors.AsType[*akash.ExitError](err)

	switch {
	case err == nil:
		return kept, "", nil
	case hasExited && exit.IsOlderImage() && !withoutCopy:
		return nil, "", usererr.Remedy(
			usererr.Check.Errorf("the node's image is too old to copy its keys into this home, and nothing has "+
				"changed"),
			"save them with `paradox akash backup`, and then pass --without-copy")
	case isSound && !withoutCopy, ctx.Err() != nil:
		return nil, "", fmt.Errorf("%w. Nothing has changed: run this again, or pass --without-copy if you have a "+
			"backup or accept the loss of the keys", err)
	}

	return nil, err.Error() + ". If the node is a member, its keys are lost with the volume", nil
}

// Refresh copies the keys of a member that answers, and returns the home's copy, or nil.
func (k Keeper) Refresh(ctx context.Context, r *akash.Result) (*Copy, error) {
	node := k.Console.Survey(ctx, r.Deployment, r.Health)
	if node.Role == akash.Unknown {
		return filesOf(k.Home, r.State.DSeq).copyOf(""), nil
	}

	kept, err := k.keep(ctx, node, node.Role.IsMember())
	if err != nil {
		// The cause is not wrapped, so that a timer gets the exit code of a lease in danger.
		return nil, usererr.Remedy(
			usererr.Check.Errorf("%s; this member's keys are lost if the lease ends", err.Error()),
			"`paradox akash status` tries again")
	}

	return kept, nil
}

// keep returns the home's copy of the node's keys, and makes one if it is wanted. It makes none of a node that has
// moved. A failure does not count if the home has a copy, unless the node shows other keys.
func (k Keeper) keep(ctx context.Context, node akash.Survey, wanted bool) (*Copy, error) {
	if !akash.HasNode(k.Home) {
		return nil, nil
	}

	container, err := (&akash.Deployer{Console: k.Console, Home: k.Home}).Container()
	if err != nil {
		return nil, err
	}

	f := filesOf(k.Home, container.DSeq())
	if err := f.forgetEarlierMove(); err != nil {
		return nil, err
	}

	if !wanted && (node.Role == akash.NoKeys || (f.copyOf(node.Peer) == nil && !f.hasMoved())) {
		return f.copyOf(node.Peer), nil
	}

	ctx, cancel := context.WithTimeout(ctx, copyWait)
	defer cancel()

	moved, err := hasMoved(ctx, container, node, f)
	if err == nil {
		err = f.setMoved(moved)
	}

	if err == nil && wanted && !moved {
		err = k.fetch(ctx, container, node, f)
	}

	kept := f.copyOf(node.Peer)
	if err != nil && kept == nil && wanted && !f.hasMoved() {
		return nil, fmt.Errorf("copying the node's keys into this home: %w", err)
	}

	return kept, nil
}

// hasMoved reports whether a node is retired. If its vote log cannot be read, the home's record decides.
func hasMoved(ctx context.Context, container *akash.Container, node akash.Survey, f files) (bool, error) {
	if node.Role == akash.Voting {
		return false, nil
	}

	var silence resuming.Silence

	err := ask(ctx, container, &silence, "resume", "--dry-run")
	if _, exited := errors.AsType[*akash.ExitError](err); exited {
		return f.hasMoved(), nil
	}

	return silence.Moved, err
}

// fetch copies the node's keys, unless the home has them.
func (k Keeper) fetch(ctx context.Context, container *akash.Container, node akash.Survey, f files) error {
	if node.Peer != "" && f.copyOf(node.Peer) != nil {
		return nil
	}

	var public keys.Public
	if err := ask(ctx, container, &public, "keys", "show"); err != nil {
		return err
	}

	if f.copyOf(public.Peer) != nil {
		return nil
	}

	passphrase, err := f.passphrase()
	if err != nil {
		return err
	}

	sealed, err := backup(ctx, container, passphrase)
	if err != nil {
		return err
	}

	if err := f.store(sealed, public.Peer); err != nil {
		return err
	}

	k.Note("This home now has a copy of the node's keys, so keep it private: %s\n", f.copyOf(""))

	return nil
}

// backup returns the node's sealed keys, which it has checked to open.
func backup(ctx context.Context, container *akash.Container, passphrase string) ([]byte, error) {
	var sealed bytes.Buffer

	if err := container.BackupCheaply(ctx, passphrase, &sealed); err != nil {
		return nil, err
	}

	if err := keys.CheckBackup(sealed.Bytes(), func(string) (string, error) { return passphrase, nil }); err != nil {
		// The cause is not wrapped, because its kind would blame the operator's input.
		return nil, fmt.Errorf("%w: what it sent is unusable: %s", akash.ErrShell, err.Error())
	}

	return sealed.Bytes(), nil
}

// ask runs a command in the container, and reads its answer into out.
func ask(ctx context.Context, container *akash.Container, out any, words ...string) error {
	var answer bytes.Buffer

	err := container.Run(ctx, akash.Command{
		Words: append(words, "--json"), In: strings.NewReader(""), Out: &answer, Notes: io.Discard, MaxOut: maxAnswer,
	})
	if err != nil {
		return err
	}

	if json.Unmarshal(answer.Bytes(), out) != nil {
		return fmt.Errorf("%w: the node's answer is unreadable", akash.ErrShell)
	}

	return nil
}
