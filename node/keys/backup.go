package keys

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// files are a node's key files, in the order in which they are written.
func files() []string { return []string{MemberFile, VRFFile, FeePayerFile} }

// Backup returns a node's keys as one text that age decrypts with the passphrase. The text can be shown on a screen and copied. It does not
// contain the vote log, because an old log is useless; a member without its log does not vote for a height.
func Backup(dir string, ask Passphrase, passphrase string, work int) ([]byte, error) {
	k, err := Load(dir, ask)
	if err != nil {
		return nil, err
	}
	vrf, err := open(filepath.Join(dir, VRFFile), ask)
	if err != nil {
		return nil, err
	}

	all := map[string]string{
		MemberFile: string(solanaText(k.Member)), FeePayerFile: string(solanaText(k.FeePayer)), VRFFile: keyText(vrf) + "\n",
	}
	b, err := json.Marshal(all)
	if err != nil {
		return nil, fmt.Errorf("a backup: %w", err)
	}

	return seal(b, passphrase, work)
}

// Restore writes the keys of a backup to a home that has none, in one step.
func Restore(dir string, backup []byte, ask Passphrase) (*Keys, error) {
	return restore(dir, backup, ask, maxWork)
}

// RestoreAfter is Restore, and calls prepare once the backup has opened. The keys appear only if it succeeds.
func RestoreAfter(dir string, backup []byte, ask Passphrase, prepare func() error) (*Keys, error) {
	return restoreAfter(dir, backup, ask, maxWork, prepare)
}

func restore(dir string, backup []byte, ask Passphrase, work int) (*Keys, error) {
	return restoreAfter(dir, backup, ask, work, func() error { return nil })
}

func restoreAfter(dir string, backup []byte, ask Passphrase, work int, prepare func() error) (*Keys, error) {
	if err := refuseKeys(dir); err != nil {
		return nil, err
	}
	all, err := openBackup(backup, ask, work)
	if err != nil {
		return nil, err
	}

	return (&Opened{files: all}).RestoreAfter(dir, prepare)
}

// CheckBackup returns an error unless a backup opens and holds a node's keys. It writes nothing.
func CheckBackup(backup []byte, ask Passphrase) error {
	_, err := openBackup(backup, ask, maxWork)
	return err
}

// Restored returns the keys in dir if a restore of this backup has put them there, and otherwise ErrExists. It
// writes those that an interrupted restore has left out.
func Restored(dir string, backup []byte, ask Passphrase) (*Keys, error) {
	all, err := openBackup(backup, ask, maxWork)
	if err != nil {
		return nil, err
	}

	for _, name := range files() {
		text, err := read(filepath.Join(dir, name))
		if err != nil && !errors.Is(err, ErrMissing) {
			return nil, err
		}
		if len(text) > 0 && string(text) != all[name] {
			return nil, fmt.Errorf("%s: %w, and they are not the backup's: take another home", dir, ErrExists)
		}
	}

	if !slices.ContainsFunc(files(), func(name string) bool { return exists(filepath.Join(dir, name)) }) {
		return nil, fmt.Errorf("%s: %w, and they are not the backup's: take another home", dir, ErrExists)
	}
	if err := writeMissing(dir, all); err != nil {
		return nil, err
	}
	return Load(dir, nil)
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// openBackup returns the key files in a backup, by their names.
func openBackup(backup []byte, ask Passphrase, work int) (map[string]string, error) {
	if len(backup) > maxFile || !sealed(backup) {
		return nil, usererr.Mark(ErrDamaged,
			usererr.Remedy(errors.New("the backup is incomplete or was changed"),
				"use everything that `paradox keys backup` printed, from its first line to its last"))
	}

	if err := CheckUnmoved(backup); err != nil {
		return nil, err
	}

	text, err := unseal("the backup", backup, ask, work)
	if err != nil {
		return nil, err
	}

	if _, err := parseKeypair(text); err == nil {
		return nil, fmt.Errorf("the backup: %w: it is one sealed key, which --key takes, and not a node's keys", ErrForm)
	}
	all := map[string]string{}
	if err := json.Unmarshal(text, &all); err != nil || len(all) != len(files()) {
		return nil, fmt.Errorf("the backup: %w: it holds no node's keys", ErrDamaged)
	}
	return all, nil
}

// replace writes key files beside dir, by their names, and then puts them in its place.
func replace(dir string, all map[string]string) (*Keys, error) {
	if !vacate(dir) {
		return fillInPlace(dir, all)
	}

	beside := filepath.Clean(dir) + ".restored"
	if err := os.RemoveAll(beside); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(beside, 0o700); err != nil {
		return nil, fmt.Errorf("making the directory: %w", err)
	}

	for _, name := range files() {
		if err := write(filepath.Join(beside, name), []byte(all[name])); err != nil {
			return nil, err
		}
	}

	k, err := Load(beside, nil)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("the backup: %w", err), os.RemoveAll(beside))
	}

	return k, publish(beside, dir)
}
