package keys

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A key file may be sealed: its text encrypted to a passphrase by age (scrypt), in age's armour. `age -d` opens it and
// `age -p -a` makes one.

// ErrSealed means that a key needs a passphrase and none was given, ErrPassphrase that the given one is wrong.
var (
	ErrSealed     = usererr.Unusable.Errorf("the key is sealed with a passphrase")
	ErrPassphrase = usererr.Unusable.Errorf("the passphrase does not open it")
)

// A Passphrase returns the passphrase of a sealed file, and may ask a person for it. A nil Passphrase means that there is none.
type Passphrase func(path string) (string, error)

const (
	// SealWork is the scrypt work factor (a power of two) of new files, age's own: about a second and 256 MiB.
	SealWork = 18
	// maxWork bounds the work that a file can cause: four times that of SealWork, and a gigabyte of memory.
	maxWork = 20
	// maxPassphrase is far longer than a typed passphrase.
	maxPassphrase = 1 << 10
)

// binaryHeader begins a file of age without armour.
const binaryHeader = "age-encryption.org/"

// sealed reports whether a text is encrypted by age, with or without armour.
func sealed(b []byte) bool {
	_, found := userfile.AgeArmour(b)
	return found || bytes.HasPrefix(b, []byte(binaryHeader))
}

// unarmour returns the file of age in a sealed text.
func unarmour(b []byte) ([]byte, error) {
	if !bytes.HasPrefix(b, []byte(binaryHeader)) {
		text, _ := userfile.AgeArmour(b)
		if text == nil {
			return nil, fmt.Errorf("%w: its end is missing; copy it from its first line to its last line", ErrDamaged)
		}

		var err error
		if b, err = io.ReadAll(armor.NewReader(bytes.NewReader(text))); err != nil {
			return nil, fmt.Errorf("%w: characters are missing or changed; copy it again", ErrDamaged)
		}
	}

	if bytes.Contains(b, []byte("\n-> X25519 ")) || bytes.Contains(b, []byte("\n-> ssh-")) {
		return nil, fmt.Errorf("%w: it is encrypted to a recipient, not a passphrase; open it with age -d -i", ErrForm)
	}
	return b, nil
}

// unseal returns the text of a file, decrypted if it is sealed. It refuses work factors above work.
func unseal(path string, b []byte, ask Passphrase, work int) ([]byte, error) {
	if !sealed(b) {
		return b, nil
	}
	b, err := unarmour(b)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	if ask == nil {
		return nil, fmt.Errorf("%s: %w; pass --passphrase-file FILE (or /dev/fd/N for an open descriptor), or run it at a "+
			"terminal, which asks", path, ErrSealed)
	}

	pass, err := ask(path)
	if err != nil {
		return nil, fmt.Errorf("the passphrase of %s: %w", path, err)
	}

	var identities []age.Identity
	for _, spelling := range spellings(pass) {
		id, err := age.NewScryptIdentity(spelling)
		if err != nil {
			return nil, fmt.Errorf("%s: %w: it is empty", path, ErrPassphrase)
		}
		id.SetMaxWorkFactor(work)
		identities = append(identities, id)
	}

	text, err := age.Decrypt(bytes.NewReader(b), identities...)
	if none := (*age.NoIdentityMatchError)(nil); errors.As(err, &none) {
		return nil, fmt.Errorf("%s: %w", path, ErrPassphrase)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: opening it: %w; restore it from your backup", path, err)
	}

	out, err := io.ReadAll(io.LimitReader(text, maxFile))
	if err != nil {
		return nil, fmt.Errorf("%s: opening it: %w; restore it from your backup", path, err)
	}

	return out, nil
}

// seal encrypts the text of a key file.
func seal(text []byte, passphrase string, work int) ([]byte, error) {
	to, err := age.NewScryptRecipient(CleanPassphrase(passphrase))
	if err != nil {
		return nil, fmt.Errorf("a passphrase: %w", err)
	}

	to.SetWorkFactor(work)
	var out bytes.Buffer
	a := armor.NewWriter(&out)
	w, err := age.Encrypt(a, to)
	if err != nil {
		return nil, fmt.Errorf("sealing: %w", err)
	}
	if _, err = w.Write(text); err == nil {
		err = errors.Join(w.Close(), a.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("sealing: %w", err)
	}

	return out.Bytes(), nil
}

// Seal encrypts a key file with a passphrase, in one step: the file is always complete in either form. The old unencrypted data may still be
// on the disk. A key that must never be stored unencrypted has to be created sealed.
func Seal(path, passphrase string, work int) error {
	b, err := read(path)
	if err != nil {
		return err
	}
	if sealed(b) {
		return fmt.Errorf("%s: %w already", path, ErrSealed)
	}

	if key, err := parseKeypair(b); err == nil {
		b = solanaText(key)
	} else if _, notVRF := parseVRF(path, b); notVRF == nil {
		b = []byte(keyText(b) + "\n")
	} else {
		return fmt.Errorf("%s: %w; nothing was changed", path, err)
	}

	b, err = seal(b, passphrase, work)
	if err != nil {
		return err
	}

	if path, err = filepath.EvalSymlinks(path); err != nil { // or else the target would stay in clear
		return fmt.Errorf("sealing: %w", err)
	}
	if err := write(path+".sealed", b); err != nil {
		return err
	}
	if err := platform.Rename(path+".sealed", path); err != nil {
		return fmt.Errorf("sealing: %w", err)
	}

	return platform.SyncDir(filepath.Dir(path))
}
