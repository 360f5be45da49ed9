package pages

import (
	"context"
	"crypto/ed25519"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// someIntents is a Source with the statuses of some intents, which are also the history of every wallet.
type someIntents struct {
	Source

	statuses map[intent.ID]*wire.IntentStatus
}

func (s someIntents) Intent(_ context.Context, id intent.ID) (*wire.IntentStatus, error) {
	if s.statuses[id] == nil {
		return nil, wire.ErrNotFound
	}

	return s.statuses[id], nil
}

func (s someIntents) History(context.Context, intent.Key, wire.HistoryFilter, wire.Page) (*wire.History, error) {
	h := &wire.History{}
	for id := range s.statuses {
		h.History = append(h.History, wire.Happening{ID: &id})
	}

	return h, nil
}

func newTestSite(t *testing.T, source Source) (*Site, *leaf) {
	t.Helper()

	n := &intent.Network{Name: "test-1", Mints: []intent.Mint{{Mint: testMint, Symbol: "USDC", Decimals: 6}},
		MaxAge: intent.MaxAge{Default: 3600}}

	s, err := New(Config{Source: source, Files: os.DirFS(".."), Network: n})
	if err != nil {
		t.Fatal(err)
	}

	return s, &leaf{network: &wire.Network{Mints: n.Mints}}
}

// spoken returns a sentence with a question mark for each wallet.
func spoken(phrases []phrase) string {
	var text strings.Builder

	for _, p := range phrases {
		text.WriteString(p.Text)

		if p.Key != nil {
			text.WriteString("?")
		}
	}

	return text.String()
}

func TestEachEventHasASentence(t *testing.T) {
	s, l := newTestSite(t, someIntents{})
	some := new(uint64(1_500_000_000))

	for want, x := range map[string]wire.Happening{
		"Opened a balance in USDC|":               {Event: "open"},
		"Deposited 1,500 USDC|+1,500 USDC":        {Event: "deposit", Amount: some, Direction: wire.Inward},
		"Asked to withdraw 1,500 USDC|":           {Event: "request", Amount: some},
		"Asked to withdraw all USDC|":             {Event: "request", Amount: new(uint64(ledger.Everything))},
		"Made the balance in USDC receive-only|":  {Event: "request", Amount: new(uint64(ledger.ReceiveOnly))},
		"Cancelled the request to withdraw USDC|": {Event: "cancel"},
		"Withdrew 1,500 USDC|−1,500 USDC":         {Event: "withdraw", Amount: some, Direction: wire.Outward},
		"Closed the balance in USDC|":             {Event: "close"},
		"Allowed ? to spend up to 1,500 USDC|":    {Event: "delegate", Amount: some, Counterparty: &testMint},

		"Earned 1,500 USDC for settling payments on Solana|": {Event: "landing", Amount: some},
		"Earned 1,500 USDC in fees and passed 1 USDC on to the members|+1,499 USDC": {
			Event: "fees", Amount: some, Fee: new(uint64(1_000_000)), Direction: wire.Inward},
		"Took part in something whose details this node lacks|": {Kind: "session", ID: &intent.ID{1}},
	} {
		x.State, x.Mint = wire.Settled, &testMint

		row := s.rowsOf(t.Context(), l, intent.Key{}, []wire.Happening{x})[0]
		if got := spoken(row.Sentence) + "|" + row.Sum + row.PaidFee; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyWhatReturnsAPaymentIsCalledARefund(t *testing.T) {
	source := someIntents{statuses: map[intent.ID]*wire.IntentStatus{}}
	s, l := newTestSite(t, source)

	keyOf := func(n byte) ed25519.PrivateKey { return ed25519.NewKeyFromSeed(append(make([]byte, 31), n)) }
	pay := func(from, to byte, amount uint64, memo string, state wire.State) *wire.IntentStatus {
		signed, err := intent.Sign(keyOf(from), s.Network, intent.Intent{
			Kind: intent.Pay, From: intent.Key(keyOf(from)[32:]), To: new(intent.Key(keyOf(to)[32:])), Mint: &testMint,
			Amount: amount, Memo: memo, Nonce: 1, Created: 1_800_000_000, Expires: 1_800_000_600,
		})
		if err != nil {
			t.Fatal(err)
		}

		id, _ := signed.ID(s.Network)
		text, _ := signed.JSON(s.Network)
		source.statuses[id] = &wire.IntentStatus{ID: id, State: state, Intent: text}

		return source.statuses[id]
	}
	memoFor := func(paid *wire.IntentStatus) string { return "refund " + paid.ID.String()[len("bafkrei"):] }
	whole, unpaid := memoFor(pay(1, 2, 5e6, "", wire.Settled)), memoFor(pay(1, 2, 7e6, "", wire.Dropped))

	for want, status := range map[string]*wire.IntentStatus{
		"? refunded 5 USDC to ?":         pay(2, 1, 5e6, whole, wire.Settled),
		"? refunded 1 USDC to ?":         pay(2, 1, 1e6, whole[:47]+" 0123456789abcdef", wire.Settled),
		"? wants to refund 2 USDC to ?":  pay(2, 1, 2e6, whole, wire.Pending),
		"? wanted to refund 3 USDC to ?": pay(2, 1, 3e6, whole, wire.Dropped),
		"? paid 6 USDC to ?":             pay(2, 1, 6e6, whole, wire.Settled),
		"? paid 1 USDC to ?":             pay(3, 1, 1e6, whole, wire.Settled),
		"? paid 2 USDC to ?":             pay(2, 3, 2e6, whole, wire.Settled),
		"? paid 7 USDC to ?":             pay(2, 1, 7e6, unpaid, wire.Settled),
	} {
		if got := spoken(s.headline(t.Context(), l, status)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func FuzzAPastedURLStaysOnThisNode(f *testing.F) {
	for _, text := range []string{"https://a.example/x/round/7?intent=a", "//a.example/market", `/\a.example/wallet`} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		if path, _, _ := strings.Cut(pathOf(text), "?"); len(path) > 1 && pagePath.FindString(path) != path {
			t.Errorf("%q: got %q, want the path of a page", text, path)
		}
	})
}
