package p2p

import (
	"errors"
	"net"
	"runtime"
	"testing"
	"weak"

	"github.com/libp2p/go-libp2p/core/network"
)

// A fullStream has bytes that nobody has read.
type fullStream struct {
	network.Stream

	_ [256 << 10]byte
}

func (*fullStream) Close() error { return nil }
func (*fullStream) Reset() error { return nil }

func TestAnEndedConnectionKeepsNoStream(t *testing.T) {
	for name, end := range map[string]func(*streamConn) error{"Close": (*streamConn).Close, "Reset": (*streamConn).Reset} {
		stream := new(fullStream)
		kept := weak.Make(stream)
		c := newStreamConn(stream, nil, nil)

		if err := end(c); err != nil {
			t.Fatal(err)
		}

		runtime.GC()

		if _, err := c.Read(nil); kept.Value() != nil || !errors.Is(err, net.ErrClosed) {
			t.Errorf("after %s: got %v and the stream kept: %t, want it closed and gone", name, err, kept.Value() != nil)
		}
	}
}
