package logqueue

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
)

func TestEveryLineArrivesInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got, want bytes.Buffer
		w := New(&got)
		for i := range 1000 {
			fmt.Fprintln(io.MultiWriter(w, &want), "line", i)
		}
		w.Close()

		if got.String() != want.String() || w.Dropped() != 0 {
			t.Errorf("got %d bytes and %d dropped lines, want %d and 0", got.Len(), w.Dropped(), want.Len())
		}
	})
}

func TestAStalledReaderLosesLinesAndLearnsHowMany(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, out := io.Pipe()
		w := New(out)
		defer w.Close()
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go w.ReportGaps(ctx, slog.New(slog.NewTextHandler(w, nil)))

		const size, extra = 1 << 10, 7
		for range maxBytes/size + extra {
			fmt.Fprintln(w, strings.Repeat("x", size-1))
		}
		if got := w.Dropped(); got != extra {
			t.Errorf("got %d dropped lines, want %d", got, extra)
		}

		lines := bufio.NewScanner(reader)
		for range maxBytes/size + 1 {
			lines.Scan()
		}
		if got, want := lines.Text(), fmt.Sprint("lines=", extra); !strings.HasSuffix(got, want) {
			t.Errorf("got %q after the queued lines, want it to end in %q", got, want)
		}
	})
}

func TestCloseGivesUpOnAStalledReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reader, out := io.Pipe()
		w := New(out)
		fmt.Fprintln(w, "never read")
		w.Close()

		reader.Close()
		synctest.Wait()
		if got := w.Dropped(); got != 1 {
			t.Errorf("got %d dropped lines after the reader has gone, want 1", got)
		}
	})
}
