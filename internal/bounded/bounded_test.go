package bounded

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

func wantError(t *testing.T, what string, err error, want string) {
	t.Helper()
	if _, ok := errors.AsType[*userfile.Error](err); !ok || !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want an error of the file with %q", what, err, want)
	}
}

// zeros is an input without an end.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) { return copy(b, bytes.Repeat([]byte("0"), len(b))), nil }

func TestReadingStopsAtTheLimit(t *testing.T) {
	for _, size := range []int{0, 1, 2047, 2048, 2049} {
		path, text := filepath.Join(t.TempDir(), "file"), strings.Repeat("x", size)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		for name, read := range map[string]func() ([]byte, error){
			"ReadFile": func() ([]byte, error) { return ReadFile(path, 2048) },
			"ReadAll":  func() ([]byte, error) { return ReadAll(strings.NewReader(text), 2048) },
			"Limit":    func() ([]byte, error) { return io.ReadAll(userfile.Limit(strings.NewReader(text), 2048)) },
		} {
			if got, err := read(); size > 2048 {
				wantError(t, name, err, "the limit is 2 KiB")
			} else if err != nil || string(got) != text {
				t.Errorf("%s: got %d bytes, %v, want %d", name, len(got), err, size)
			}
		}
	}

	_, err := ReadAll(zeros{}, 1<<20)
	wantError(t, "an endless input", err, "1 MiB")
	if _, err := ReadAll(iotest.ErrReader(io.ErrUnexpectedEOF), 10); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("a broken input: got %v, want its error", err)
	}
}
