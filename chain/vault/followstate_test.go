package vault

import (
	"bytes"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A follower reads what it wrote, however many requests are open, and writes none that a height has
// acknowledged.
func TestAFollowerWithManyRequests(t *testing.T) {
	a, founding := NewAddresses(intent.Key{1}, intent.Hash{2}), &Founding{Members: []Member{{Weight: 1}}}
	f := NewFollower(a, founding)
	empty := len(f.Encode())

	const requests = 1<<17 + 1 // more than the CBOR decoder takes by default
	for i := range uint32(requests) {
		f.ApplyEvent(&ledger.Event{Tag: ledger.EventRequest, Number: uint64(i + 1), Entry: i, Amount: 1})
	}
	written := f.Encode()
	if read, err := DecodeFollower(written, a, founding); err != nil || !bytes.Equal(read.Encode(), written) {
		t.Errorf("got another follower, or the error %v, want the one that was written", err)
	}

	f.ApplyEvent(&ledger.Event{Tag: ledger.EventSettled, Number: requests + 1, Height: 1})
	if got := len(f.Encode()); got != empty {
		t.Errorf("after a height: got %d bytes, want %d, as without requests", got, empty)
	}
}
