package testnet

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/testnet/internal/sealed"
)

// Names of what is in a home only while a backup is made or restored.
const (
	spoolPattern = "backup-*.part"
	stagingDir   = "restore.part"
)

// A restoration describes how a home was filled from a backup.
type restoration struct {
	// ID is drawn for each restore. Friends' nodes start over when it changes.
	ID string `json:"id"`
	// Backup is the SHA-256 of the backup's encrypted content.
	Backup intent.Hash `json:"backup"`
	// Unannounced is set until the testnet has been public again.
	Unannounced bool `json:"unannounced,omitempty"`
}

// Backup writes a whole testnet, sealed with a passphrase and a work factor of scrypt. A public testnet that
// runs is paused while its home is copied, and continues while w is written.
func Backup(ctx context.Context, home, passphrase string, work int, w io.Writer) error {
	if _, err := foundedHome(home); err != nil {
		return err
	}

	spool, err := os.CreateTemp(home, spoolPattern)
	if err != nil {
		return fmt.Errorf("beginning the backup: %w", err)
	}

	_ = os.Remove(spool.Name()) // Where an open file can be removed, a killed backup leaves nothing.
	defer os.Remove(spool.Name())
	defer spool.Close()

	names := []string{settingsFile, networkFile, faucetFile, requestsFile, chainDir, walletDir, nodeDir, clientDir}
	pack := func() error { return sealed.Pack(ctx, spool, os.DirFS(home), names, passphrase, work) }
	if err := whilePaused(ctx, home, pack); err != nil {
		return err
	}

	_, err = io.Copy(w, io.NewSectionReader(spool, 0, math.MaxInt64))
	return err
}

// IsBackup reports whether a testnet's backup comes next. It consumes nothing.
func IsBackup(in *bufio.Reader) bool {
	begin, _ := in.Peek(len(sealed.Magic)) // A shorter input is none.
	return string(begin) == sealed.Magic
}

// CheckBackup returns an error unless a backup is whole and opens with the passphrase.
func CheckBackup(backup io.Reader, passphrase string) error {
	_, err := sealed.Check(backup, passphrase)
	return err
}

// Restore fills a home that has no testnet with a backup. It reports false, and changes nothing, if that very
// backup has filled the home before. It does not wait for the end of the input, which a provider's shell never sends.
func Restore(home string, backup io.Reader, passphrase string) (filled bool, err error) {
	if s, err := foundedHome(home); err == nil {
		sum, err := sealed.Check(backup, passphrase)
		if err == nil && sum != s.Restored.Backup {
			err = usererr.InUse.Errorf("--home: %s holds a testnet already; restore into a new home", home)
		}
		return false, err
	}

	if err := cmp.Or(checkHome(home), os.MkdirAll(home, 0o700)); err != nil {
		return false, err
	}

	unlock, err := lockHome(home)
	if err != nil {
		return false, err
	}
	defer unlock()

	if s, err := loadSettings(home); err != nil || (s != nil && s.Founded) {
		return false, cmp.Or[error](err, &InUseError{Home: home})
	}

	staging := filepath.Join(home, stagingDir)
	err = errors.Join(restoreThrough(staging, home, backup, passphrase), os.RemoveAll(staging))
	return err == nil, err
}

// restoreThrough unpacks a backup into a directory, and moves it to the home. The settings come last, so that
// the home is either whole or holds no testnet.
func restoreThrough(staging, home string, backup io.Reader, passphrase string) error {
	if err := cmp.Or(os.RemoveAll(staging), os.MkdirAll(filepath.Join(staging, logDir), 0o700)); err != nil {
		return err
	}

	if err := platform.Restrict(home); err != nil { // The keys inherit that.
		return err
	}

	sum, err := sealed.Unpack(backup, passphrase, staging)
	if err != nil {
		return err
	}

	s, err := foundedHome(staging)
	if err != nil {
		return err
	}

	entries, err := os.ReadDir(staging)
	if err != nil {
		return err
	}

	for _, e := range slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return e.Name() == settingsFile }) {
		to := filepath.Join(home, e.Name())
		if err := removeUnfinished(to); err != nil {
			return err
		}
		if err := os.Rename(filepath.Join(staging, e.Name()), to); err != nil {
			return err
		}
	}

	s.Restored = restoration{ID: rand.Text(), Backup: sum, Unannounced: true}
	return s.save(home)
}

// awaitBackup waits until Restore has filled the home, if the options ask for that. It reports false if ctx ends.
func awaitBackup(ctx context.Context, o *Options) (there bool, err error) {
	if !o.AwaitBackup {
		return true, nil
	}
	if s, err := loadSettings(o.Home); err != nil || (s != nil && s.Founded) {
		return err == nil, err
	}

	// Package akash looks for the first three words in the container's log.
	fmt.Fprintf(o.Out, "waiting for keys and state: paradox testnet restore FILE --home %s\n", o.Home)
	return pollUntil(ctx, func() bool {
		if _, err := foundedHome(o.Home); err != nil {
			return false
		}

		unlock, err := lockHome(o.Home)
		if err == nil {
			unlock()
		}
		return !errors.Is(err, usererr.InUse)
	}), nil
}
