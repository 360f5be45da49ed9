package admission

import (
	"sync"
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
)

const (
	// wireSize and textSize are room for the wire form and the text of a payment in bytes, so that a list rarely allocates twice.
	wireSize = 320
	textSize = 448
	// stride is the number of intents that a goroutine checks at a time: enough work to be worth the hand-over.
	stride = 16
)

// A Checked is an intent with the result of its check. Its text is rendered and hashed once, by read; the later steps use it.
type Checked struct {
	id       intent.ID
	signed   *intent.Signed
	wire     []byte
	text     []byte // what the wallet signed; nil if the intent was verified before
	known    bool   // the pool or the records have it
	verified bool   // the signature was verified, and holds
	err      error  // nil: good. An *intent.Error of state or time: ignored, not the sender's fault.

	pass mempool.Pass
}

func (c *Checked) candidate() mempool.Candidate {
	return mempool.Candidate{ID: c.id, Signed: c.signed, Wire: c.wire, Pass: c.pass}
}

// withWires returns decoded intents with their wire bytes.
func withWires(list []*intent.Signed) []Checked {
	out, room := make([]Checked, len(list)), make([]byte, 0, len(list)*wireSize)
	for i, s := range list {
		out[i].signed, out[i].wire = s, s.AppendEncode(room)
		room = out[i].wire[len(out[i].wire):]
	}
	return out
}

// read completes intents that have their wire bytes, and may be decoded. It renders their texts and makes the first checks of
// docs/spec/intent.md, which need no state: bytes and network file. It also looks up which intents are known, for which it asks the cached state
// before the disk.
func (a *Admitter) read(list []Checked) {
	now := a.Clock().UnixMilli()
	a.onAllCores(len(list), func(from, to int) {
		room := make([]byte, 0, (to-from)*textSize)
		for i := from; i < to; i++ {
			room = a.readOne(&list[i], room, now)
		}
	})
}

// readOne reads an intent. Its text goes into the capacity of room; readOne returns the rest. now is in unix milliseconds.
func (a *Admitter) readOne(c *Checked, room []byte, now int64) []byte {
	if pooled, ok := a.Pool.ByWire(c.wire); ok {
		c.id, c.signed, c.known, c.verified = pooled.ID, pooled.Signed, true, true
		return room
	}

	if id, s, ok := a.Verifier.ByWire(c.wire); ok {
		c.id, c.signed, c.verified = id, s, true
	} else {
		if c.err = a.render(c, room); c.err != nil {
			return room
		}
		room = c.text[len(c.text):]
	}

	pooled := a.Pool.Known(c.id) // first, because an intent has its outcome before it leaves the pool
	c.pass = a.Pool.Precheck(c.signed, now)
	c.known = pooled || a.hasOutcome(c)
	return room
}

// render decodes an intent that this node has not seen, renders its text into room, hashes it and checks it against the network file.
func (a *Admitter) render(c *Checked, room []byte) (err error) {
	if c.signed == nil {
		if c.signed, err = intent.Decode(c.wire); err != nil {
			return err
		}
	}
	if c.text, err = c.signed.AppendText(room, a.Network); err != nil {
		return err
	}
	c.id = intent.TextID(c.text)
	return c.signed.Check(a.Network)
}

// hasOutcome reports whether an intent has left the pool. For a new intent, that takes no read of the disk.
func (a *Admitter) hasOutcome(c *Checked) bool {
	height, admitted := c.pass.Height()
	return (!admitted || a.Outcomes.MayHaveOutcome(c.id, height)) && a.Outcomes.HasOutcome(c.id)
}

// verify makes the next checks, of intents that are good so far and not known: cheap look-ups in the state, then the signature.
func (a *Admitter) verify(list []Checked) {
	a.onAllCores(len(list), func(from, to int) {
		for i := from; i < to; i++ {
			c := &list[i]
			if c.err != nil || c.known {
				continue
			}
			if c.pass == (mempool.Pass{}) {
				c.err = a.Pool.CheckCheap(c.signed)
			}
			if c.err == nil && !c.verified {
				c.err = a.verifySignature(c)
			}
		}
	})
}

// verifySignature verifies one signature, and counts that, unless the check of a proposal has verified it since it was read.
func (a *Admitter) verifySignature(c *Checked) error {
	if _, _, ok := a.Verifier.ByWire(c.wire); ok {
		c.verified = true
		return nil
	}
	a.Metrics.Verified.WithLabelValues("door").Inc()
	err := a.Verifier.Verify(c.id, c.signed, c.wire, c.text)
	c.verified = err == nil
	return err
}

// onAllCores calls do for the parts of a list of n, on all cores if that pays. do must write to its own part only.
//
// All lists of a node together occupy no more goroutines than there are cores. Hundreds of requests come at once, and with a goroutine for each of
// their parts the messages of a round would wait in the scheduler behind all of them.
func (a *Admitter) onAllCores(n int, do func(from, to int)) {
	part := func(from int) {
		a.cores <- struct{}{}
		defer func() { <-a.cores }()
		do(from, min(from+stride, n))
	}
	if n <= stride {
		part(0)
		return
	}

	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(cap(a.cores), (n+stride-1)/stride) {
		workers.Go(func() {
			for from := int(next.Add(stride)) - stride; from < n; from = int(next.Add(stride)) - stride {
				part(from)
			}
		})
	}
	workers.Wait()
}
