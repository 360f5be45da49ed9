package wallet

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

const (
	// reportWait bounds the reads that serve only the report of an operation.
	reportWait = 5 * time.Second
	// namedLandings bounds the transactions that an error names.
	namedLandings = 6
)

// An operation is what one command or request knows about the cluster's progress. It travels in a context, so
// operations that share a client or a pool never wait for each other.
type operation struct {
	mu sync.Mutex
	// least is the slot that a read of accounts must have reached. It never falls.
	least uint64
	// own is the slot of the newest transaction that the operation's wallets are known to have landed. own <= least.
	own uint64
	// staleSince is when a read first fell short of least. It is zero once one has reached it.
	staleSince time.Time
	// turn selects the endpoint of a pool that has last reached least.
	turn uint

	// began is when the endpoint first named its slot, and first is that slot. Both are zero before that.
	began time.Time
	first uint64
	// isRechecked is set once least is some seconds past first.
	isRechecked bool

	// landed describes the first namedLandings of the count transactions that have landed. last is the newest.
	landed []string
	count  int
	last   solana.Signature
}

type operationKey struct{}

// Begin returns a context whose calls form one operation, unless ctx has one already. Each read of an operation shows
// the transactions that the operation has landed before it, through any client, or fails with [ErrStale].
func Begin(ctx context.Context) context.Context {
	ctx, _ = begin(ctx)

	return ctx
}

func begin(ctx context.Context) (context.Context, *operation) {
	if op, ok := ctx.Value(operationKey{}).(*operation); ok {
		return ctx, op
	}

	op := &operation{}

	return context.WithValue(ctx, operationKey{}, op), op
}

// operationOf returns a context's operation, or an empty one.
func operationOf(ctx context.Context) *operation {
	_, op := begin(ctx)

	return op
}

// require makes later reads reach a slot. isOwn is set if a transaction of the operation's wallets is in it.
func (op *operation) require(slot uint64, isOwn bool) {
	op.mu.Lock()
	defer op.mu.Unlock()

	if slot > op.least {
		op.least = slot
		op.staleSince = time.Time{}
	}

	if isOwn {
		op.own = max(op.own, slot)
	}
}

// slots returns least and own.
func (op *operation) slots() (least, own uint64) {
	op.mu.Lock()
	defer op.mu.Unlock()

	return op.least, op.own
}

// noteLanded records a transaction of the operation that has succeeded in a slot.
func (c *Client) noteLanded(ctx context.Context, u *underWay, slot uint64) {
	what := "transaction " + u.sig.String()

	if u.unit != nil {
		u.unit.hasLanded = true
		what += c.purposeOf(u.unit)

		for _, s := range u.unit.all() {
			c.rememberLanding(s.PublicKey(), slot)
		}
	}

	op := operationOf(ctx)
	op.require(slot, true)
	c.cfg.Landed(u.sig)

	op.mu.Lock()
	defer op.mu.Unlock()

	op.count++
	op.last = u.sig

	if len(op.landed) < namedLandings {
		op.landed = append(op.landed, what)
	}
}

// purposeOf returns a unit's instructions of the vault in parentheses, or "" if it has none.
func (c *Client) purposeOf(u *unit) string {
	var names []string

	for _, ix := range u.instructions {
		data, err := ix.Data()
		if err != nil || len(data) == 0 || ix.ProgramID() != c.cfg.Addresses.Program {
			continue
		}

		if name := vault.Tag(data[0]).String(); len(names) == 0 || names[len(names)-1] != name {
			names = append(names, name)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return " (" + strings.Join(names, ", ") + ")"
}

// LastLanded returns the newest transaction that a context's operation has landed, or the zero signature.
func LastLanded(ctx context.Context) solana.Signature {
	op := operationOf(ctx)

	op.mu.Lock()
	defer op.mu.Unlock()

	return op.last
}

// WithLanded adds to an error what the context's operation has landed before it.
func WithLanded(ctx context.Context, err error) error {
	op := operationOf(ctx)

	op.mu.Lock()
	defer op.mu.Unlock()

	if err == nil || op.count == 0 {
		return err
	}

	list := strings.Join(op.landed, ", ")
	if more := op.count - len(op.landed); more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}

	return fmt.Errorf("%w; already landed: %s", err, list)
}

// TryRead repeats a read that serves only a report, for a few seconds, and reports whether it has succeeded.
func TryRead(ctx context.Context, read func(context.Context) error) bool {
	ctx, cancel := context.WithTimeout(ctx, reportWait)
	defer cancel()

	pause := backoff.Pause{First: shortestPause, Longest: longPause}
	for read(ctx) != nil {
		if pause.Wait(ctx) != nil {
			return false
		}
	}

	return true
}
