package transfer

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStallEndsATransfer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const parts = 100

		line, sender := io.Pipe()
		defer line.Close()

		go func() {
			for range parts {
				<-time.After(59 * time.Second)
				io.CopyN(io.Discard, line, maxWrite)
			}
		}()

		begin := time.Now()
		written := 0

		err := Run(t.Context(), Config{MaxStall: time.Minute}, func(_ context.Context, m *Meter) (err error) {
			written, err = m.Writer(sender).Write(make([]byte, 2*parts*maxWrite))

			return err
		})

		want := parts*59*time.Second + time.Minute
		if took := time.Since(begin); !errors.Is(err, ErrStalled) || written != parts*maxWrite || took != want {
			t.Errorf("got %v after %d bytes and %s, want %v after %d and %s",
				err, written, took, ErrStalled, parts*maxWrite, want)
		}
	})
}

func TestABarAppearsOnlyForALargeStream(t *testing.T) {
	for size, want := range map[int]bool{barAfter - 1: false, 4 * barAfter: true} {
		cfg := Config{Name: "moving", Size: 2 * barAfter, Terminal: io.Discard}

		err := Run(t.Context(), cfg, func(_ context.Context, m *Meter) error {
			_, err := io.Copy(io.Discard, m.Reader(strings.NewReader(strings.Repeat("x", size))))
			if got := m.bar != nil && m.bar.Current() == int64(size); got != want {
				t.Errorf("%d bytes: got a bar that has counted them: %t, want %t", size, got, want)
			}

			return err
		})
		if err != nil {
			t.Error(err)
		}
	}
}
