package paying

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// A command without a reference makes one, and keeps a note of it until a command with it has succeeded. Meanwhile an
// equal command stops, because only its user knows whether it is a retry. The first command locks its note while it
// runs, so equal commands at the same time are payments of their own.
const (
	notesDir   = "unfinished"
	madePrefix = "auto-"
	// madeLength has 80 random bits.
	madeLength = 16
)

var madeReference = regexp.MustCompile(fmt.Sprintf(`^%s[A-Z2-7]{%d}$`, madePrefix, madeLength))

// An UnfinishedError means that an equal command has not succeeded, although its intent may count.
type UnfinishedError struct {
	// Reference continues that intent.
	Reference string
	Earlier   *intent.Signed
}

// Error describes the earlier command.
func (e *UnfinishedError) Error() string {
	return fmt.Sprintf("an equal command of %s UTC has not succeeded, and what it has signed may count all the same",
		time.Unix(e.Earlier.Created, 0).UTC().Format(time.DateTime))
}

// StopsAll reports whether it also stops equal commands with other references, as an intent does that 0.10.0 has
// stored.
func (e *UnfinishedError) StopsAll() bool { return client.IsGenerated(e.Reference) }

// notes is the directory that has an empty file for each unfinished reference of a wallet.
type notes string

func notesOf(outbox string) notes { return notes(filepath.Join(outbox, notesDir)) }

func (p *Payer) notes(wallet intent.Key) notes { return notesOf(p.dir(wallet)) }

// canHaveNote reports whether a reference is not a user's own, which could be any path.
func canHaveNote(reference string) bool {
	return madeReference.MatchString(reference) || client.IsGenerated(reference)
}

// add stores a note durably, and returns it open. The caller holds the outbox.
func (n notes) add(reference string) (*os.File, error) {
	if err := os.MkdirAll(string(n), 0o700); err != nil {
		return nil, err
	}

	note, err := os.OpenFile(filepath.Join(string(n), reference), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}

	if err := atomicfile.SyncDir(string(n)); err != nil {
		return nil, errors.Join(err, note.Close())
	}

	return note, nil
}

// remove deletes the note of a reference durably, if it has one.
func (n notes) remove(reference string) error {
	if !canHaveNote(reference) {
		return nil
	}

	switch err := os.Remove(filepath.Join(string(n), reference)); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	}

	return atomicfile.SyncDir(string(n))
}

// isAbandoned reports whether a note exists, and no command has locked it. The caller holds the outbox.
func (n notes) isAbandoned(reference string) (bool, error) {
	note, err := os.OpenFile(filepath.Join(string(n), reference), os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	} else if err != nil {
		return false, err
	}

	if err := filelock.TryLock(note); errors.Is(err, filelock.ErrHeld) {
		return false, note.Close()
	} else if err != nil {
		return false, errors.Join(err, note.Close())
	}

	return true, filelock.Release(note)
}

// findEqual returns an abandoned payment that equals an intent, or nil. It removes the notes of commands that have
// signed nothing.
func (n notes) findEqual(box *client.Outbox, i intent.Intent) (*UnfinishedError, error) {
	files, err := os.ReadDir(string(n))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for _, file := range files {
		isAbandoned, err := n.isAbandoned(file.Name())
		if err != nil {
			return nil, err
		} else if !isAbandoned {
			continue
		}

		signed, _, err := box.Lookup(file.Name(), nil)
		if err == nil && signed == nil {
			err = n.remove(file.Name())
		}

		if err != nil {
			return nil, err
		} else if signed != nil && client.AreEqual(signed.Intent, i) {
			return &UnfinishedError{Reference: file.Name(), Earlier: signed}, nil
		}
	}

	return nil, nil
}

// name gives a payment, an ask or an opening its reference.
func (out *Outcome) name(ctx context.Context) error {
	i := out.order.Intent
	given := out.order.Reference

	if i.Kind == intent.Session {
		out.order.Reference = OpeningReference(*i.To, *i.Mint)
	}

	if !out.order.needsReference() {
		return nil
	} else if given != "" && !client.IsGenerated(given) {
		return out.checkContinued()
	}

	box, err := out.payer.open(ctx, i.From, out.payer.HeightTimeout)
	if err != nil {
		return err
	}
	defer box.Close()

	notes := out.payer.notes(i.From)

	if given == "" {
		return out.choose(ctx, box, notes)
	}

	// The outbox itself stops equal payments only until a node has this one, and the command can fail after that.
	note, err := notes.add(given)
	if err != nil {
		return fmt.Errorf("noting the payment: %w", err)
	}

	return note.Close()
}

// checkContinued returns an [*UnfinishedError] if a new reference equals a payment of 0.10.0 that a command has
// continued without success. The outbox no longer stops it then, although that job can still come back.
func (out *Outcome) checkContinued() error {
	files, err := os.ReadDir(string(out.payer.notes(out.order.Intent.From)))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("looking for an unfinished command: %w", err)
	}

	if own, _, _ := out.reader().Lookup(out.order.Reference); own != nil { // Sending reports errors.
		return nil
	}

	for _, file := range files {
		if !client.IsGenerated(file.Name()) {
			continue
		}

		signed, _, err := out.reader().Lookup(file.Name())
		if err != nil {
			return fmt.Errorf("looking for an unfinished command: %w", err)
		} else if signed != nil && client.AreEqual(signed.Intent, out.order.Intent) {
			return &UnfinishedError{Reference: file.Name(), Earlier: signed}
		}
	}

	return nil
}

// choose continues an equal payment if the user wants that, and otherwise makes a reference.
func (out *Outcome) choose(ctx context.Context, box *client.Outbox, notes notes) error {
	earlier, err := notes.findEqual(box, out.order.Intent)
	if err != nil {
		return fmt.Errorf("looking for an unfinished command: %w", err)
	}

	if earlier != nil {
		if continues, err := out.payer.User.Continues(ctx, earlier); err != nil {
			return err
		} else if continues {
			out.order.Reference = earlier.Reference
			out.isUnnamed = true

			return nil
		}
	}

	reference := madePrefix + rand.Text()[:madeLength]

	note, err := notes.add(reference)
	if err != nil {
		return fmt.Errorf("noting the payment: %w", err)
	}

	if err := filelock.TryLock(note); err != nil {
		return fmt.Errorf("noting the payment: %w", errors.Join(err, note.Close()))
	}

	out.order.Reference = reference
	out.isUnnamed = true
	out.note = note

	return nil
}

// Find returns the wallets whose outboxes have a reference, each with what was last signed for it.
func Find(home string, n *intent.Network, reference string) (map[intent.Key]*intent.Signed, error) {
	dirs, err := os.ReadDir(filepath.Dir(OutboxDir(home, n, intent.Key{})))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the home's outboxes: %w", err)
	}

	found := map[intent.Key]*intent.Signed{}

	for _, dir := range dirs {
		wallet, err := intent.ParseKey(dir.Name())
		if err != nil {
			continue
		}

		signed, _, err := client.ReadOutbox(OutboxDir(home, n, wallet)).Lookup(reference)
		if err != nil {
			return nil, err
		} else if signed != nil {
			found[wallet] = signed
		}
	}

	return found, nil
}

// Forget gives up a wallet's reference, so that it stops no equal command and can be signed anew. One that the home
// has seen settled stays paid.
func (p *Payer) Forget(ctx context.Context, wallet intent.Key, reference string) error {
	box, err := p.open(ctx, wallet, p.Timeout)
	if err != nil {
		return err
	}
	defer box.Close()

	_, isSettled, err := box.Lookup(reference, nil)

	switch {
	case err != nil:
		return err
	case isSettled && !canHaveNote(reference):
		return usererr.Input.Errorf("%q is settled, so it stays paid; another payment needs another reference", reference)
	case !isSettled:
		err = box.Forget(reference)
	}

	return errors.Join(err, p.notes(wallet).remove(reference))
}
