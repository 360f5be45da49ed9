package keys

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"filippo.io/age"
	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/usererr"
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

// sealed reports whether a text is encrypted by age, with or without armour.
func sealed(b []byte) bool {
	return bytes.HasPrefix(bytes.TrimSpace(b), []byte(armor.Header)) || bytes.HasPrefix(b, []byte("age-encryption.org/"))
}

// unseal returns the text of a file, decrypted if it is sealed. It refuses work factors above work.
func unseal(path string, b []byte, ask Passphrase, work int) ([]byte, error) {
	if !sealed(b) {
		return b, nil
	}
	if ask == nil {
		return nil, fmt.Errorf("%s: %w; pass --passphrase-file FILE (or /dev/fd/N for an open descriptor), or run it at a "+
			"terminal, which asks", path, ErrSealed)
	}

	pass, err := ask(path)
	if err != nil {
		return nil, fmt.Errorf("the passphrase of %s: %w", path, err)
	}

	id, err := age.NewScryptIdentity(pass)
	if err != nil {
		return nil, fmt.Errorf("%s: %w: it is empty", path, ErrPassphrase)
	}

	id.SetMaxWorkFactor(work)
	var in io.Reader = bytes.NewReader(b)
	if bytes.HasPrefix(bytes.TrimSpace(b), []byte(armor.Header)) {
		in = armor.NewReader(bytes.NewReader(bytes.TrimSpace(b)))
	}

	text, err := age.Decrypt(in, id)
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
	to, err := age.NewScryptRecipient(passphrase)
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

	if _, ok := parseKeypair(b); !ok {
		if _, err := parseVRF(path, b); err != nil {
			return fmt.Errorf("%s: %w: it is neither a Solana keypair nor a VRF key; nothing was changed", path, ErrDamaged)
		}
	}

	b, err = seal(b, passphrase, work)
	if err != nil {
		return err
	}
	if err := write(path+".sealed", b); err != nil {
		return err
	}
	if err := os.Rename(path+".sealed", path); err != nil {
		return fmt.Errorf("sealing: %w", err)
	}

	return syncDir(filepath.Dir(path))
}

// PassphraseFile returns the passphrase in the first line of a file. A file on disk must be private. A pipe, such as /dev/fd/3, is not checked.
func PassphraseFile(path string) (string, error) {
	info, err := os.Stat(path)
	if err != nil {
		return "", fmt.Errorf("the file with the passphrase: %w", err)
	}

	if info.Mode().IsRegular() {
		if err := private(path, 0o600); err != nil {
			return "", err
		}
	}

	f, err := os.Open(path)
	if err != nil {
		return "", fmt.Errorf("the file with the passphrase: %w", err)
	}

	defer f.Close()
	line, err := bufio.NewReader(io.LimitReader(f, maxPassphrase+1)).ReadString('\n') // A pipe may stay open.
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("reading %s: %w", path, err)
	}

	line = strings.TrimSuffix(strings.TrimSuffix(line, "\n"), "\r")
	if line == "" || len(line) > maxPassphrase {
		return "", fmt.Errorf("%s: %w: its first line must have 1 to %d bytes", path, ErrPassphrase, maxPassphrase)
	}

	return line, nil
}
