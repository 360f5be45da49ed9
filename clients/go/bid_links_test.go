package client

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

var updateBids = flag.Bool("update-bids", false, "rewrite docs/spec/vectors/bids.json")

type bidVector struct {
	Why     string   `json:"why"`
	Link    string   `json:"link"`
	Lot     string   `json:"lot,omitempty"`
	LotText string   `json:"lot_text,omitempty"`
	Asks    []string `json:"asks,omitempty"`
	Buys    []string `json:"buys,omitempty"`
}

type bidVectors struct {
	Valid   []bidVector `json:"valid"`
	Invalid []bidVector `json:"invalid"`
}

// bidKey returns the key whose seed repeats a byte, and its signing function.
func bidKey(seed byte, offchain bool) (intent.Key, func(string) (intent.Signature, error)) {
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	public := intent.Key(key[ed25519.SeedSize:])

	return public, func(text string) (intent.Signature, error) {
		if offchain {
			text = "\xffsolana offchain\x01\x01" + string(public[:]) + text
		}

		return intent.Signature(ed25519.Sign(key, []byte(text))), nil
	}
}

// sampleBid returns the link of a bid that is truly signed after a change. A change that clears Sig makes it direct.
func sampleBid(t *testing.T, n *intent.Network, offchain bool, change func(*Bid)) string {
	t.Helper()

	seller, signLot := bidKey(1, offchain)
	bidder, sign := bidKey(2, offchain)
	b := &Bid{Bidder: bidder, Signer: bidder, Amount: 2_500_000, Nonce: 700, Placed: 1_800_000_060, Lot: Lot{
		Seller: seller, Item: seller.String() + "/axe", Mint: n.Mints[0].Mint, Least: 1_000_000, Step: 500_000,
		Opened: 1_800_000_000, Ends: 1_800_007_200, Expires: 1_800_007_800, Nonce: 800, Tries: 2, Sig: intent.Signature{1},
	}}
	change(b)

	if !b.IsDirect() {
		b.Lot.Sig, _ = signLot(b.Lot.Text(n))
	}

	if err := b.addBuys(n, sign); err != nil {
		t.Fatal(err)
	}

	return b.Link(n, "https://node.example/wallet")
}

func drawBidVectors(t *testing.T, n *intent.Network) bidVectors {
	t.Helper()

	with := func(change func(*Bid)) string { return sampleBid(t, n, false, change) }
	plain := with(func(*Bid) {})

	resale := func(rate uint64, change func(*Bid)) string {
		return with(func(b *Bid) {
			issuer, _ := bidKey(4, false)
			b.Lot.Item = issuer.String() + "/axe"
			b.Lot.Royalty = rate
			change(b)
		})
	}
	withRoyalty := resale(500, func(*Bid) {})
	withoutRoyalty := resale(0, func(*Bid) {})

	return bidVectors{Valid: []bidVector{
		{Why: "a bid on a lot", Link: plain},
		{Why: "off-chain messages", Link: sampleBid(t, n, true, func(*Bid) {})},
		{Why: "a direct bid by a session key", Link: with(func(b *Bid) {
			b.Bidder, _ = bidKey(3, false)
			b.Lot.Sig = intent.Signature{}
			b.Lot.Opened = b.Lot.Ends
			b.Lot.Tries = 1
		})},
		{Why: "a royalty", Link: withRoyalty},
		{Why: "a direct bid whose royalty rounds down", Link: resale(1234, func(b *Bid) {
			b.Lot.Least, b.Lot.Step, b.Amount = 999, 1, 999
			b.Lot.Sig = intent.Signature{}
			b.Lot.Opened = b.Lot.Ends
			b.Lot.Tries = 1
		})},
		{Why: "a royalty that rounds to 0", Link: resale(250, func(b *Bid) { b.Lot.Least, b.Amount = 39, 39 })},
		{Why: "the highest royalty, and the issuer bids", Link: resale(2500, func(b *Bid) {
			b.Lot.Item = b.Bidder.String() + "/axe"
		})},
	}, Invalid: []bidVector{
		{Why: "below the least price", Link: with(func(b *Bid) { b.Amount = 500_000 })},
		{Why: "between two steps", Link: with(func(b *Bid) { b.Amount++ })},
		{Why: "a step of zero", Link: with(func(b *Bid) { b.Lot.Step = 0 })},
		{Why: "placed after the end", Link: with(func(b *Bid) { b.Placed = b.Lot.Ends + 1 })},
		{Why: "by the seller", Link: with(func(b *Bid) { b.Bidder = b.Lot.Seller })},
		{Why: "nine tries", Link: with(func(b *Bid) { b.Lot.Tries = 9 })},
		{Why: "a buy that lives too long", Link: with(func(b *Bid) { b.Lot.Expires += n.MaxAge.Default })},
		{Why: "an ask that lives too long", Link: with(func(b *Bid) { b.Lot.Opened -= n.MaxAge.Ask })},
		{Why: "a lot without its signature", Link: with(func(b *Bid) { b.Lot.Sig = intent.Signature{} })},
		{Why: "a lot without a duration", Link: with(func(b *Bid) { b.Lot.Opened = b.Lot.Ends })},
		{Why: "another amount", Link: strings.Replace(plain, "amount=2", "amount=3", 1)},
		{Why: "a repeated value", Link: plain + "&amount=3500000"},
		{Why: "an escape", Link: strings.Replace(plain, "/axe", "%2Faxe", 1)},
		{Why: "a royalty above 25%", Link: resale(2501, func(*Bid) {})},
		{Why: "a royalty although the issuer sells", Link: with(func(b *Bid) {
			b.Lot.Royalty, b.Lot.Least, b.Amount = 1, 1, 1
		})},
		{Why: "a royalty of 0", Link: strings.Replace(withoutRoyalty, "&opened=", "&royalty=0&opened=", 1)},
		{Why: "another royalty", Link: strings.Replace(withRoyalty, "royalty=500", "royalty=400", 1)},
		{Why: "a royalty that was removed", Link: strings.Replace(withRoyalty, "&royalty=500", "", 1)},
		{Why: "a missing buy", Link: plain[:strings.LastIndexByte(plain, '.')]},
	}}
}

func TestBidVectors(t *testing.T) {
	n := vectorNetwork(t).Intents()
	got := drawBidVectors(t, n)

	for k := range got.Valid {
		v := &got.Valid[k]

		b, err := ParseBid(n, v.Link)
		if err != nil {
			t.Fatalf("%s: got %v, want a bid", v.Why, err)
		}

		v.LotText = b.Lot.Text(n)
		if !b.IsDirect() {
			v.Lot = b.Lot.Link(n, "https://node.example/wallet")
		}

		for try, buy := range b.Buys {
			askText, _ := b.Ask(n, uint64(try)).Text(n)
			buyText, _ := buy.Text(n)
			v.Asks = append(v.Asks, askText)
			v.Buys = append(v.Buys, buyText)
		}
	}

	for _, v := range got.Invalid {
		if _, err := ParseBid(n, v.Link); err == nil {
			t.Errorf("%s: got a bid, want an error", v.Why)
		}
	}

	if *updateBids {
		text, _ := json.MarshalIndent(got, "", " ")
		os.WriteFile("../../docs/spec/vectors/bids.json", append(bytes.ReplaceAll(text, []byte(`\u0026`), []byte("&")), '\n'),
			0o600)
	}

	var want bidVectors
	if readVectors(t, "bids.json", &want); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestNoCharacterOfALotOrABidCanChange(t *testing.T) {
	n := vectorNetwork(t).Intents()

	var v bidVectors

	readVectors(t, "bids.json", &v)

	for _, link := range []string{v.Valid[0].Lot, v.Valid[0].Link, v.Valid[2].Link, v.Valid[3].Link} {
		for at := strings.IndexByte(link, '#'); at < len(link); at++ {
			altered := link[:at] + string(link[at]^1) + link[at+1:]
			l, _ := ParseLot(n, altered)
			b, _ := ParseBid(n, altered)

			if l != nil || b != nil {
				t.Errorf("%s: got no error, want one", altered)
			}
		}
	}
}

func TestALotThatIsCutShortSaysSo(t *testing.T) {
	n := vectorNetwork(t).Intents()

	var v bidVectors

	readVectors(t, "bids.json", &v)

	link := v.Valid[0].Lot
	for end := strings.Index(link, "network="); end < len(link)-2; end++ {
		if _, err := ParseLot(n, link[:end]); err == nil || !strings.Contains(err.Error(), damagedLink) {
			t.Errorf("%s: got %v, want %q", link[:end], err, damagedLink)
		}
	}
}

func FuzzBidLinks(f *testing.F) {
	n := vectorNetwork(f).Intents()

	var v bidVectors

	readVectors(f, "bids.json", &v)

	for _, c := range append(v.Valid, v.Invalid...) {
		f.Add(c.Link)
		f.Add(c.Lot)
	}

	f.Fuzz(func(t *testing.T, link string) {
		if l, err := ParseLot(n, link); err == nil && !strings.Contains(link, l.Link(n, "")[1:]) {
			t.Fatalf("got %s, want %s", l.Link(n, ""), link)
		}

		if b, err := ParseBid(n, link); err == nil && (b.Ask(n, 0).Check(n) != nil || b.Buys[0].Verify(n) != nil) {
			t.Fatalf("%s: got invalid intents, want valid ones", link)
		}
	})
}
