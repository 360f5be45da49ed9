package node

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ipld/go-car/v2"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// dial makes a client of a node's API.
func (c *cluster) dial(i int) *client.Client {
	c.t.Helper()
	cl, err := client.New(c.nodes[i].api.Addr().String())
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(cl.Close)
	return cl
}

// read gets a path of a node's API.
func read[T any](c *cluster, i int, path string) *T {
	c.t.Helper()
	r, err := http.NewRequestWithContext(c.t.Context(), http.MethodGet, "http://"+c.nodes[i].api.Addr().String()+path, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		c.t.Fatal(err)
	}

	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	out := new(T)
	if err != nil || resp.StatusCode != http.StatusOK {
		c.t.Fatalf("%s: got status %d with %s, %v, want %d", path, resp.StatusCode, b, err, http.StatusOK)
	}
	if err := json.Unmarshal(b, out); err != nil {
		c.t.Fatalf("%s: got %s, want a %T: %v", path, b, out, err)
	}
	return out
}

// hand submits over HTTP and fails the test unless every intent is taken.
func (c *cluster) hand(cl *client.Client, list ...*intent.Signed) (ids []intent.ID) {
	c.t.Helper()
	got, err := cl.Submit(c.t.Context(), list)
	if err != nil {
		c.t.Fatal(err)
	}
	for i, r := range got {
		if r.State != client.Pending {
			c.t.Fatalf("intent %d: got %+v, want state %v", i, r, client.Pending)
		}
		ids = append(ids, *r.ID)
	}
	return ids
}

// sign signs an intent of a wallet with its next nonce.
func (c *cluster) sign(w *testWallet, i intent.Intent) *intent.Signed {
	c.t.Helper()
	w.Nonce++
	i.From, i.Nonce, i.Created = w.Public, w.Nonce, time.Now().Unix()
	i.Expires = i.Created + 600
	return c.signAs(w.Key, i)
}

// verifyProof believes a node nothing: the network file alone decides.
func (c *cluster) verifyProof(p *wire.Proof) {
	c.t.Helper()
	cert := &ledger.Certificate{Body: p.HeaderBody, View: p.Certificate.View}
	for _, s := range p.Certificate.Signatures {
		cert.Signatures = append(cert.Signatures, ledger.MemberSignature{Member: s.Member, Sig: s.Sig})
	}
	h, err := cert.Verify(c.file.Hash(), c.file.Members)
	if err != nil {
		c.t.Fatal(err)
	}

	proof := ledger.Proof{Leaf: p.Leaf, Index: p.Index, Size: p.Size}
	for _, d := range p.Path {
		proof.Path = append(proof.Path, intent.Hash(d))
	}
	if err := proof.Verify(h.OutcomeRoot); err != nil {
		c.t.Fatal(err)
	}
	if !bytes.Equal(p.Leaf, ledger.AcceptedLeaf(p.ID)) || h.Digest() != intent.Hash(p.Header.Digest) || h.Height != p.Height {
		c.t.Fatalf("the proof is of something else: %+v", p)
	}
}

func TestTheAPIServesReceipts(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	cl := c.dial(0)
	ctx := t.Context()
	var ids []intent.ID
	for range 3 {
		ids = append(ids, c.hand(cl, c.pay(a, b, 1000), c.pay(b, a, 10))...)
		c.settled(ids)
	}

	c.agreed(3)
	large := c.pay(b, a, 900_000_000)
	poor := c.hand(cl, large)
	if got, err := c.nodes[0].backend.Submit(ctx, []*intent.Signed{large}); err != nil || got[0].State != outcome.Pending || got[0].Waits == nil ||
		got[0].Waits.Code != intent.Uncovered || !strings.Contains(got[0].Waits.Detail, "the wallet has ") {
		t.Errorf("an intent larger than the balance: got %+v, %v, want it pending with the reason why it waits", got, err)
	}
	if got, err := cl.Intent(ctx, poor[0]); err != nil || got.Pending == nil || got.Pending.Code != intent.Uncovered {
		t.Errorf("its state, before a height has passed it over: got %+v, %v, want the same reason", got, err)
	}

	for _, id := range ids {
		s := read[wire.IntentStatus](c, 0, "/api/intents/"+id.String())
		if s.State != wire.Settled || s.ID != id || len(s.Settled.Transactions) == 0 || s.Settled.Slot == 0 ||
			s.Received == 0 || s.Accepted.Proof == nil {
			t.Fatalf("got %+v, want intent %s settled, with its transactions, their slot, a time and a proof", s, id)
		}
		if p := s.Progress; p == nil || p.Step != wire.StepFinal || p.Next != "" || p.Height != s.Accepted.Height ||
			p.Applied != p.Chunks {
			t.Errorf("the progress of a settled intent: got %+v, want the last step of height %d", p, s.Accepted.Height)
		}

		if back, err := intent.ParseJSON(s.Intent, c.net); err != nil || idIn(t, c, back) != id {
			t.Fatalf("%v: got %s, want no error and %v", err, s.Intent, id)
		}
		c.verifyProof(s.Accepted.Proof)
		c.verifyProof(read[wire.Proof](c, 0, fmt.Sprintf("/api/rounds/%d/proof/%s", s.Accepted.Height, id)))
	}

	again, err := cl.Submit(ctx, []*intent.Signed{c.pay(&testWallet{Key: a.Key, Public: a.Public}, b, 1000)})
	if err != nil || again[0].State != client.Settled && again[0].Code != intent.NonceUsed {
		t.Errorf("an intent that is settled, handed in again: got %+v, %v, want %s or code %s", again, err, client.Settled, intent.NonceUsed)
	}
	c.wait("the intent without cover has a reason", func() bool {
		s, err := cl.Intent(ctx, poor[0])
		return err == nil && s.State == client.Pending && s.Pending != nil && s.Pending.Code == intent.Uncovered && strings.HasPrefix(s.Pending.Detail, "needs ")
	})

	waits := read[wire.IntentStatus](c, 0, "/api/intents/"+poor[0].String()+"?members=true").Progress
	if waits == nil || waits.Step != wire.StepHeld || waits.Next != wire.NextFunds || waits.Height != 4 ||
		waits.Funds == nil || waits.Funds.Has != 2970 || waits.Funds.Needs <= 900_000_000 {
		t.Errorf("the progress of an intent without cover: got %+v, want it to wait for funds, with what it needs and the wallet has", waits)
	} else if want := (wire.Holders{Held: 1, Answered: 1, Members: 1}); *waits.Members != want {
		t.Errorf("members that have the intent: got %+v, want %+v", *waits.Members, want)
	}
	if _, err := cl.Intent(ctx, intent.ID{1}); !errors.Is(err, client.ErrUnknown) {
		t.Errorf("an intent that no node saw: got %v, want %v", err, client.ErrUnknown)
	}

	w, err := cl.Wallet(ctx, b.Public)
	if err != nil || len(w.Entries) != 1 || w.Entries[0].Balance != 3*1000-3*10 || w.Entries[0].Symbol != "USDC" {
		t.Errorf("got %+v %v, want no error, 1 entries, balance %v and symbol \"USDC\"", w, err, 3*1000-3*10)
	}
	if n, err := cl.Nonce(ctx, b.Public, b.Public); err != nil || n.Next != 5 || n.Floor != 3 {
		t.Errorf("got nonces %+v, %v, want next 5, floor 3", n, err)
	}
	c.history(a, b, ids)
	if got := read[wire.Wallet](c, 0, "/api/wallets/"+b.Public.String()); len(got.Pending) != 1 ||
		got.Pending[0] != poor[0] {
		t.Errorf("pending: got %v, want %v", got.Pending, poor)
	}
}

func idIn(t *testing.T, c *cluster, s *intent.Signed) intent.ID {
	t.Helper()
	id, err := s.ID(c.net)
	if err != nil {
		t.Fatal(err)
	}
	return id
}

// history reads a wallet's history in pages of two and compares with what the wallet did: it paid other with every second intent,
// and other paid it with those between.
func (c *cluster) history(w, other *testWallet, ids []intent.ID) {
	c.t.Helper()
	var events []string
	paid := map[string][]intent.ID{}
	after := ""
	for range 10 {
		p := read[wire.History](c, 0, "/api/wallets/"+w.Public.String()+"/history?limit=2&after="+after)
		for _, h := range p.History {
			if h.Type == "event" {
				events = append(events, h.Event)
				continue
			}

			want := map[string]uint64{wire.Outward: 1000, wire.Inward: 10}[h.Direction]
			if h.Kind != string(intent.Pay) || h.Height == 0 || h.Counterparty == nil || *h.Counterparty != other.Public ||
				h.Amount == nil || *h.Amount != want {
				c.t.Errorf("got %+v, want a payment of %d base units with %s", h, want, other.Public)
			}
			if h.State != wire.Settled || h.Time == 0 || h.Balance == nil {
				c.t.Errorf("got %+v, want a settled payment with its time and the balance after it", h)
			}
			paid[h.Direction] = append(paid[h.Direction], *h.ID)
		}
		if after = p.Next; after == "" {
			break
		}
	}

	if got, want := fmt.Sprint(events), "[deposit open]"; got != want {
		c.t.Errorf("got events %s, want %s", got, want)
	}

	now := read[wire.Wallet](c, 0, "/api/wallets/"+w.Public.String()).Entries[0].Balance

	for filter, want := range map[string]int{"direction=in": 4, "direction=out": 3, "kind=deposit": 1, "with=" + other.Public.String(): 6, "with=" + w.Public.String(): 0,
		"direction=in&kind=pay": 3, "until=1": 0, "since=1": 8} {
		got := read[wire.History](c, 0, "/api/wallets/"+w.Public.String()+"/history?"+filter)
		if len(got.History) != want {
			c.t.Errorf("history?%s: got %d entries, want %d", filter, len(got.History), want)
		}
		if filter == "since=1" && *got.History[0].Balance != now {
			c.t.Errorf("the newest entry has the balance %d, want the wallet's own, %d", *got.History[0].Balance, now)
		}
	}
	for direction, want := range map[string][]intent.ID{wire.Outward: {ids[4], ids[2], ids[0]},
		wire.Inward: {ids[5], ids[3], ids[1]}} {
		if got := paid[direction]; !slices.Equal(got, want) {
			c.t.Errorf("history, %s: got %v, want %v", direction, got, want)
		}
	}
}

func TestTheAPIShowsRoundsAndBatches(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	cl := c.dial(0)
	ctx := t.Context()
	events := make(chan wire.RoundEvent, 16)
	reading, stop := context.WithCancel(ctx)
	done := make(chan struct{})

	go func() {
		defer close(done)
		_ = cl.Events(reading, func(name string, data []byte) bool {
			var e wire.RoundEvent
			if kind := wire.EventKind(name); (kind == wire.EventRound || kind == wire.EventSettled) &&
				json.Unmarshal(data, &e) == nil {
				events <- e
			}
			return true
		}) // it ends with reading
	}()

	defer func() { stop(); <-done }()
	c.wait("the stream is open", func() bool { return listening(c.nodes[0]) })
	for range 3 {
		c.settled(c.hand(cl, c.pay(a, b, 1000), c.pay(b, a, 10)))
	}
	top := c.agreed(3)
	if e := <-events; e.State != "decided" || e.Height != 1 || e.Round == nil || e.Round.Outcome.Accepted != 2 {
		t.Errorf("the first event: got %+v, want height 1 decided, with 2 intents accepted", e)
	}

	if e := <-events; e.State != "settled" || e.Height != 1 || e.Round.Settlement.State != "settled" {
		t.Errorf("got %+v, want state \"settled\" and height 1", e)
	}
	all := c.rounds(top.Height)

	if r, err := cl.Round(ctx, 1); err != nil || r.Settlement.State != client.StageSettled || r.Header.StateDigest == "" {
		t.Errorf("the first round: got %+v, %v, want it settled, with a state digest", r, err)
	}
	if _, err := cl.Round(ctx, top.Height+5); !errors.Is(err, client.ErrUnknown) {
		t.Errorf("a round that is not there: got %v, want %v", err, client.ErrUnknown)
	}
	s, err := cl.Status(ctx)
	if err != nil || s.Height != top.Height || s.Chain.Height != top.Height || s.StateDigest != top.StateDigest.Hex() || !s.Synced || s.Network != c.file.Name {
		t.Errorf("got status %+v, %v, want network %s in sync, at height %d with state %s", s, err, c.file.Name, top.Height, top.StateDigest.Hex())
	}
	c.batch(cl, all[0].Header.Batch)
}

func listening(n *running) bool {
	return n.backend.Events.Listeners() > 0
}

// rounds reads the list of rounds on two pages, and expects every height up to top on them.
func (c *cluster) rounds(top uint64) []wire.Round {
	c.t.Helper()
	first := read[wire.Rounds](c, 0, "/api/rounds?limit=2")
	rest := read[wire.Rounds](c, 0, "/api/rounds?limit=200&after="+first.Next)
	all := append(first.Rounds, rest.Rounds...)
	if len(all) != int(top) || rest.Next != "" {
		c.t.Fatalf("got %d rounds and %q behind them, want all %d on two pages", len(all), rest.Next, top)
	}

	for i, r := range all {
		if want := top - uint64(i); r.Header.Height != want || r.Settlement.State != "settled" || r.Settlement.Chunks == 0 {
			c.t.Errorf("round %d of the list: got %+v, want height %d settled, in a chunk or more", i, r, want)
		}
		if o := r.Outcome; o.Accepted != 2 || o.Legs == 0 || o.Changes == 0 || o.Gross[c.file.Mints[0].Mint.String()] == "" {
			c.t.Errorf("round %d of the list: got outcome %+v, want 2 intents accepted, with transfers, changes and a volume", i, o)
		}
	}
	return all
}

// batch reads a batch both ways.
func (c *cluster) batch(cl *client.Client, cid string) {
	c.t.Helper()
	one := read[wire.Batch](c, 0, "/api/batches/"+cid+"?limit=1")
	two := read[wire.Batch](c, 0, "/api/batches/"+cid+"?limit=1&after="+one.Next)
	if one.CID != cid || one.Count != 2 || one.Previous == nil {
		c.t.Errorf("got batch %+v, want %s of 2 intents, with the one before it", one, cid)
	}
	if len(one.Intents) != 1 || len(two.Intents) != 1 || two.Next != "" || one.Intents[0].ID == two.Intents[0].ID {
		c.t.Errorf("got intents %+v and %+v, want one on each of two pages", one.Intents, two.Intents)
	}

	body, err := cl.Batch(c.t.Context(), cid, true)
	if err != nil {
		c.t.Fatal(err)
	}
	defer body.Close()
	r, err := car.NewBlockReader(body)
	if err != nil || len(r.Roots) != 1 || r.Roots[0].String() != cid {
		c.t.Fatalf("got %v %v, want no error, one root and %v", r, err, cid)
	}

	blocks := 0
	for {
		b, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			c.t.Fatal(err)
		}
		if got, want := b.Cid().String(), ledger.BlockCID(b.RawData()).String(); got != want {
			c.t.Fatalf("got a block with the CID %s, want %s, that of its bytes", got, want)
		}
		blocks++
	}

	if want := 1 + len(one.Bundles) + 1; blocks != want {
		c.t.Errorf("the CAR has %d blocks, want %d: the root, its bundles and the certificate", blocks, want)
	}
	if _, err := cl.Batch(c.t.Context(), one.Bundles[0].CID, false); !errors.Is(err, client.ErrUnknown) {
		c.t.Errorf("a bundle is no batch: got %v, want %v", err, client.ErrUnknown)
	}
}

// An auditor rebuilds the vault's chain of hashes from any node's API, page by page.
func TestTheAPIShowsEveryEventOfTheVault(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.hand(c.dial(0), c.pay(a, b, 1000)))
	want, cut, after := c.vault.Cut(), ledger.Cut{}, ""
	kinds := map[string]bool{}

	for pages := 0; pages == 0 || after != ""; pages++ {
		page := read[wire.VaultEvents](c, 0, "/api/vault/events?limit=2&after="+after)
		for _, v := range page.Events {
			e, err := ledger.ParseEvent(v.Event)
			if err != nil || v.Number != cut.Number+1 || e.Slot != v.Slot {
				t.Fatalf("got event %+v, %v, want number %d", v, err, cut.Number+1)
			}
			cut, kinds[v.Kind] = ledger.Cut{Number: cut.Number + 1, Hash: e.Next(cut.Hash)}, true
		}
		after = page.Next
	}

	if cut != want {
		t.Errorf("got a chain that ends in %+v, want %+v", cut, want)
	}
	if !kinds["open"] || !kinds["deposit"] || !kinds["settled"] || kinds[""] {
		t.Errorf("got kinds %v, want open, deposit and settled among them", kinds)
	}
}

func TestTheAPIShowsItemsAndAsks(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	maker, buyer := c.wallet(0, 1_000_000), c.wallet(1, 1_000_000)
	c.seen()
	cl := c.dial(0)
	mint := c.file.Mints[0].Mint
	item := maker.Public.String() + "/sword"

	c.settled(c.hand(cl, c.sign(maker, intent.Intent{Kind: intent.Issue, To: &maker.Public, Item: item})))
	c.seen() // an outcome is recorded before new intents are checked against it
	ask := c.sign(maker, intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5000, Item: item})
	askID := c.hand(cl, ask)[0]
	for path, want := range map[string]int{"": 1, "?item=" + item: 1, "?issuer=" + maker.Public.String(): 1, "?mint=" + mint.String(): 1, "?issuer=" + buyer.Public.String(): 0,
		"?item=x": 0, "?after=" + askID.String(): 0} {
		if got := read[wire.Asks](c, 0, "/api/asks"+path); len(got.Asks) != want {
			t.Errorf("asks%s: got %+v, want %d", path, got, want)
		}
	}

	c.settled(c.hand(cl, c.sign(buyer, intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 5000, Fee: intent.Fee(5000, c.file.FeeBps), Ask: &askID})))
	c.agreed(2)
	for _, path := range []string{maker.Public.String() + "%2Fsword", item} {
		got := read[wire.Item](c, 0, "/api/items/"+path)
		if got.Owner != buyer.Public || got.Issuer != maker.Public {
			t.Errorf("got item %+v, want it made by %s and owned by %s", got, maker.Public, buyer.Public)
		}
		if h := got.History; len(h) != 2 || h[0].Owner != buyer.Public || h[1].Owner != maker.Public {
			t.Errorf("got history %+v, want the buyer, then the maker", h)
		}
	}

	if w := read[wire.Wallet](c, 0, "/api/wallets/"+buyer.Public.String()); len(w.Items) != 1 || w.Items[0] != item ||
		len(w.Pending) != 0 {
		t.Errorf("got %+v, want one item, %v, and nothing pending", w, item)
	}
	if got := read[wire.Asks](c, 0, "/api/asks"); len(got.Asks) != 0 {
		t.Errorf("got %+v, want 0 asks", got)
	}
}

func TestTheAPIListsAsksByPrice(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	maker := c.wallet(0, 1_000_000)
	c.seen()
	cl, mint, item := c.dial(0), c.file.Mints[0].Mint, maker.Public.String()+"/sword"
	c.settled(c.hand(cl, c.sign(maker, intent.Intent{Kind: intent.Issue, To: &maker.Public, Item: item})))
	c.seen()

	want := make([]intent.ID, 5)
	for _, rank := range []uint64{3, 0, 4, 1, 2} {
		want[rank] = c.hand(cl, c.sign(maker, intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5000 + rank, Item: item}))[0]
	}

	var got []intent.ID
	page := &wire.Asks{}
	for range 3 {
		page = read[wire.Asks](c, 0, "/api/asks?order=price&limit=2&item="+item+"&mint="+mint.String()+"&after="+page.Next)
		for _, ask := range page.Asks {
			got = append(got, ask.ID)
		}
	}
	if !slices.Equal(got, want) || page.Next != "" {
		t.Errorf("got %v and the cursor %q, want %v and none", got, page.Next, want)
	}
}

func TestTheAPIShowsWhatIsRevocable(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	cl := c.dial(0)
	c.vault.Refuse(true)
	id := c.hand(cl, c.pay(a, b, 1000))[0]
	var got *wire.IntentStatus
	c.wait("the intent is accepted", func() bool {
		got = read[wire.IntentStatus](c, 0, "/api/intents/"+id.String())
		return got.State == wire.Accepted
	})

	if p := got.Progress; p == nil || p.Step != wire.StepDecided || p.Next != wire.NextSettlement || p.Height != 1 {
		t.Errorf("the progress of a decided intent: got %+v, want it to wait for the settlement of height 1", p)
	}
	c.verifyProof(got.Accepted.Proof)
	s := read[wire.Status](c, 0, "/api/status")
	if s.Height != 1 || s.Chain.Height != 0 {
		t.Errorf("got %+v, want height 1 and height 0", s)
	}
	if r := read[wire.Round](c, 0, "/api/rounds/1"); r.Settlement.State != "waiting" {
		t.Errorf("got %+v, want state \"waiting\"", r)
	}

	before := got.Accepted.Proof.Header
	c.vault.Drop(1, intent.Hash(before.Digest))
	c.vault.Resume()
	c.settled([]intent.ID{id})
	got = read[wire.IntentStatus](c, 0, "/api/intents/"+id.String())
	if h := got.Accepted.Proof.Header; got.State != wire.Settled || h.Generation != 1 || before.Generation != 0 {
		t.Errorf("got %+v, want the intent settled in generation 1, as generation 0 was dropped", got)
	}
	c.verifyProof(got.Accepted.Proof)
}

func TestHealthSaysWhatIsWrong(t *testing.T) {
	c := newCluster(t, 2)
	c.made = func(n *Node) { c.file.Bootstrap, c.made = n.host.Addrs(), nil } // as in a network file that lists its members' addresses
	c.start(0)
	c.wait("the node is ready", func() bool { return c.nodes[0].backend.Ready() == nil })
	cl := c.dial(0)
	h, err := cl.Health(t.Context())
	if err != nil || h.Status != client.Unhealthy {
		t.Fatalf("got %+v %v, want no error and status %v", h, err, client.Unhealthy)
	}
	for _, k := range h.Checks {
		if k.Status == client.Unhealthy && (k.Name != "peers" || k.Remedy == "" || !strings.Contains(k.Detail, "no peers")) {
			t.Errorf("got %+v, want nothing unhealthy but that there are no peers, with a remedy", k)
		}
	}

	events, end := c.nodes[0].backend.Subscribe()
	defer end()
	c.start(1)
	told := map[wire.EventKind]bool{}
	c.wait("a peer and a better health are told", func() bool {
		for {
			select {
			case e := <-events:
				told[e.Kind] = true
			default:
				return told[wire.EventPeer] && told[wire.EventHealth]
			}
		}
	})

	c.wait("both are well", func() bool {
		h, err := cl.Health(t.Context())
		return err == nil && h.Status == client.Healthy
	})
	p := read[wire.Peers](c, 0, "/api/peers")
	if len(p.Peers) != 1 || p.Peers[0].Member != "m1" || len(p.Addresses) == 0 {
		t.Errorf("got %+v, want one peer, the member m1, and addresses of the node", p)
	}
	n := read[wire.Network](c, 0, "/api/network")
	if n.Hash != c.file.Hash() || len(n.Members) != 2 || len(n.Bootstrap) == 0 || n.Chain.WithdrawDelay == 0 {
		t.Errorf("got %+v, want network %s with 2 members, bootstrap peers and a delay of withdrawals", n, c.file.Hash())
	}
	if different := slices.Compact(slices.Sorted(slices.Values(n.Bootstrap))); len(different) != len(n.Bootstrap) {
		t.Errorf("got the bootstrap peers %v, want each once: the network file has the node's own address too", n.Bootstrap)
	}

	if st := read[wire.Stats](c, 0, "/api/stats"); st.Disk.Used == 0 || st.Totals["paradox_http_requests_total"] == 0 {
		t.Errorf("got %+v, want space used and requests counted", st)
	}
	for addr, paths := range map[string][]string{c.nodes[0].admin.Addr().String(): {"/debug/pprof/", "/metrics"}, c.nodes[0].api.Addr().String(): {"/", "/metrics", "/readyz"}} {
		for _, path := range paths {
			if got := status(t, "http://"+addr+path); got != http.StatusOK {
				t.Errorf("%s%s: got status %d, want %d", addr, path, got, http.StatusOK)
			}
		}
	}
	if got := status(t, "http://"+c.nodes[0].admin.Addr().String()+"/debug/pprof/cmdline"); got != http.StatusNotFound {
		t.Errorf("the command line, which can have a key: got %d, want %d", got, http.StatusNotFound)
	}
	if got := status(t, "http://"+c.nodes[0].api.Addr().String()+"/debug/pprof/"); got != http.StatusNotFound {
		t.Errorf("profiles on the public address: got status %d, want %d", got, http.StatusNotFound)
	}
}

// Readiness turns false again when the node can no longer judge intents, with the reason, and true when it can.
func TestReadinessTurnsFalseAgain(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	ready := func(want int) {
		t.Helper()
		c.wait(fmt.Sprintf("/readyz answers %d", want), func() bool {
			return status(t, "http://"+c.nodes[0].api.Addr().String()+"/readyz") == want
		})
	}

	ready(http.StatusOK)
	view := c.nodes[0].vault.(*consensustest.View)
	view.SetErr(errors.New("the endpoint lies"))
	ready(http.StatusServiceUnavailable)
	h, err := c.dial(0).Health(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range h.Checks {
		if k.Name == "chain" && (k.Status != client.Unhealthy || !strings.Contains(k.Detail, "the endpoint lies") || k.Remedy == "") {
			t.Errorf("got %+v, want it unhealthy, with the endpoint's fault and a remedy", k)
		}
	}
	view.SetErr(nil)
	ready(http.StatusOK)
}

func status(t *testing.T, url string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Close = true
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp.StatusCode
}

// A member whose home has another member's VRF key can vote but never lead, and its health reports that.
func TestAnotherMembersVRFKey(t *testing.T) {
	c := newCluster(t, 2)
	c.keys[0].VRF = c.keys[1].VRF
	c.start(0)
	c.start(1)
	for i, want := range []client.HealthState{client.Unhealthy, client.Healthy} {
		cl := c.dial(i)
		c.wait("the check says it", func() bool {
			h, err := cl.Health(t.Context())
			return err == nil && slices.ContainsFunc(h.Checks, func(k client.Check) bool {
				return k.Name == "voting" && k.Status == want && strings.Contains(k.Remedy, keys.VRFFile) == (want == client.Unhealthy)
			})
		})
	}
}
