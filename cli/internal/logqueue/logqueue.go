// Package logqueue keeps a slow or absent reader of the log from stopping the program that writes it.
package logqueue

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/notify"
)

const (
	// maxBytes bounds the queue. It holds some thousand lines, which a node logs in many minutes.
	maxBytes = 1 << 20

	// closeWait bounds the wait for the last lines. Supervisors allow ten seconds or more for a stop.
	closeWait = 2 * time.Second
)

// A Writer passes writes on to another writer, in order, from its own goroutine. It drops a write
// that does not fit into the queue or that fails, and counts its lines. It is safe for concurrent use.
type Writer struct {
	out       io.Writer
	wake      notify.Notifier // wake signals that the queue is not empty, or closed.
	recovered notify.Notifier // recovered signals that the reader has taken all that was queued.
	done      chan struct{}

	mu      sync.Mutex
	queue   [][]byte
	size    int // size is the number of bytes that are queued or being written.
	dropped uint64
	closed  bool
}

// New returns a Writer that writes to out. The caller must close it.
func New(out io.Writer) *Writer {
	w := &Writer{out: out, wake: notify.New(), recovered: notify.New(), done: make(chan struct{})}
	go w.forward()
	return w
}

// Write queues p or drops it. It never blocks and never fails.
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed || w.size+len(p) > maxBytes {
		w.dropped += countLines(p)
		return len(p), nil
	}

	w.queue = append(w.queue, bytes.Clone(p))
	w.size += len(p)
	w.wake.Notify()
	return len(p), nil
}

// Dropped returns the number of lines that were dropped.
func (w *Writer) Dropped() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.dropped
}

// ReportGaps logs how many lines were dropped whenever the reader has caught up, until ctx ends.
func (w *Writer) ReportGaps(ctx context.Context, log *slog.Logger) {
	var reported uint64
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.recovered:
		}

		if dropped := w.Dropped(); dropped > reported {
			log.Warn("lines of this log were dropped, because its reader did not take them", "lines", dropped-reported)
			reported = dropped
		}
	}
}

// Close waits up to closeWait until the queue is written. If the reader stalls for longer, the
// goroutine stays blocked in its write, which cannot be interrupted.
func (w *Writer) Close() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.wake.Notify()

	select {
	case <-w.done:
	case <-time.After(closeWait):
	}
}

// forward writes the queue until the Writer is closed.
func (w *Writer) forward() {
	defer close(w.done)
	for range w.wake {
		w.mu.Lock()
		batch, closed := w.queue, w.closed
		w.queue = nil
		w.mu.Unlock()

		for _, p := range batch {
			_, err := w.out.Write(p)
			w.release(p, err)
		}
		if closed {
			return
		}
	}
}

// release frees the capacity of a write that has ended with err.
func (w *Writer) release(p []byte, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.size -= len(p)
	if err != nil {
		w.dropped += countLines(p)
	} else if w.size == 0 {
		w.recovered.Notify()
	}
}

func countLines(p []byte) uint64 { return uint64(max(1, bytes.Count(p, []byte("\n")))) }
