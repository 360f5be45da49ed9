// Package sealed is the format of a testnet's backup: the line in Magic, a length as a little-endian u64, and
// that many bytes of a gzipped tar archive that age has encrypted with a passphrase. The length lets a reader
// finish without an end of input.
package sealed

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"filippo.io/age"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

const (
	// Magic begins every backup.
	Magic      = "paradox testnet backup 1\n"
	headerSize = int64(len(Magic) + 8)

	// maxWork bounds the memory that a backup can make scrypt use, to 1 GiB.
	maxWork = 20
	// maxBytes and maxFiles bound what a backup unpacks to. A public testnet's node keeps 1 GiB of history.
	maxBytes = 256 << 30
	maxFiles = 1 << 20
)

// Pack writes the files and directories with some names, as far as they exist.
func Pack(ctx context.Context, w io.WriterAt, from fs.FS, names []string, passphrase string, work int) error {
	recipient, err := age.NewScryptRecipient(userfile.CleanPassphrase(passphrase))
	if err != nil {
		return usererr.Input.Wrap(err)
	}

	recipient.SetWorkFactor(work)

	body := io.NewOffsetWriter(w, headerSize)
	encrypted, err := age.Encrypt(body, recipient)
	if err != nil {
		return err
	}

	zipped, _ := gzip.NewWriterLevel(encrypted, gzip.BestSpeed) // The level is valid.
	archive := tar.NewWriter(zipped)

	for _, name := range names {
		if err := addTree(ctx, archive, from, name); err != nil {
			return fmt.Errorf("copying %s: %w", name, err)
		}
	}
	if err := errors.Join(archive.Close(), zipped.Close(), encrypted.Close()); err != nil {
		return err
	}

	size, _ := body.Seek(0, io.SeekCurrent) // It only reads a counter.
	_, err = w.WriteAt(binary.LittleEndian.AppendUint64([]byte(Magic), uint64(size)), 0)
	return err
}

// addTree adds the regular files at and below a name. It follows links, and passes over sockets.
func addTree(ctx context.Context, archive *tar.Writer, from fs.FS, name string) error {
	info, err := fs.Stat(from, name)

	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil || ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case info.Mode().IsRegular():
		return addFile(archive, from, name, info.Size())
	case !info.IsDir():
		return nil
	}

	entries, err := fs.ReadDir(from, name)
	for _, e := range entries {
		if err := addTree(ctx, archive, from, name+"/"+e.Name()); err != nil {
			return err
		}
	}
	return err
}

func addFile(archive *tar.Writer, from fs.FS, name string, size int64) error {
	f, err := from.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()

	if err := archive.WriteHeader(&tar.Header{Name: name, Size: size, Mode: 0o600}); err != nil {
		return err
	}

	_, err = io.CopyN(archive, f, size)
	return err
}

// Check reads a whole backup, and returns the SHA-256 of its encrypted bytes.
func Check(r io.Reader, passphrase string) ([sha256.Size]byte, error) {
	return read(r, passphrase, func(string, io.Reader) error { return nil })
}

// Unpack is Check, and writes the files into a directory. After an error, some of them may be there.
func Unpack(r io.Reader, passphrase, dir string) ([sha256.Size]byte, error) {
	return read(r, passphrase, func(name string, content io.Reader) error {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}

		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}

		_, err = io.Copy(f, content)
		return errors.Join(err, f.Sync(), f.Close(), atomicfile.SyncDir(filepath.Dir(path)))
	})
}

// A visitor takes one file of a backup. Its name does not lead out of a directory.
type visitor func(name string, content io.Reader) error

func read(r io.Reader, passphrase string, visit visitor) (sum [sha256.Size]byte, err error) {
	header := make([]byte, headerSize)
	if _, err := io.ReadFull(r, header); err != nil || string(header[:len(Magic)]) != Magic {
		return sum, usererr.Remedy(usererr.Input.Errorf("this is not a testnet's backup"),
			"use a file that `paradox testnet backup` has written")
	}

	identity, err := age.NewScryptIdentity(userfile.CleanPassphrase(passphrase))
	if err != nil {
		return sum, usererr.Input.Wrap(err)
	}

	identity.SetMaxWorkFactor(maxWork)

	hash := sha256.New()
	size := min(binary.LittleEndian.Uint64(header[len(Magic):]), maxBytes)
	plain, err := age.Decrypt(io.TeeReader(io.LimitReader(r, int64(size)), hash), identity)
	if _, wrong := errors.AsType[*age.NoIdentityMatchError](err); wrong {
		return sum, usererr.Input.Errorf("the passphrase does not open the backup")
	}
	if err == nil {
		err = readArchive(plain, visit)
	}
	if _, ofDisk := errors.AsType[*fs.PathError](err); err != nil && !ofDisk {
		err = usererr.Input.Errorf("the backup is damaged or incomplete: %w", err)
	}
	return [sha256.Size]byte(hash.Sum(nil)), err
}

func readArchive(zipped io.Reader, visit visitor) error {
	plain, err := gzip.NewReader(zipped)
	if err != nil {
		return err
	}

	limited := io.LimitReader(plain, maxBytes)
	archive := tar.NewReader(limited)
	left := int64(maxBytes) // A sparse file is larger than its part of the archive.

	for range maxFiles {
		h, err := archive.Next()

		switch {
		case errors.Is(err, io.EOF):
			_, err = io.Copy(io.Discard, limited) // The checksums come last.
			return err
		case err != nil:
			return err
		case h.Typeflag != tar.TypeReg || !filepath.IsLocal(h.Name) || h.Size > left:
			return fmt.Errorf("%.100q cannot be a file of a testnet", h.Name)
		}

		left -= h.Size
		if err := visit(h.Name, archive); err != nil {
			return err
		}
	}
	return fmt.Errorf("it has more than %d files", maxFiles)
}
