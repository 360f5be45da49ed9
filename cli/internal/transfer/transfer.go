// Package transfer watches a stream of any length: it shows its progress, and ends it when it stalls.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
)

// barAfter is the number of bytes after which the bar appears. So it follows the questions for a stream's keys.
const barAfter = 64 << 10

// ErrStalled means that no byte has passed for too long.
var ErrStalled = errors.New("the transfer has stalled")

// Config describes a transfer.
type Config struct {
	// Name precedes the bar.
	Name string
	// Size is about the number of bytes, or 0 if that is not known.
	Size int64
	// MaxStall is the longest time without progress, or 0 if there is no limit.
	MaxStall time.Duration
	// Terminal shows the bar. Nil means that there is none.
	Terminal io.Writer
}

// A Meter counts the bytes of a transfer. Its methods are safe for concurrent use.
type Meter struct {
	cfg    Config
	ctx    context.Context
	stalls *time.Timer // stalls is nil without a limit.

	mu     sync.Mutex // mu guards the fields below.
	passed int64
	bars   *mpb.Progress // bars and bar are nil until the bar appears.
	bar    *mpb.Bar
}

// Run calls do, whose context ends when the meter has counted nothing for MaxStall.
func Run(ctx context.Context, cfg Config, do func(context.Context, *Meter) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	m := &Meter{cfg: cfg, ctx: ctx}
	defer m.removeBar()

	if cfg.MaxStall > 0 {
		m.stalls = time.AfterFunc(cfg.MaxStall, func() { cancel(ErrStalled) })
		defer m.stalls.Stop()
	}

	err := do(ctx, m)
	if err != nil && errors.Is(context.Cause(ctx), ErrStalled) {
		return fmt.Errorf("%w for %s; run this again", ErrStalled, cfg.MaxStall)
	}

	return err
}

func (m *Meter) count(n int) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if n > 0 && m.stalls != nil {
		m.stalls.Reset(m.cfg.MaxStall)
	}

	m.passed += int64(n)
	if m.cfg.Terminal == nil || m.passed < barAfter {
		return
	}

	if m.bars == nil {
		m.bars = mpb.New(mpb.WithOutput(m.cfg.Terminal))
		m.bar = m.bars.AddBar(0, // A bar with a total would end there, and the size is an estimate.
			mpb.PrependDecorators(decor.Name(m.cfg.Name+" "), decor.CurrentKibiByte("% .1f")))
	}

	m.bar.SetTotal(max(m.cfg.Size, m.passed), false)
	m.bar.SetCurrent(m.passed)
}

func (m *Meter) removeBar() {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.bars != nil {
		m.bar.Abort(true)
		m.bars.Wait()
	}
}

// Reader returns a reader that counts, and fails once the transfer has ended. r must not block for long.
func (m *Meter) Reader(r io.Reader) io.Reader { return reader{meter: m, from: r} }

type reader struct {
	meter *Meter
	from  io.Reader
}

func (r reader) Read(p []byte) (int, error) {
	if err := r.meter.ctx.Err(); err != nil {
		return 0, err
	}

	n, err := r.from.Read(p)
	r.meter.count(n)

	return n, err
}

// Writer returns a writer that counts, and fails as soon as the transfer ends. A write to a pipe cannot be cancelled,
// so it then stays blocked until the process exits.
func (m *Meter) Writer(w io.Writer) io.Writer { return &writer{meter: m, to: w} }

// maxWrite bounds a single write, so that a slow line shows progress.
const maxWrite = 32 << 10

type writer struct {
	meter *Meter
	to    io.Writer
	part  []byte // part is a copy of what is being written, since a blocked write outlasts its caller.
}

func (w *writer) Write(p []byte) (written int, _ error) {
	for written < len(p) {
		if err := w.meter.ctx.Err(); err != nil {
			return written, err
		}

		w.part = append(w.part[:0], p[written:min(len(p), written+maxWrite)]...)
		done := make(chan error, 1)

		go func() {
			_, err := w.to.Write(w.part)
			done <- err
		}()

		select {
		case <-w.meter.ctx.Done():
			return written, w.meter.ctx.Err()
		case err := <-done:
			if err != nil {
				return written, err
			}
		}

		written += len(w.part)
		w.meter.count(len(w.part))
	}

	return written, nil
}
