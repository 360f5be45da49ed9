package overload

import (
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// freeBytes is what each request holds without charge, so that a single payment never competes for bytes.
	freeBytes = 16 << 10
	// addressGrace is how long a connection may keep the server waiting before a newcomer of the same address replaces
	// it. The wallets of a classroom connect at one moment, and those that are too many must get a 429, not a reset.
	addressGrace = time.Second
	// idleGrace is how long a connection must have been without a request before it goes ahead of all that have one.
	// A younger one may be about to send its first.
	idleGrace = time.Second
	// spareShare is the part of the connections that is spare, one in spareShare. So many stay free of the server's own
	// work, and so many more can be open while they are answered 429.
	spareShare = 8
)

// A Budget bounds the connections of HTTP servers, and the bytes of the requests and answers that these hold.
//
// When either runs out, the budget closes the connection that has been idle longest, or else the one that has kept a
// server waiting longest. For bytes it chooses among their holders. A stranger must therefore outrun honest clients to
// harm them, which takes a flood.
//
// A server waits for a client whenever no handler runs, and while a handler reads the body or writes the answer.
// The waits of one request add up, so a trickle gains nothing. The handler's own work does not count, and is never
// interrupted. A connection that a handler hijacks leaves the budget.
type Budget struct {
	maxConns, maxBytes int
	refuser            *Refuser

	mu        sync.Mutex
	conns     map[*conn]struct{}
	addresses map[address]int // addresses counts the conns of each address that has a limit.
	bytes     int             // bytes is the sum of the charges of conns.
	working   int             // working counts the conns that are not waiting.
	evictions uint64
}

// An address is a client of one listener. Its prefix is the zero value if it has no limit of its own.
type address struct {
	listener *listener
	prefix   netip.Prefix
}

// NewBudget returns a budget of so many connections and bytes.
func NewBudget(conns, bytes int) *Budget {
	return &Budget{
		maxConns: conns, maxBytes: bytes, refuser: NewRefuser(conns / spareShare),
		conns: map[*conn]struct{}{}, addresses: map[address]int{},
	}
}

// IsBusy reports whether the handlers' own work holds so many connections that only the spare ones are left. A server
// that then refuses all work but probes can always answer those.
func (b *Budget) IsBusy() bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.working > b.maxConns-b.maxConns/spareShare
}

// IsOverdrawn reports whether more bytes are held than the budget has. That lasts while handlers at work hold them.
func (b *Budget) IsOverdrawn() bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.bytes > b.maxBytes
}

// Evictions returns how many connections the budget has closed.
func (b *Budget) Evictions() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.evictions
}

// admit adds a connection, in place of the longest waiter if necessary. It returns nil if there is none to replace.
func (b *Budget) admit(raw net.Conn, from address, perAddress int) *conn {
	var victim *conn

	defer func() { // It runs after the unlock.
		if victim != nil {
			victim.abort()
		}
	}()

	b.mu.Lock()
	defer b.mu.Unlock()

	isAddressFull := from.prefix.IsValid() && b.addresses[from] >= perAddress
	if isAddressFull || len(b.conns) >= b.maxConns {
		victim = b.evict(func(c *conn) bool {
			return !isAddressFull || (c.from == from && time.Since(c.since) >= addressGrace)
		})
		if victim == nil {
			return nil
		}
	}

	c := &conn{Conn: raw, budget: b, from: from, since: time.Now()}
	b.conns[c] = struct{}{}

	if from.prefix.IsValid() {
		b.addresses[from]++
	}

	return c
}

// update applies a change to the state of a connection, and then closes holders of bytes until the rest fits.
func (b *Budget) update(c *conn, change func(*state)) {
	if c.hasLeft.Load() {
		return
	}

	for _, victim := range b.apply(c, change) {
		victim.abort()
	}
}

// apply is the part of update that holds the lock. It returns the connections to close.
func (b *Budget) apply(c *conn, change func(*state)) (victims []*conn) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if c.hasLeft.Load() {
		return nil
	}

	before := c.state
	change(&c.state)
	b.count(before, -1)
	b.count(c.state, 1)

	switch {
	case before.isWaiting() && !c.isWaiting():
		c.waited = time.Since(c.since)
	case !before.isWaiting() && c.isWaiting():
		c.since = time.Now().Add(-c.waited)
	}

	if before.phase != c.phase {
		c.since = time.Now()
		c.waited = 0
	}

	// An answer is built already, so closing its connection gains nothing until the client has shown itself to be slow.
	isSpared := c.answer > before.answer

	for b.bytes > b.maxBytes && b.charge(c.state) > b.charge(before) {
		victim := b.evict(func(other *conn) bool { return b.charge(other.state) > 0 && (other != c || !isSpared) })
		if victim == nil {
			break
		}

		victims = append(victims, victim)
	}

	return victims
}

// charge returns the bytes that count for a connection. The largest answer leaves half of the budget to the others.
func (b *Budget) charge(s state) int { return min(max(s.held+s.answer-freeBytes, 0), b.maxBytes/2) }

// count adds a state to the sums if sign is 1, and subtracts it if sign is -1.
func (b *Budget) count(s state, sign int) {
	b.bytes += sign * b.charge(s)

	if !s.isWaiting() {
		b.working += sign
	}
}

// evict removes and returns the candidate that goes first, or nil. The caller holds the lock, and aborts the connection
// after it has unlocked.
func (b *Budget) evict(isCandidate func(*conn) bool) *conn {
	var longest *conn

	now := time.Now()

	for c := range b.conns {
		if c.isWaiting() && (longest == nil || c.goesBefore(longest, now)) && isCandidate(c) {
			longest = c
		}
	}

	if longest != nil {
		longest.isEvicted.Store(true)
		b.remove(longest)
		b.evictions++
	}

	return longest
}

// release takes a connection out of the budget, if it is still in it.
func (b *Budget) release(c *conn) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if !c.hasLeft.Load() {
		b.remove(c)
	}
}

func (b *Budget) remove(c *conn) {
	c.hasLeft.Store(true)
	delete(b.conns, c)
	b.count(c.state, -1)

	b.addresses[c.from]--
	if b.addresses[c.from] <= 0 {
		delete(b.addresses, c.from)
	}
}
