package draft_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/wire"
)

func TestANodeWithoutPeersDraftsWithdrawalsFromAnyPage(t *testing.T) {
	needs.Time(t)

	c := newCounter(t)

	later := make([]intent.Key, vault.PageEntries)
	for i := range later {
		later[i] = intent.Key{1, byte(i), byte(i >> 8)}
	}

	_, err := c.chain.OpenEntriesBy(t.Context(), key(bank), address(gem), later)
	c.must(err)

	c.isBehind = true
	c.events = nil
	c.has(alice, 60, 40)
	c.refuses(ask(newcomer, wire.MoveRequest, 1), "has no entry")
	c.do(alice, ask(alice, wire.MoveRequest, 25))

	c.lacksState = true
	c.endDelay()
	c.do(alice, ask(alice, wire.MoveWithdraw, 0))
	c.has(alice, 35, 65)

	_, err = c.VaultItems(t.Context(), address(alice))
	c.must(err)
}

func TestANodeThatIsBehindFindsAReopenedEntry(t *testing.T) {
	c := newCounter(t)
	c.isBehind = true

	c.do(alice, ask(alice, wire.MoveRequest, vault.Everything))
	c.endDelay()
	c.must(c.chain.Close(t.Context(), nil, address(gem), key(alice), 1))

	want := c.open(alice, alice)
	if got := c.has(alice, 0, 100).Entry.Number; got != want {
		t.Errorf("got entry %d, want %d", got, want)
	}
}
