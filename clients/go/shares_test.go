package client

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// A market is a payer whose node also shows wallets, an item and a chosen history.
type market struct {
	*payer

	wallet, platform, studio intent.Key

	wallets map[intent.Key]Wallet
	item    Item
	// adopted has the amendments that the node shows.
	adopted []network.Adoption
	// rows replaces the history unless it is nil.
	rows []Happening
}

// newMarket returns a market whose network file is of version 2, and whose node has adopted version 5.
func newMarket(t *testing.T) *market {
	m := &market{payer: newPayer(t), platform: intent.Key{8}, studio: intent.Key{6}}
	m.wallet = intent.Key(m.key[32:])
	m.adopted = []network.Adoption{{Amendment: network.Amendment{Version: network.SplitVersion}}}
	m.wallets = map[intent.Key]Wallet{m.studio: {Entries: []Account{{Mint: m.net.Mints[0].Mint}}}}
	m.item = Item{Item: m.studio.String() + "/axe", Owner: m.wallet, Royalty: 500}
	m.restart()

	return m
}

func (m *market) restart() {
	if err := m.reopen(OutboxOptions{}, m.serve, "node"); err != nil {
		m.t.Fatal(err)
	}
}

func (m *market) serve(w http.ResponseWriter, r *http.Request) {
	var answer any

	switch key, err := intent.ParseKey(path.Base(r.URL.Path)); {
	case err == nil:
		answer = m.wallets[key]
	case strings.HasPrefix(r.URL.Path, "/api/items/"):
		answer = m.item
	case r.URL.Path == "/api/asks":
		answer = Asks{}
	case r.URL.Path == "/api/network":
		answer = Network{Amendments: m.adopted}
	case strings.HasSuffix(r.URL.Path, "/history") && m.rows != nil && r.URL.Query().Get("v") == "7":
		answer = History{History: m.rows}
	default:
		m.payer.serve(w, r)
		return
	}

	json.NewEncoder(w).Encode(answer)
}

// split pays 10 with a part for the platform.
func (m *market) split(reference, size string) Sent {
	w := m.wish(reference, "10")
	plain := w.Draft
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		pay, _ := plain(nonce)
		return draft.WithShares(m.net, pay, draft.Part{To: m.platform, Size: size})
	}

	return m.send(w)
}

func (m *market) builder() *draft.Builder {
	return &draft.Builder{From: m.wallet, Signer: m.wallet, Nonce: 1, Now: m.now}
}

func (m *market) owner() *Owner { return m.box.Owner(m.file, m.wish("", "").Sign) }

func (m *market) axeFor(price string) intent.Intent {
	ask, _ := m.builder().Ask(m.net, m.item.Item, "", price, m.net.Mints[0].Symbol, "")
	return *ask
}

// settle returns the id of a stranger's settled intent, which is a payment of 2 before the change.
func (m *market) settle(change func(*intent.Intent)) intent.ID {
	key := ed25519.NewKeyFromSeed(append(make([]byte, 31), 1))

	i, _ := m.wish("", "2").Draft(uint64(100 + len(m.known)))
	i.From = intent.Key(key[32:])
	i.Memo = "order 7"
	change(i)

	if i.Kind == intent.Pay {
		i.Fee = intent.Fee(i.Total(), m.net.FeeBps)
	}

	s, err := intent.Sign(key, m.net, *i)
	if err != nil {
		m.t.Fatal(err)
	}

	m.set(s, Settled)

	return idOf(m.net, i)
}

// paying returns a change that pays 2 to a wallet, and 1 on top to another.
func paying(to, sharer intent.Key) func(*intent.Intent) {
	return func(i *intent.Intent) {
		i.To = &to
		i.Shares = []intent.Share{{To: sharer, Amount: 1e6}}
	}
}

func TestASplitIsPaidOnce(t *testing.T) {
	m := newMarket(t)
	update := m.endOldRate()

	m.lose = true
	if got := m.split("order 7", "10%"); !errors.Is(got.Err, ErrUncertain) {
		t.Fatalf("without an answer: got %v, want %v", got.Err, ErrUncertain)
	}

	first := m.lost[0]

	update()
	m.restart()

	got := m.split("order 7", "1")
	if s := got.Signed; got.State != Pending || s.Nonce != first.Nonce || s.Fee == first.Fee || s.Amount != 9e6 {
		t.Fatalf("after a restart and a new fee: got %+v, want 9 and its share under nonce %d", got, first.Nonce)
	}

	m.platform = intent.Key{5}
	for _, size := range []string{"10%", "0%"} {
		if got := m.split("order 7", size); !errors.Is(got.Err, ErrReferenceConflict) {
			t.Errorf("%s to another wallet: got %v, want %v", size, got.Err, ErrReferenceConflict)
		}
	}

	if got := m.send(m.wish("order 7", "9")); !errors.Is(got.Err, ErrReferenceConflict) {
		t.Errorf("the payee's part alone: got %v, want %v", got.Err, ErrReferenceConflict)
	}

	m.dir = t.TempDir()
	m.restart()

	if got := m.split("order 7", "10%"); !errors.Is(got.Err, ErrEarlierPayments) || len(m.known) != 1 {
		t.Errorf("with a new outbox: got %v and %d intents, want %v and 1", got.Err, len(m.known), ErrEarlierPayments)
	}
}

func TestASplitIsNotSignedBeforeVersion5(t *testing.T) {
	m := newMarket(t)
	m.adopted = nil

	got := m.split("order 7", "10%")
	if !errors.Is(got.Err, ErrNoShares) || got.Signed != nil || !strings.Contains(got.Err.Error(), "network amend") {
		t.Errorf("got %+v, want %v with the command that amends the network", got, ErrNoShares)
	}

	if got := m.split("order 7", "0%"); got.State != Pending {
		t.Errorf("without a share: got %+v, want it pending", got)
	}
}

func TestARoyaltyNeedsAnEntryInEveryMint(t *testing.T) {
	m := newMarket(t)
	issue, _ := m.builder().Issue(m.net, "axe", "")
	issue, _ = draft.WithRoyalty(m.net, issue, "5%")

	var entries []Account
	for _, mint := range m.net.Mints {
		entries = append(entries, Account{Mint: mint.Mint, Number: 1})
	}

	closing := slices.Clone(entries)
	closing[0].Requested = 1<<64 - 1

	for remedy, has := range map[string][]Account{"wallet open": entries[1:], "wallet cancel": closing} {
		m.wallets[m.wallet] = Wallet{Entries: has}

		got := m.owner().Send(t.Context(), *issue)
		if !errors.Is(got.Err, ErrIssuerEntry) || got.Signed != nil || !strings.Contains(got.Err.Error(), remedy) {
			t.Errorf("got %+v, want %v with %s", got, ErrIssuerEntry, remedy)
		}
	}

	m.wallets[m.wallet] = Wallet{Entries: entries}
	if got := m.owner().Send(t.Context(), *issue); got.State != Pending || got.Signed.Royalty != 500 {
		t.Errorf("with all entries: got %+v, want a pending issue with the royalty", got)
	}
}

func TestAnAskGetsTheRoyaltyThatIsDue(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*market)
		want   uint64
	}{
		"a resale":                  {func(*market) {}, 500_000},
		"an item without a royalty": {func(m *market) { m.item.Royalty = 0 }, 0},
		"the issuer has no entry":   {func(m *market) { clear(m.wallets) }, 0},
		"the issuer sells":          {func(m *market) { m.item.Item = m.wallet.String() + "/axe" }, 0},
	} {
		m := newMarket(t)
		c.change(m)

		got := m.owner().SendAs(t.Context(), "axe", m.axeFor("10"))
		if got.State != Pending || got.Signed.Shared() != c.want || got.Signed.Amount != 10e6 {
			t.Errorf("%s: got %+v, want an ask of 10 with shares of %d", name, got, c.want)
		}
	}

	m := newMarket(t)
	ask := m.axeFor("10")
	ask.Shares = []intent.Share{{To: m.studio, Amount: 700_000}}

	if got := m.owner().SendAs(t.Context(), "axe", ask); !errors.Is(got.Err, draft.ErrDraft) || got.Signed != nil {
		t.Errorf("a commission for the issuer: got %+v, want %v", got, draft.ErrDraft)
	}
}

func TestAnAskThatWasRefusedForItsRoyaltyKeepsItsNonce(t *testing.T) {
	m := newMarket(t)
	m.item.Royalty = 0

	m.reopen(OutboxOptions{}, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/api/intents" {
			m.serve(w, r)
			return
		}

		m.lose = true
		m.payer.serve(discarding{w}, r)

		var results []Result

		for _, s := range m.lost {
			result := Result{Code: intent.AskMismatch, Field: "shares"}
			if s.Shared() > 0 {
				result = m.admit(s)
			}

			results = append(results, result)
		}

		json.NewEncoder(w).Encode(map[string]any{"results": results})
	}, "node")

	first := m.owner().SendAs(t.Context(), "axe", m.axeFor("10"))
	if first.Code != intent.AskMismatch {
		t.Fatalf("with a false rate: got %+v, want %s", first, intent.AskMismatch)
	}

	m.item.Royalty = 500

	got := m.owner().SendAs(t.Context(), "axe", m.axeFor("10"))
	if got.State != Pending || got.Signed.Nonce != first.Signed.Nonce || got.Signed.Shared() != 500_000 {
		t.Fatalf("got %+v, want the royalty under nonce %d", got, first.Signed.Nonce)
	}

	clear(m.wallets)

	if again := m.owner().SendAs(t.Context(), "axe", m.axeFor("10")); again.Err != nil || *again.ID != *got.ID {
		t.Errorf("once no royalty is due: got %+v, want the open ask %s", again, got.ID)
	}
}

// discarding is a response that ignores its status.
type discarding struct{ http.ResponseWriter }

func (discarding) WriteHeader(int) {}

func TestTermsEndWhenTheRoyaltyChanges(t *testing.T) {
	m := newMarket(t)
	mint := m.net.Mints[0].Mint
	m.wallets[m.wallet] = m.wallets[m.studio]
	trader := m.box.node.Trader(m.file, m.dir, m.key)

	for rate, wantsEnd := range map[uint64]bool{0: true, 400: true, 500: false} {
		now := m.now.Unix()
		l := &Lot{Seller: m.wallet, Item: m.item.Item, Mint: mint, Royalty: rate, Opened: now, Expires: now + 600}

		if err := trader.checkSeller(t.Context(), l); isOver(err) != wantsEnd || (err != nil) != wantsEnd {
			t.Errorf("a royalty of %d: got %v, want an obstacle: %t", rate, err, wantsEnd)
		}
	}
}

func TestAShareIsNoPaymentWhateverANodeSays(t *testing.T) {
	m := newMarket(t)
	own := m.settle(paying(m.wallet, m.platform))
	foreign := m.settle(paying(m.platform, m.wallet))
	m.rows = []Happening{{ID: &foreign, Amount: new(uint64(2e6))}, {ID: &own, Amount: new(uint64(3e6))}}

	var got []intent.ID

	for p, err := range m.box.node.Payments(t.Context(), m.file, m.wallet, "") {
		if err != nil {
			t.Fatal(err)
		}

		got = append(got, p.ID)
	}

	if !slices.Equal(got, []intent.ID{own}) {
		t.Errorf("got %v, want only %s", got, own)
	}

	for size, want := range map[string]bool{"0": false, "1": true, "1.000001": false} {
		r := &Request{To: m.wallet, Mint: m.net.Mints[0].Mint, Amount: 3e6, Reference: "order 7"}
		r.SetShares(m.net, draft.Part{To: m.platform, Size: size})

		if p, err := m.box.node.FindPayment(t.Context(), m.file, r); err != nil || (p != nil) != want {
			t.Errorf("a price of 3 with a share of %s: got %v and %v, want it paid: %t", size, p, err, want)
		}
	}
}

func TestSharesHaveTheSignedAmounts(t *testing.T) {
	m := newMarket(t)
	pay := m.settle(paying(m.platform, m.wallet))
	ask := m.settle(func(i *intent.Intent) {
		i.Kind, i.To, i.Fee, i.Item = intent.Ask, nil, 0, m.item.Item
		i.Shares = []intent.Share{{To: m.wallet, Amount: 7}}
	})
	buy := m.settle(func(i *intent.Intent) { i.Kind, i.To, i.Memo, i.Ask = intent.Buy, nil, "", &ask })
	unrelated := m.settle(paying(m.platform, m.studio))

	for _, last := range []intent.ID{ask, unrelated} { // The ask would count the sale twice.
		m.rows = nil
		for _, id := range []intent.ID{pay, buy, buy, last} {
			m.rows = append(m.rows, Happening{ID: &id, Leg: wire.ShareLeg, Amount: new(uint64(9e9))})
		}

		var (
			got []uint64
			end error
		)

		for s, err := range m.box.node.Shares(t.Context(), m.file, m.wallet) {
			if end = err; err == nil {
				got = append(got, s.Amount)
			}
		}

		if want := []uint64{1e6, 7}; !slices.Equal(got, want) || !errors.Is(end, ErrUnproven) {
			t.Errorf("got %v and %v, want %v and %v", got, end, want, ErrUnproven)
		}
	}
}

func TestOneOutboxRefundsEachPayeesPartSeparately(t *testing.T) {
	m := newMarket(t)
	seller := intent.Key{9}
	order := m.settle(paying(seller, m.platform))

	refund := func(wallet intent.Key, amount uint64, reference string) Sent {
		m.nonces = map[uint64]State{} // The node keeps the nonces of one wallet only.
		return m.box.RefundFrom(t.Context(), m.file, wallet, KeySigner(m.key), order, amount, reference)
	}

	for wallet, amount := range map[intent.Key]uint64{m.platform: 1e6 + 1, seller: 2e6 + 1, m.studio: 0} {
		if got := refund(wallet, amount, "more"); !errors.Is(got.Err, ErrRefund) || got.Signed != nil {
			t.Errorf("%d from %s: got %+v, want %v", amount, wallet, got, ErrRefund)
		}
	}

	m.lose = true // No node lists the seller's refund, so only the outbox knows it.
	refund(seller, 1e6, "return 1")

	for _, wallet := range []intent.Key{m.platform, m.platform, seller} {
		got := refund(wallet, 1e6, "return 1")
		if got.State != Pending || got.Signed.From != wallet || got.Signed.Memo != RefundPartMemo(order, "return 1") {
			t.Fatalf("got %+v, want a pending refund of %s", got, wallet)
		}
	}

	if got := refund(m.platform, 1, "return 2"); !errors.Is(got.Err, ErrRefund) {
		t.Errorf("beyond the share: got %+v, want %v", got, ErrRefund)
	}

	if stored, _, _ := m.box.Lookup(RefundPartMemo(order, "return 1"), nil); stored == nil || stored.From != seller {
		t.Errorf("got %+v under the memo, want the refund of the payment's payee", stored)
	}
}

func TestAnotherPayeesUnansweredRefundHoldsUpNothing(t *testing.T) {
	m := newMarket(t)
	order := m.settle(paying(intent.Key{9}, m.wallet))

	m.lose = true
	m.box.RefundFrom(t.Context(), m.file, intent.Key{9}, KeySigner(m.key), order, 2e6, "return 1")

	if got := m.box.Refund(t.Context(), m.file, m.key, order, 0); got.State != Pending || got.Signed.Amount != 1e6 {
		t.Errorf("got %+v, want the share refunded", got)
	}
}

func TestAShareForASessionKeyDoesNotRedirectItsRefund(t *testing.T) {
	m := newMarket(t)
	shop := intent.Key{9}
	m.wallets[shop] = Wallet{Sessions: []Session{{Key: m.wallet}}}

	got := m.box.Refund(t.Context(), m.file, m.key, m.settle(paying(shop, m.wallet)), 0)
	if got.State != Pending || got.Signed.From != shop || got.Signed.Amount != 2e6 {
		t.Errorf("got %+v, want the shop's refund of 2", got)
	}
}
