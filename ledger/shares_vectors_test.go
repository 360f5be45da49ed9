package ledger

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// shareVectors is docs/spec/vectors/shares.json. Its network and its seed are those of standing.json.
type shareVectors struct {
	Network intent.Network `json:"network"`
	Seed    string         `json:"seed"`
	Valid   []splitVector  `json:"valid"`
	Wire    []splitRefusal `json:"wire"`
	JSON    []splitRefusal `json:"json"`
	Items   []itemVector   `json:"items"`
	Ledger  ledgerVector   `json:"ledger"`
}

type splitVector struct {
	Name     string    `json:"name"`
	Text     string    `json:"text"`
	ID       intent.ID `json:"id"`
	Plain    splitForm `json:"plain"`
	Offchain splitForm `json:"offchain"`
}

type splitForm struct {
	Sig  intent.Signature `json:"sig"`
	Wire string           `json:"wire"`
	JSON json.RawMessage  `json:"json"`
}

// A splitRefusal has bytes or JSON whose fault is found before the signature is looked at.
type splitRefusal struct {
	Name  string          `json:"name"`
	Wire  string          `json:"wire,omitempty"`
	JSON  json.RawMessage `json:"json,omitempty"`
	Code  intent.Code     `json:"code"`
	Field string          `json:"field"`
}

// splitSamples makes the intents of the vectors.
type splitSamples struct {
	t    *testing.T
	net  *intent.Network
	key  ed25519.PrivateKey
	from intent.Key
}

func TestGoldenShares(t *testing.T) {
	var v shareVectors

	text, err := os.ReadFile("../docs/spec/vectors/standing.json")
	if err := errors.Join(err, json.Unmarshal(text, &v)); err != nil {
		t.Fatal(err)
	}

	seed, err := hex.DecodeString(v.Seed)
	if err != nil {
		t.Fatal(err)
	}

	s := &splitSamples{t: t, net: &v.Network, key: ed25519.NewKeyFromSeed(seed)}
	s.from = intent.Key(s.key[ed25519.SeedSize:])

	valid := s.valid()

	golden(t, "shares", shareVectors{
		Network: v.Network, Seed: v.Seed, Valid: valid, Wire: s.refusedWires(), JSON: s.refusedJSON(valid),
		Items: itemVectors(t), Ledger: newLedgerVector(t),
	})
}

// shares returns sorted shares with these amounts. From three on, the texts of their keys have another order.
func (s *splitSamples) shares(amounts ...uint64) (list []intent.Share) {
	for n, amount := range amounts {
		list = append(list, share(keyOf("share", n), amount))
	}

	if len(list) >= intent.MaxShares {
		list[2].To[0] = 9 // Its text has 43 characters, and begins with a late one.
	}

	return intent.SortShares(list)
}

// sample returns a payment of 9 with a share of 1, an ask of 10 with a royalty and a commission, or an issue with a
// royalty of 5%. It applies changes before it sets the fee.
func (s *splitSamples) sample(kind intent.Kind, change func(*intent.Intent)) intent.Intent {
	const created = 1799421238

	i := intent.Intent{Network: s.net.Hash, Kind: kind, From: s.from, Nonce: 3, Created: created, Expires: created + 600}

	switch issuer := keyOf("issuer", 0); kind {
	case intent.Pay:
		i.To, i.Mint, i.Amount, i.Shares = new(bob), &s.net.Mints[0].Mint, 9_000_000, s.shares(1_000_000)
	case intent.Ask:
		i.Item, i.Mint, i.Amount = issuer.String()+"/sword", &s.net.Mints[0].Mint, 10_000_000
		i.Shares = intent.SortShares(append(s.shares(200_000), share(issuer, 500_000)))
	default:
		i.To, i.Item, i.Royalty = new(bob), s.from.String()+"/sword", 500
	}

	if change != nil {
		change(&i)
	}

	if i.Kind == intent.Pay && i.Fee == 0 {
		i.Fee = intent.Fee(i.Total(), s.net.FeeBps)
	}

	return i
}

func (s *splitSamples) valid() (out []splitVector) {
	add := func(name string, kind intent.Kind, change func(*intent.Intent)) {
		i := s.sample(kind, change)

		text, err := i.Text(s.net)
		if err != nil {
			s.t.Fatalf("%s: %v", name, err)
		}

		out = append(out, splitVector{
			Name: name, Text: text, ID: intent.TextID([]byte(text)),
			Plain: s.signed(i, intent.PlainText, 6), Offchain: s.signed(i, intent.Offchain, 7),
		})
	}

	add("a payment with one share", intent.Pay, nil)
	add("an ask with a royalty and a commission", intent.Ask, nil)
	add("an issue with a royalty of 5%", intent.Issue, nil)
	add("a payment with three shares and a memo", intent.Pay, func(i *intent.Intent) {
		i.Shares, i.Memo = s.shares(1_000_000, 23, 65_536), `order "7"`
	})
	add("a payment without a fee", intent.Pay, func(i *intent.Intent) { i.Amount, i.Shares = 1, s.shares(998) })
	add("a payment by a session key", intent.Pay, func(i *intent.Intent) { i.From, i.Signer = alice, &s.from })
	add("a payment with the largest total", intent.Pay, func(i *intent.Intent) {
		i.Amount, i.Shares = 1, s.shares(1, 1<<32, intent.MaxInt-1<<32-2)
	})
	add("an ask for one buyer that leaves its seller one unit", intent.Ask, func(i *intent.Intent) {
		i.To, i.Shares, i.Memo = new(bob), s.shares(1, 2, i.Amount-4), "lot 7"
	})
	add("an ask whose buyer has a share", intent.Ask, func(i *intent.Intent) { i.To = new(i.Shares[0].To) })
	add("an ask for a mint with a commission", intent.Ask, func(i *intent.Intent) {
		i.Item, i.Quantity, i.Shares = s.net.Mints[2].Mint.String(), 40, s.shares(200_000)
	})
	add("an issue with the least royalty", intent.Issue, func(i *intent.Intent) { i.Royalty = 1 })
	add("an issue with a royalty of 2.5%", intent.Issue, func(i *intent.Intent) { i.Royalty = 250 })
	add("an issue with the highest royalty", intent.Issue, func(i *intent.Intent) { i.Royalty = intent.MaxRoyalty })

	return out
}

// signed signs an intent, and checks that both of its encodings read back.
func (s *splitSamples) signed(i intent.Intent, form intent.Form, version uint64) splitForm {
	signed, err := intent.SignAs(form, s.key, s.net, i)
	if err != nil {
		s.t.Fatal(err)
	}

	wire := signed.Encode()
	oracle(s.t, wire)

	text, err := signed.JSON(s.net)
	decoded, errWire := intent.Decode(wire)
	parsed, errJSON := intent.ParseJSON(text, s.net)

	if err := errors.Join(err, errWire, errJSON); err != nil {
		s.t.Fatal(err)
	}

	for _, got := range []*intent.Signed{decoded, parsed} {
		if got.Version() != version || !bytes.Equal(got.Encode(), wire) || got.Check(s.net) != nil {
			s.t.Errorf("got %+v, want the valid intent %x of v %d", got, wire, version)
		}
	}

	return splitForm{Sig: signed.Sig, Wire: hex.EncodeToString(wire), JSON: text}
}

// wantRefusal checks that a refusal's bytes or JSON fail with its code and field.
func (s *splitSamples) wantRefusal(r splitRefusal, got *intent.Signed, err error) splitRefusal {
	if err == nil {
		err = got.Check(s.net)
	}

	if e, ok := errors.AsType[*intent.Error](err); !ok || e.Code != r.Code || e.Field != r.Field {
		s.t.Errorf("%s: got %v, want %s about %s", r.Name, err, r.Code, r.Field)
	}

	return r
}

func (s *splitSamples) refusedWire(name string, code intent.Code, field string, wire []byte) splitRefusal {
	got, err := intent.Decode(wire)

	return s.wantRefusal(splitRefusal{Name: name, Wire: hex.EncodeToString(wire), Code: code, Field: field}, got, err)
}

func (s *splitSamples) encoded(kind intent.Kind, change func(*intent.Intent)) []byte {
	return (&intent.Signed{Intent: s.sample(kind, change)}).Encode()
}

func (s *splitSamples) refusedWires() (out []splitRefusal) {
	const pay, ask, issue, bad = intent.Pay, intent.Ask, intent.Issue, intent.BadEncoding

	add := func(name string, code intent.Code, field string, kind intent.Kind, change func(*intent.Intent)) {
		out = append(out, s.refusedWire(name, code, field, s.encoded(kind, change)))
	}
	amounts := func(list ...uint64) func(*intent.Intent) {
		return func(i *intent.Intent) { i.Shares = s.shares(list...) }
	}

	add("four shares", bad, "shares", pay, amounts(1, 2, 3, 4))
	add("a key twice", bad, "shares", pay, func(i *intent.Intent) { i.Shares = slices.Repeat(i.Shares, 2) })
	add("shares out of order", bad, "shares", ask, func(i *intent.Intent) { slices.Reverse(i.Shares) })
	add("a share for the payee", bad, "shares", pay, func(i *intent.Intent) { i.Shares[0].To = bob })
	add("shares in an issue", bad, "shares", issue, amounts(1))
	add("shares in a buy", bad, "shares", pay, func(i *intent.Intent) {
		i.Kind, i.To, i.Ask = intent.Buy, nil, &intent.ID{}
	})
	add("a royalty in an ask", bad, "royalty", ask, func(i *intent.Intent) { i.Royalty = 500 })
	add("a royalty above 25%", bad, "royalty", issue, func(i *intent.Intent) { i.Royalty = intent.MaxRoyalty + 1 })
	add("a royalty of 2^16+500", bad, "royalty", issue, func(i *intent.Intent) { i.Royalty += 1 << 16 })
	add("a share for the payer", intent.SelfTrade, "shares", pay, func(i *intent.Intent) { i.Shares[0].To = s.from })
	add("a share for the seller", intent.SelfTrade, "shares", ask, func(i *intent.Intent) {
		i.Shares = []intent.Share{share(s.from, 1)}
	})
	add("a share of 0", intent.BadAmount, "shares", pay, amounts(1, 0))
	add("an amount of 0 beside a share", intent.BadAmount, "amount", pay, func(i *intent.Intent) { i.Amount = 0 })
	add("a total of 2^63", intent.BadAmount, "shares", pay, amounts(1<<63-9_000_000))
	add("shares that wrap round in a payment", intent.BadAmount, "shares", pay, amounts(1<<63, 1<<63))
	add("shares that wrap round in an ask", intent.BadAmount, "shares", ask, amounts(1<<63, 1<<63, 1))
	add("shares that equal the price", intent.BadAmount, "shares", ask, amounts(9_999_999, 1))
	add("a fee on the amount alone", intent.BadFee, "fee", pay, func(i *intent.Intent) { i.Fee = 9_000 })

	return append(out, s.editedWires()...)
}

// editedWires returns the refused bytes that no Intent encodes to.
func (s *splitSamples) editedWires() (out []splitRefusal) {
	add := func(name string, code intent.Code, field string, wire []byte, old, next string) {
		out = append(out, s.refusedWire(name, code, field, bytes.Replace(wire, []byte(old), []byte(next), 1)))
	}

	const bad, amount = intent.BadEncoding, "\x1a\x00\x0f\x42\x40"

	pay, issue := s.encoded(intent.Pay, nil), s.encoded(intent.Issue, nil)
	plain := s.encoded(intent.Pay, func(i *intent.Intent) { i.Shares = nil })
	key := "\x58\x20" + string(s.shares(1)[0].To[:])

	add("no shares", bad, "shares", pay, "\x81\x82"+key+amount, "\x80")
	add("a share without an amount", bad, "shares", pay, "\x82"+key+amount, "\x81"+key)
	add("a share with three items", bad, "shares", pay, "\x82"+key+amount, "\x83"+key+amount+"\x01")
	add("a share with a short key", bad, "shares", pay, key, "\x58\x1f"+key[3:])
	add("a share as text", bad, "shares", pay, key+amount, key+"\x611")
	add("a share that is not in the fewest bytes", bad, "shares", pay, key+amount, key+"\x18\x01")
	add("a negative share", intent.BadAmount, "shares", pay, key+amount, key+"\x20")
	add("a royalty of 0", bad, "royalty", issue, "royalty\x19\x01\xf4", "royalty\x00")
	add("a negative royalty", bad, "royalty", issue, "royalty\x19\x01\xf4", "royalty\x20")
	add("v 1 with shares", bad, "v", pay, "\x61v\x06", "\x61v\x01")
	add("v 3 with a royalty", bad, "v", issue, "\x61v\x06", "\x61v\x03")
	add("v 4 with shares", bad, "v", pay, "\x61v\x06", "\x61v\x04")
	add("v 8", bad, "v", pay, "\x61v\x06", "\x61v\x08")
	add("v 6 without shares", bad, "v", plain, "\x61v\x01", "\x61v\x06")
	add("v 7 without shares", bad, "v", plain, "\x61v\x01", "\x61v\x07")

	return out
}

func (s *splitSamples) refusedJSON(valid []splitVector) (out []splitRefusal) {
	add := func(name string, code intent.Code, of splitVector, field, value string) {
		var members map[string]json.RawMessage

		err := json.Unmarshal(of.Plain.JSON, &members)
		members[field] = json.RawMessage(value)

		text, errAgain := json.Marshal(members)
		if err := errors.Join(err, errAgain); err != nil {
			s.t.Fatal(err)
		}

		got, err := intent.ParseJSON(text, s.net)
		out = append(out, s.wantRefusal(splitRefusal{Name: name, JSON: text, Code: code, Field: field}, got, err))
	}

	const bad = intent.BadEncoding

	pay, issue, to := valid[0], valid[2], `{"to":"`+s.shares(1)[0].To.String()+`"`

	add("v 1 with shares", bad, pay, "v", `1`)
	add("v 8", bad, pay, "v", `8`)
	add("no shares", bad, pay, "shares", `[]`)
	add("shares null", bad, pay, "shares", `null`)
	add("shares as an object", bad, pay, "shares", to+`,"amount":"1"}`)
	add("a share as a list", bad, pay, "shares", `[["a","1"]]`)
	add("a share without an amount", bad, pay, "shares", `[`+to+`}]`)
	add("a share with another member", bad, pay, "shares", `[`+to+`,"amount":"1","memo":"a"}]`)
	add("a share with Amount", bad, pay, "shares", `[`+to+`,"Amount":"1"}]`)
	add("a share for no key", bad, pay, "shares", `[{"to":"a","amount":"1"}]`)
	add("a share as a number", bad, pay, "shares", `[`+to+`,"amount":1}]`)
	add("a share with a leading zero", bad, pay, "shares", `[`+to+`,"amount":"01"}]`)
	add("a key twice", bad, pay, "shares", `[`+to+`,"amount":"1"},`+to+`,"amount":"1"}]`)
	add("a negative share", intent.BadAmount, pay, "shares", `[`+to+`,"amount":"-1"}]`)
	add("a share of 2^64", intent.BadAmount, pay, "shares", `[`+to+`,"amount":"18446744073709551616"}]`)
	add("a royalty as a number", bad, issue, "royalty", `500`)
	add("a royalty as a percentage", bad, issue, "royalty", `"5%"`)
	add("a royalty of 0", bad, issue, "royalty", `"0"`)
	add("a royalty above 25%", bad, issue, "royalty", `"2501"`)
	add("a negative royalty", bad, issue, "royalty", `"-1"`)

	return out
}
