package node

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	oldHeights  = 12
	oldDeposits = 600 // more than one page of a replay
	// fewHeights and fewEvents are what a new node of these tests re-executes and reads at most.
	fewHeights = 4
	fewEvents  = 100
)

// longPast lets member 0 settle heights, and wallets make many events of the vault.
func (w *onChain) longPast() {
	w.t.Helper()
	w.start(0)
	w.seenChain()
	a, b := w.people[0], w.people[1]
	for range oldHeights {
		w.settled(w.take(0, w.pay(a, b, 10)))
	}

	w.openRequests()
	one := wallet.EntryAmount{Owner: solana.PrivateKey(w.people[2].Key), Entry: w.entry[w.people[2].Public], Amount: 1}
	w.must(w.client.Mint(w.t.Context(), w.payer, w.mint, []wallet.Grant{{Owner: one.Owner.PublicKey(), Amount: oldDeposits}}))
	list := make([]wallet.EntryAmount, oldDeposits)
	for i := range list {
		list[i] = one
	}
	w.must(w.client.Deposit(w.t.Context(), w.payer, w.mint, list))
	w.settled(w.take(0, w.pay(a, b, 10)))
	w.seenChain()
}

// openRequests leaves in the vault all that a follower has to remember: a request of money, one of an item, and a purse whose newest entry is closed.
func (w *onChain) openRequests() {
	w.t.Helper()
	ctx, owner, gone := w.t.Context(), solana.PrivateKey(w.people[2].Key), solana.PrivateKey(seedKey("wallet", 9))
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, owner.PublicKey(), gone.PublicKey()))
	w.must(w.client.Request(ctx, w.payer, w.mint, []wallet.EntryAmount{{Owner: owner, Entry: w.entry[w.people[2].Public], Amount: 7}}))

	mint := solana.PrivateKey(seedKey("item", 0))
	w.must(w.client.CreateItem(ctx, w.payer, mint, owner.PublicKey()))
	item, err := w.client.Item(ctx, w.people[2].Public, intent.Key(mint.PublicKey()))
	w.must(err)
	w.must(w.client.DepositItemBy(ctx, w.payer, owner, item))
	w.must(w.client.RequestItemBy(ctx, w.payer, owner, intent.Key(mint.PublicKey())))

	entries, err := w.client.OpenEntriesBy(ctx, w.payer, w.mint, []intent.Key{intent.Key(gone.PublicKey())})
	w.must(err)
	entry := entries[intent.Key(gone.PublicKey())]
	w.must(w.client.Request(ctx, w.payer, w.mint, []wallet.EntryAmount{{Owner: gone, Entry: entry, Amount: vault.Everything}}))
	_, since := w.account()
	w.wait("the delay of the entry is over", func() bool { v, now := w.account(); return now.Time > since.Time+shortDelay && v.Pending == nil })
	w.must(w.client.Close(ctx, w.payer, w.mint, gone, entry))
}

// TestAStateHasWhatAFollowerRemembers: the follower made of a settled state is the one that has followed every event.
func TestAStateHasWhatAFollowerRemembers(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.longPast()
	s := w.nodes[0].status.Status().State
	events, err := w.nodes[0].watcher.Events(0, s.Cut().Number)
	w.must(err)

	want, opened := vault.NewFollower(w.addr, chain.Founding(w.file)), map[intent.Key]uint32{}
	for i := range events {
		want.ApplyEvent(&events[i])
		if events[i].Tag == ledger.EventOpen {
			opened[events[i].Mint]++
		}
	}
	got, err := vault.FollowerAt(w.addr, chain.Founding(w.file), s, opened)
	w.must(err)
	if !bytes.Equal(got.Encode(), want.Encode()) {
		t.Errorf("got the follower %x, want %x", got.Encode(), want.Encode())
	}

	_, counts, err := chain.ReadPurses(t.Context(), w.raw, w.addr, []intent.Key{w.mint})
	if err != nil || counts[0] != opened[w.mint] {
		t.Errorf("the purse's account: got %v entries given out, %v, want %d", counts, err, opened[w.mint])
	}
}

// late starts a node without a vote that takes the history as too long, and returns what stands between it and the chain.
func (w *onChain) late() *rpctest.Proxy {
	w.t.Helper()
	w.newcomer()
	return w.startLate()
}

// startLate starts the last node.
func (w *onChain) startLate() *rpctest.Proxy {
	w.t.Helper()
	p, err := rpctest.Start(w.server.URL())
	w.must(err)
	w.t.Cleanup(func() { w.must(p.Close()) })
	i := len(w.nodes) - 1
	cfg := w.config(i, true)
	cfg.Settings.Chain.RPC = []string{p.URL()}
	cfg.states = func(c *archive.StatesConfig) { c.Heights, c.Events = fewHeights, fewEvents }
	w.must(w.startConfig(i, cfg))
	return p
}

// TestANewObserverBeginsNearTheEnd: whatever the vault's history, a new node reads a few transactions and executes a few heights. It has the vault's
// earlier events of its peers afterwards.
func TestANewObserverBeginsNearTheEnd(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.longPast()
	proxy := w.late()
	n := w.nodes[1]
	w.wait("the new node is in step", func() bool { s := n.status.Status(); return s.Synced && s.Height > oldHeights })

	first, err := n.records.FirstComplete()
	w.must(err)
	if first <= oldHeights {
		t.Errorf("it has executed the heights from %d on, want none of the first %d", first, oldHeights)
	}
	if got, most := proxy.Calls("getTransaction"), 50; got > most {
		t.Errorf("it has read %d transactions, want at most %d", got, most)
	}

	w.wait("it has all events of the vault", func() bool { return n.watcher.LogStart() == 0 })
	own, err := n.backend.VaultEvents(t.Context(), wire.Page{Limit: 100})
	w.must(err)
	others, err := w.nodes[0].backend.VaultEvents(t.Context(), wire.Page{Limit: 100})
	w.must(err)
	for i := range others.Events {
		others.Events[i].Unverified = true // The new node has them from the member.
	}
	if fmt.Sprint(own.Events) != fmt.Sprint(others.Events) {
		t.Errorf("got the first events %v, want those of the member, %v", own.Events, others.Events)
	}

	w.settled(w.take(1, w.pay(w.people[0], w.people[1], 10))[:1])
	w.halt(1)
	w.start(1)
	w.seenChain()
	w.agreed(oldHeights + 2)
}

// TestAnImportedStateIsWhereTheEventsBegin: the same holds for a state from a file.
func TestAnImportedStateIsWhereTheEventsBegin(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.longPast()
	var file bytes.Buffer
	info, err := snapshot.Export(w.nodes[0].store, w.file, &file)
	w.must(err)
	w.newcomer()
	_, err = snapshot.ImportDir(w.dataDir(1), w.file, &file)
	w.must(err)

	proxy := w.startLate()
	w.wait("the new node is in step", func() bool { s := w.nodes[1].status.Status(); return s.Synced && s.Height >= info.Height })
	if got, most := proxy.Calls("getTransaction"), 50; got > most {
		t.Errorf("it has read %d transactions, want at most %d", got, most)
	}
	w.settled(w.take(1, w.pay(w.people[0], w.people[1], 10)))
}

// TestAForgedStateIsNotTaken: old members can sign any state for ever. A node that has only their word takes none, and votes and answers by none; when an
// honest peer comes, it begins at the vault's own.
func TestAForgedStateIsNotTaken(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.longPast()
	l := w.lies()
	w.halt(0)
	l.join(w.cluster)
	w.late()
	n := w.nodes[1]
	w.wait("the liar's state has come twice", func() bool { return l.asked.Load() > 1 })
	if s := n.status.Status(); s.Synced || s.Height != 0 || s.Events != 0 {
		t.Errorf("by a liar's word: got height %d, event %d, synced %v, want 0, 0, false", s.Height, s.Events, s.Synced)
	}

	w.peers = append(w.peers, n.host.Addrs()...)
	w.start(0)
	w.wait("the new node is in step", func() bool { return n.status.Status().Synced })
	w.seenChain()
	w.agreed(oldHeights + 1)
	if first, err := n.records.FirstComplete(); err != nil || first <= oldHeights {
		t.Errorf("it keeps the heights from %d on, %v, want none of the first %d", first, err, oldHeights)
	}
}
