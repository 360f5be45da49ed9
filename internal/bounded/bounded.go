// Package bounded reads files and streams up to a limit, and leaves their bytes alone. Package userfile parses
// them.
package bounded

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// ReadFile returns the bytes of a file of at most limit bytes. Its errors name the file.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path) //nolint:gosec // The user chooses the file.
	if err != nil {
		return nil, err
	}
	defer f.Close()

	b, err := ReadAll(f, limit)
	if e, ok := err.(*userfile.Error); ok { //nolint:errorlint // The errors of f name the file already.
		return nil, fmt.Errorf("%s: %w", path, e)
	}
	return b, err
}

// ReadAll returns the bytes of an input of at most limit bytes. A regular file that is too large
// is not read at all.
func ReadAll(r io.Reader, limit int64) ([]byte, error) {
	first := int64(bytes.MinRead)
	if f, ok := r.(*os.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			first = info.Size()
		}
		if first > max(limit, bytes.MinRead) {
			return nil, userfile.TooLarge(limit)
		}
	}

	// The parts are joined at the end, so that an endless input takes no more memory than the limit.
	const maxPart = 1 << 20
	var parts [][]byte
	for size, total := first+1, int64(0); ; size = min(total, maxPart) {
		part := make([]byte, min(size, limit+1-total))
		n, err := userfile.Fill(r, part)
		parts, total = append(parts, part[:n]), total+int64(n)

		switch {
		case total > limit:
			return nil, userfile.TooLarge(limit)
		case errors.Is(err, io.EOF) && len(parts) == 1:
			return parts[0], nil
		case errors.Is(err, io.EOF):
			return bytes.Join(parts, nil), nil
		case err != nil:
			return nil, err
		}
	}
}
