package p2p

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestAPeerMustKeepTheLeastRate(t *testing.T) {
	const steps = 100

	for name, c := range map[string]struct {
		burst, piece int
		// pause is the peer's before each piece, and work is this side's after it.
		pause, work time.Duration
		want        error
		took        time.Duration
	}{
		"the least rate":       {piece: leastRate, pause: time.Second, took: steps * time.Second},
		"a slow disk here":     {piece: 1, work: time.Minute, took: steps * time.Minute},
		"silence":              {piece: 1, pause: time.Hour, want: ErrTooSlow, took: downloadStall},
		"a burst and silence":  {burst: 1 << 24, piece: 1, pause: time.Hour, want: ErrTooSlow, took: downloadStall},
		"a third of that rate": {piece: leastRate, pause: 3 * time.Second, want: ErrTooSlow, took: 14 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			aborted := make(chan struct{})
			p := pace{abort: func() { close(aborted) }}
			began := time.Now()

			slowly := func([]byte) (int, error) {
				select {
				case <-aborted:
					return 0, io.ErrClosedPipe
				case <-time.After(c.pause):
					return c.piece, nil
				}
			}

			_, err := p.move(func([]byte) (int, error) { return c.burst, nil }, nil)
			for i := 0; i < steps && err == nil; i++ {
				_, err = p.move(slowly, nil)

				<-time.After(c.work)
			}

			if took := time.Since(began); !errors.Is(err, c.want) || took != c.took {
				t.Errorf("%s: got %v after %s, want %v after %s", name, err, took, c.want, c.took)
			}
		})
	}
}
