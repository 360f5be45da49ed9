package ledger

import (
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An itemVector is an item's element. One that is not valid makes a state corrupt.
type itemVector struct {
	Name    string `json:"name"`
	Item    string `json:"item"`
	Key     string `json:"key"`
	Value   string `json:"value"`
	Valid   bool   `json:"valid"`
	Royalty uint16 `json:"royalty,omitempty"`
}

func itemVectors(t *testing.T) (out []itemVector) {
	t.Helper()

	sword := keyOf("issuer", 0).String() + "/sword"

	for _, v := range []itemVector{
		{Name: "no royalty", Item: sword, Valid: true},
		{Name: "the least royalty", Item: sword, Value: "0100", Valid: true, Royalty: 1},
		{Name: "a royalty of 5%", Item: sword, Value: "f401", Valid: true, Royalty: 500},
		{Name: "the highest royalty", Item: sword, Value: "c409", Valid: true, Royalty: intent.MaxRoyalty},
		{Name: "a royalty of 0", Item: sword, Value: "0000"},
		{Name: "a royalty above 25%", Item: sword, Value: "c509"},
		{Name: "half a royalty", Item: sword, Value: "01"},
		{Name: "a royalty of an item in the vault", Item: DepositedItem(keyOf("item", 0)), Value: "f401"},
	} {
		key := textKey(kindItem, v.Item)
		v.Key, v.Value = hex.EncodeToString(key), hex.EncodeToString(bob[:])+v.Value

		value, _ := hex.DecodeString(v.Value)
		state, err := parseItem(v.Item, value)

		if (checkElement(key, value) == nil) != v.Valid || (err == nil) != v.Valid {
			t.Errorf("%s: got %v, want the element to be valid: %t", v.Name, err, v.Valid)
		}

		if v.Valid && (state.royalty != v.Royalty || hex.EncodeToString(state.encode()) != v.Value) {
			t.Errorf("%s: got %+v, want a royalty of %d and the same bytes", v.Name, state, v.Royalty)
		}

		out = append(out, v)
	}

	return out
}

// A ledgerVector is the life of a network of version 5 from its founding.
type ledgerVector struct {
	File     json.RawMessage       `json:"file"`
	Wallets  map[string]intent.Key `json:"wallets"`
	Steps    []ledgerStep          `json:"steps"`
	Receipts []splitReceipt        `json:"receipts"`
}

// A ledgerStep is a batch with the vault's events before it. With a code it is invalid, and changes nothing. Otherwise
// it is the next height, and the other fields describe the state after it.
type ledgerStep struct {
	What     string            `json:"what"`
	Time     int64             `json:"time"`
	Events   []string          `json:"events"`
	Intents  []string          `json:"intents"`
	Code     intent.Code       `json:"code,omitempty"`
	Field    string            `json:"field,omitempty"`
	Header   string            `json:"header_body,omitempty"`
	Balances map[string]uint64 `json:"balances,omitempty"`
	Item     string            `json:"item_element,omitempty"`
	Digest   string            `json:"state_digest,omitempty"`
}

type splitReceipt struct {
	Name    string          `json:"name"`
	Intent  json.RawMessage `json:"intent"`
	Receipt *Receipt        `json:"receipt"`
}

// A ledgerRecorder signs intents, executes them and keeps the vector.
type ledgerRecorder struct {
	*world
	vector ledgerVector
	keys   map[intent.Key]ed25519.PrivateKey
	sword  string
}

func newLedgerRecorder(t *testing.T) *ledgerRecorder {
	t.Helper()

	f := testFile()
	f.Version, f.CodeHash, f.Cluster = network.SplitVersion, intent.Hash{1}, intent.Hash{2}

	r := &ledgerRecorder{world: newWorld(t, f), keys: map[intent.Key]ed25519.PrivateKey{}}
	r.vector = ledgerVector{File: f.JSON(), Wallets: map[string]intent.Key{"fee owner": f.FeeOwner}}

	for n, name := range []string{"ann", "ben", "platform", "studio"} {
		private, wallet := benchKey("wallet", n)
		r.keys[wallet], r.vector.Wallets[name] = private, wallet
		r.fund(wallet, 0, 100_000_000)
	}

	r.sword = r.vector.Wallets["studio"].String() + "/sword"

	return r
}

func newLedgerVector(t *testing.T) ledgerVector {
	t.Helper()

	r := newLedgerRecorder(t)
	wallets := r.vector.Wallets
	ann, ben, platform, studio := wallets["ann"], wallets["ben"], wallets["platform"], wallets["studio"]
	sale := func(seller, buyer intent.Key, price uint64, shares ...intent.Share) []BatchIntent {
		ask := r.offer(seller, r.sword, price, shares...)

		return []BatchIntent{ask, r.buy(buyer, ask)}
	}

	issue := r.intent(intent.Intent{Kind: intent.Issue, From: studio, To: &studio, Item: r.sword, Royalty: 500})
	r.step("an issue with a royalty of 5%", []BatchIntent{issue})
	r.step("a split", []BatchIntent{r.split(ann, nil, ben, 9_000_000, share(platform, 1_000_000))}, "a split")
	r.step("a share for a wallet without an entry", []BatchIntent{r.split(ann, nil, ben, 9, share(carol, 1))})
	r.step("a split of which only the amount is covered",
		[]BatchIntent{r.split(ann, nil, ben, 80_000_000, share(platform, 10_000_000))})

	r.step("a sale by the issuer, which owes no royalty", sale(studio, ann, 5_000_000))
	r.step("a resale without the royalty", sale(ann, ben, 10_000_019))
	r.step("a resale with one unit too much royalty", sale(ann, ben, 10_000_019, share(studio, 500_001)))
	r.step("a resale with the royalty, rounded down, and a commission",
		sale(ann, ben, 10_000_019, share(studio, 500_000), share(platform, 200_000)),
		"the ask of a sale", "the buy of a sale")
	r.step("a resale whose royalty rounds down to 0", sale(ben, ann, 19))

	mint, entry := r.entryOf(studio, 0)
	r.request(mint, entry, Everything)
	r.step("a royalty for an issuer that is closing its entry", sale(ann, ben, 100, share(studio, 5)))
	r.step("a resale while the issuer is closing its entry", sale(ann, ben, 100))

	r.cancelRequest(mint, entry)
	r.step("a resale to the issuer, which receives its royalty", sale(ben, studio, 1_000_000, share(studio, 50_000)))

	return r.vector
}

// step executes a batch, and keeps a receipt for each of its first intents that has a name.
func (r *ledgerRecorder) step(what string, list []BatchIntent, receipts ...string) {
	in := r.input(list...)
	step := ledgerStep{What: what, Time: in.Time, Events: []string{}}

	for n := range r.events {
		step.Events = append(step.Events, hex.EncodeToString(r.events[n].Encode()))
	}

	for _, b := range list {
		signed, err := intent.Sign(r.keys[b.Signed.From], r.net, b.Signed.Intent)
		r.must(err)

		*b.Signed = *signed
		step.Intents = append(step.Intents, hex.EncodeToString(signed.Encode()))
	}

	result, err := r.opening().Execute(in)
	if refusal, ok := errors.AsType[*intent.Error](err); ok {
		step.Code, step.Field = refusal.Code, refusal.Field
	} else {
		r.must(err)
		r.keepReceipts(result, in, receipts)
		r.settleStep(&step, result, in)
	}

	r.vector.Steps = append(r.vector.Steps, step)
}

func (r *ledgerRecorder) keepReceipts(result *Result, in *Input, names []string) {
	for n, name := range names {
		b := in.Intents[n]
		proof, _ := result.Proof(b.ID)
		receipt := &Receipt{ID: b.ID, Proof: *proof, Certificate: *certify(r.header(result, in), 0, 0, 0, 1, 2)}

		text, err := b.Signed.JSON(r.net)
		_, errReceipt := receipt.Verify(r.file)
		r.must(errors.Join(err, errReceipt))

		r.vector.Receipts = append(r.vector.Receipts, splitReceipt{Name: name, Intent: text, Receipt: receipt})
	}
}

func (r *ledgerRecorder) settleStep(step *ledgerStep, result *Result, in *Input) {
	step.Header = hex.EncodeToString(r.header(result, in).Body())
	r.settle(result, in)

	step.Balances = map[string]uint64{}
	for name, wallet := range r.vector.Wallets {
		step.Balances[name] = r.balance(wallet, 0)
	}

	item, err := r.store.Get(textKey(kindItem, r.sword))
	r.must(err)

	step.Item, step.Digest = hex.EncodeToString(item), r.state.Digest().Hex()
}
