package cli

import (
	"context"
	"errors"
	"io"
	"time"
)

// maxStall is how long a stream that has begun may stay silent. A provider's shell never closes
// standard input, so a transfer that broke off would otherwise keep the database locked forever.
const maxStall = 2 * time.Minute

// errStalled means that a stream stopped before its end.
var errStalled = errors.New("standard input stopped in the middle of the file; send it again")

// A stallingReader fails when its input has begun and then delivers nothing for maxStall.
type stallingReader struct {
	ctx     context.Context
	in      io.Reader
	begun   bool
	stalled bool // The abandoned read still owns the input, so no further read may start.
}

func (r *stallingReader) Read(p []byte) (int, error) {
	if r.stalled {
		return 0, errStalled
	}
	if !r.begun {
		r.begun = true
		return r.in.Read(p)
	}

	ctx, cancel := context.WithTimeout(r.ctx, maxStall)
	defer cancel()
	n, err := interruptibleReader{ctx, r.in}.Read(p)
	if r.stalled = errors.Is(err, errInterrupted) && r.ctx.Err() == nil; r.stalled {
		return n, errStalled
	}

	return n, err
}
