package userfile

import (
	"fmt"
	"io"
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

// Fill reads until b is full or r fails. Unlike io.ReadFull it returns the error of r as it is,
// so that a broken download does not look like a short file.
func Fill(r io.Reader, b []byte) (n int, err error) {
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
