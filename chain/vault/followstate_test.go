package vault

import (
	"bytes"
	"testing"

	"github.com/fxamacker/cbor/v2"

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

// A state of version 5 is read. What is written lacks requests that a reader of version 5 needs, so
// it must have a version which that reader refuses.
func TestAFollowerOfVersion5IsReadAndNotWritten(t *testing.T) {
	a, founding := NewAddresses(intent.Key{1}, intent.Hash{2}), &Founding{Members: []Member{{Weight: 1}}}
	f := NewFollower(a, founding)
	f.ApplyEvent(&ledger.Event{Tag: ledger.EventRequest, Number: 1, Amount: 1})

	var s followState
	if err := cbor.Unmarshal(f.Encode(), &s); err != nil || s.V <= 5 {
		t.Fatalf("got version %d, %v, want one above 5", s.V, err)
	}
	s.V = 5
	old, err := cbor.Marshal(s)
	if err != nil {
		t.Fatal(err)
	}
	if read, err := DecodeFollower(old, a, founding); err != nil || !bytes.Equal(read.Encode(), f.Encode()) {
		t.Errorf("got another follower, or the error %v, want the one of version 5", err)
	}
}
