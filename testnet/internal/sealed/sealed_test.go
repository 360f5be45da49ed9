package sealed

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

const passphrase = "a long passphrase"

func packed(t *testing.T) []byte {
	t.Helper()

	f, err := os.Create(filepath.Join(t.TempDir(), "backup"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	home := fstest.MapFS{"nodes/a/key": {Data: []byte("secret")}, "logs/a": {}}
	if err := Pack(t.Context(), f, home, []string{"nodes", "absent"}, passphrase, 1); err != nil {
		t.Fatal(err)
	}

	b, err := os.ReadFile(f.Name())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestABackupUnpacksWithoutAnEndOfInput(t *testing.T) {
	dir := t.TempDir()
	endless := io.MultiReader(bytes.NewReader(packed(t)), iotest.ErrReader(errors.New("read beyond the backup")))
	if _, err := Unpack(endless, passphrase, dir); err != nil {
		t.Fatal(err)
	}

	if got, err := os.ReadFile(filepath.Join(dir, "nodes", "a", "key")); string(got) != "secret" {
		t.Errorf("got %q and %v, want the file", got, err)
	}
}

func TestACutBackupAndAWrongPassphraseAreRefused(t *testing.T) {
	b := packed(t)
	for size := range b {
		if _, err := Check(bytes.NewReader(b[:size]), passphrase); !errors.Is(err, usererr.Input) {
			t.Errorf("%d of %d bytes: got %v, want bad input", size, len(b), err)
		}
	}

	if _, err := Check(bytes.NewReader(b), "another"); !strings.Contains(fmt.Sprint(err), "passphrase does not open") {
		t.Errorf("got %v, want the passphrase blamed", err)
	}
}

func FuzzNoFileLeavesItsDirectory(f *testing.F) {
	for _, name := range []string{"nodes/key", "../key", "/key"} {
		var b bytes.Buffer

		archive := tar.NewWriter(&b)
		archive.WriteHeader(&tar.Header{Name: name})
		archive.Close()
		f.Add(b.Bytes())
	}

	f.Fuzz(func(t *testing.T, archive []byte) {
		var b bytes.Buffer

		zipped := gzip.NewWriter(&b)
		zipped.Write(archive)
		zipped.Close()

		readArchive(&b, func(name string, _ io.Reader) error {
			if !filepath.IsLocal(name) {
				t.Errorf("got %q, want a name within the directory", name)
			}
			return nil
		})
	})
}
