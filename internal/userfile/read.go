package userfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// TooLarge returns the error for an input of more than limit bytes.
func TooLarge(limit int64) *Error {
	size := fmt.Sprintf("%d bytes", limit)
	switch {
	case limit%(1<<20) == 0:
		size = fmt.Sprintf("%d MiB", limit>>20)
	case limit%(1<<10) == 0:
		size = fmt.Sprintf("%d KiB", limit>>10)
	}
	return &Error{Problem: "it is too large: the limit is " + size + "; is this the right file?"}
}

// ReadFile returns the bytes of a file of at most limit bytes. Its errors name the file.
func ReadFile(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path) //nolint:gosec // The user chooses the file.
	if err != nil {
		return nil, err
	}
	defer f.Close()

	b, err := ReadAll(f, limit)
	if e, ok := err.(*Error); ok { //nolint:errorlint // The errors of f name the file already.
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
			return nil, TooLarge(limit)
		}
	}

	// The parts are joined at the end, so that an endless input takes no more memory than the limit.
	const maxPart = 1 << 20
	var parts [][]byte
	for size, total := first+1, int64(0); ; size = min(total, maxPart) {
		part := make([]byte, min(size, limit+1-total))
		n, err := fill(r, part)
		parts, total = append(parts, part[:n]), total+int64(n)

		switch {
		case total > limit:
			return nil, TooLarge(limit)
		case errors.Is(err, io.EOF) && len(parts) == 1:
			return parts[0], nil
		case errors.Is(err, io.EOF):
			return bytes.Join(parts, nil), nil
		case err != nil:
			return nil, err
		}
	}
}

// fill reads until b is full or r fails. Unlike io.ReadFull it returns the error of r as it is,
// so that a broken download does not look like a short file.
func fill(r io.Reader, b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		var more int
		more, err = r.Read(b[n:])
		n += more
	}
	return n, err
}

// Limit returns a reader that fails with the error of [TooLarge] after limit bytes.
func Limit(r io.Reader, limit int64) io.Reader { return &limited{r: r, limit: limit} }

// A limited is the reader that Limit returns.
type limited struct {
	r           io.Reader
	limit, read int64
}

// Read implements io.Reader.
func (l *limited) Read(b []byte) (int, error) {
	n, err := l.r.Read(b[:min(int64(len(b)), max(l.limit-l.read, 1))])
	if l.read += int64(n); l.read > l.limit {
		return 0, TooLarge(l.limit)
	}
	return n, err
}
