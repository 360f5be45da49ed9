package keys

import (
	"bytes"
	"regexp"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// This file has what is special about the backups that a command makes by itself.

// MovedMark is the first line of such a backup once its node has moved. It is in the file so that it goes wherever the
// file is copied.
const MovedMark = "MOVED: the node of these keys has moved, and may vote from another home."

// ErrMovedBackup means that a backup has MovedMark.
var ErrMovedBackup = usererr.Input.Errorf("the node of this backup has moved, so restoring it could start a second " +
	"voter; only if no node has these keys any more, and no move file will be used, delete the file's first line")

// randomWork is a scrypt work factor that takes 1 MiB. A passphrase that cannot be guessed needs no more.
const randomWork = 10

// randomText matches what crypto/rand.Text returns, which has at least 128 bits.
var randomText = regexp.MustCompile(`^[A-Z2-7]{26,}$`)

// CheckUnmoved returns ErrMovedBackup if a text has MovedMark.
func CheckUnmoved(backup []byte) error {
	if bytes.Contains(userfile.DecodeStored(backup), []byte(MovedMark)) {
		return ErrMovedBackup
	}

	return nil
}

// RandomSealWork returns the work factor for a passphrase from crypto/rand.Text, and refuses one of another form.
func RandomSealWork(passphrase string) (int, error) {
	if !randomText.MatchString(passphrase) {
		return 0, usererr.Input.Errorf("the passphrase is not 26 or more random characters of base32")
	}

	return randomWork, nil
}
