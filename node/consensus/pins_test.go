package consensus

import (
	"context"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// abandoningBlocks stores a second root beside each that a build writes, and names that one, as an attempt does that is not proposed.
type abandoningBlocks struct{ batch.Blocks }

func (b abandoningBlocks) Put(ctx context.Context, owner string, data []byte) (ledger.CID, error) {
	if _, err := b.Blocks.Put(ctx, owner, data); err != nil {
		return "", err
	}
	return b.Blocks.Put(ctx, owner, []byte("abandoned"))
}

func TestARootThatIsNotProposedIsUnpinned(t *testing.T) {
	m := newMember(t, 1)
	rich, poor := m.wallets()
	m.do(func() {
		cfg := m.Executor.Config
		cfg.Blocks = abandoningBlocks{m.blocks}
		m.Executor = batch.New(cfg)
	})
	m.settled(m.take(m.pay(rich, poor, 1000)))

	var root ledger.CID
	var got []ledger.CID
	m.do(func() { root = m.Engine.settled.batch })
	m.must(m.blocks.Pins(batch.PinOwner(1), func(c ledger.CID) bool { got = append(got, c); return true }))
	if len(got) != 2 || !slices.Contains(got, root) {
		t.Errorf("got the pins %v, want the root %s and its bundle", got, root)
	}
}
