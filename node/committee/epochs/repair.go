package epochs

import (
	"context"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/ledger"
)

// pollEvery is how often Run looks for a new snapshot, and repeats a repair that has failed.
const pollEvery = time.Second

// Run proves the changes at the start and after each snapshot, until ctx ends. It replaces false ones by the
// certificates of peers.
func (k *Keeper) Run(ctx context.Context) error {
	var (
		repaired uint64
		failures failurelog.Failures
	)

	for {
		origin, err := k.Records.SnapshotHeight()
		if err == nil && origin != repaired {
			err = k.repair(ctx, origin)
		}

		if err == nil {
			repaired = origin

			failures.Passed()
		} else if level, news := failures.Record(time.Now(), "repair"); news && ctx.Err() == nil {
			k.Logger.Log(ctx, level, "the changes of members are not proved yet; receipts and snapshots wait for that",
				"err", err)
		}

		if err := backoff.Sleep(ctx, pollEvery); err != nil {
			return err
		}
	}
}

// repair leaves exactly the true changes in the records, up to the height of a snapshot.
func (k *Keeper) repair(ctx context.Context, origin uint64) error {
	for {
		k.mu.Lock()
		missing, err := k.proveImported()
		proved := k.proved
		k.mu.Unlock()

		switch {
		case err == nil && len(proved) == 0:
			return nil // A snapshot of the first epoch has no changes.
		case err == nil:
			return k.deleteFalse(ctx, origin)
		case missing == nil:
			return err
		}

		if failed := k.fetch(ctx, proved, missing); failed != nil {
			return errors.Join(err, failed)
		}
	}
}

// fetch stores a peer's certificate of the change that an event settles.
func (k *Keeper) fetch(ctx context.Context, before ledger.Epochs, shown *ledger.Event) error {
	var found *ledger.Certificate

	err := k.Peers.Certificates(ctx, shown.Height, func(list []*ledger.Certificate) (enough, good bool) {
		if len(list) > 0 && k.certifies(before, list[0], shown) {
			found = list[0]
		}

		return found != nil, false
	})
	if found == nil {
		return errors.Join(errors.New("no peer has sent it"), err)
	}

	k.Logger.Warn("a snapshot had a change of members that the vault did not settle; a peer has sent the true one",
		"epoch", shown.Epoch, "height", shown.Height)

	return k.Records.PutCertificate(shown.Height, found)
}

// deleteFalse deletes the changes that came with a snapshot and are not among the proved ones. That reads all
// certificates, so it is done once per snapshot.
func (k *Keeper) deleteFalse(ctx context.Context, origin uint64) error {
	if done, err := k.Records.ChangesRepaired(origin); err != nil || done {
		return err
	}

	stored, err := k.Records.StoredChanges(ctx)
	if err != nil {
		return err
	}

	for height, c := range stored {
		imported, err := k.isImported(c, origin)
		if err != nil {
			return err
		}

		if !imported || k.isProved(c) {
			continue
		}

		// A snapshot that was taken meanwhile has brought changes that may be true and not proved yet.
		if now, err := k.Records.SnapshotHeight(); err != nil || now != origin {
			return err
		}

		if err := k.Records.DeleteCertificate(height); err != nil {
			return err
		}
	}

	_ = k.Records.SetChangesRepaired(origin) // With a full disk, the next start looks again.

	return nil
}
