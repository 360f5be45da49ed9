package ledger

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// amendmentVectors is docs/spec/vectors/amendments.json.
type amendmentVectors struct {
	File      json.RawMessage   `json:"file"`
	Hash      intent.Hash       `json:"hash"`
	Adoptions []adoptionVector  `json:"adoptions"`
	Refused   []refusedAdoption `json:"refused"`
	// LaterRoot is a batch root whose amendment has an unknown field.
	LaterRoot string `json:"later_root"`
}

// An adoptionVector is an amendment that follows those before it, with the file and the rules after it.
type adoptionVector struct {
	Amendment network.Amendment `json:"amendment"`
	Bytes     string            `json:"bytes"`
	Root      string            `json:"root"`
	RootCID   string            `json:"root_cid"`
	Key       string            `json:"element_key"`
	Value     string            `json:"element_value"`
	File      json.RawMessage   `json:"file"`
	Version   int               `json:"version"`
	Mints     []intent.Mint     `json:"mints"`
	Params    network.Params    `json:"params"`
	FeeBps    uint64            `json:"fee_bps"`
	Rates     []rateVector      `json:"earlier_rates,omitempty"`
}

// A rateVector is an earlier rate, with its end if it has one.
type rateVector struct {
	Bps  uint64 `json:"bps"`
	Ends int64  `json:"ends,omitempty"`
}

func rateVectors(f *network.File) (out []rateVector) {
	for _, rate := range f.Intents().EarlierFees {
		out = append(out, rateVector{Bps: rate.Bps, Ends: rate.Until % math.MaxInt64})
	}

	return out
}

// A refusedAdoption is a list that makes the founders' file invalid.
type refusedAdoption struct {
	Why        string          `json:"why"`
	Amendments json.RawMessage `json:"amendments"`
	Field      string          `json:"field"`
}

func TestGoldenAmendments(t *testing.T) {
	var founding struct{ File json.RawMessage }

	text, err := os.ReadFile("../docs/spec/vectors/network.json")
	if err := errors.Join(err, json.Unmarshal(text, &founding)); err != nil {
		t.Fatal(err)
	}

	f, err := network.Parse(founding.File)
	if err != nil {
		t.Fatal(err)
	}

	later := encode(&wireRoot{
		V: 1, Network: new(f.Hash())[:], Height: 1, Bundles: []wireBundleRef{},
		Amendment: encode(map[string]int{"of_a_later_release": 1}),
	})
	if _, err := ParseBatchRoot(later); !errors.Is(err, network.ErrLaterRules) || errors.Is(err, ErrEncoding) {
		t.Errorf("a root with an unknown field: got %v, want only %v", err, network.ErrLaterRules)
	}

	golden(t, "amendments", amendmentVectors{
		File: f.JSON(), Hash: f.Hash(), Adoptions: adoptionVectors(t, f), Refused: refusedAdoptions(t, f),
		LaterRoot: hex.EncodeToString(later),
	})
}

func adoptionVectors(t *testing.T, f *network.File) (out []adoptionVector) {
	t.Helper()

	for i, a := range []network.Amendment{
		{MaxIntents: 50_000, MaxBatchBytes: 16 << 20, MaxWallets: 6_000, MaxItems: 4_096, SettlerBps: 2_500},
		{Mint: &intent.Mint{Mint: keyOf("mint", 2), Symbol: "EURC", Decimals: 6}},
		{Version: network.CofactoredVersion},
		{MaxIntents: 60_000, Mint: &intent.Mint{
			Mint: keyOf("mint", 3), Symbol: "PTS", Token2022: true, Accepts: []string{"transfer-fee", "permanent-delegate"},
		}},
		{FeeBps: new(uint64(0))},
		{FeeBps: new(uint64(5)), Notice: f.LeastNotice()},
		{FeeBps: new(uint64(network.MaxAmendedFeeBps)), Notice: 604_800},
		{Version: network.SplitVersion},
	} {
		adoption := network.Adoption{Height: uint64(100 * (i + 1)), Time: f.Time + int64(3600*(i+1)), Amendment: a}

		next, err := f.Amended(adoption)
		if err != nil {
			t.Fatal(err)
		}

		if f, err = network.Parse(next.JSON()); err != nil {
			t.Fatal(err)
		}

		root := &BatchRoot{Network: f.Hash(), Height: adoption.Height, Previous: BlockCID([]byte("root")), Amendment: &a}
		if again, err := ParseBatchRoot(root.Encode()); err != nil || again.CID() != root.CID() {
			t.Fatalf("got root %+v, %v, want %+v", again, err, root)
		}

		out = append(out, adoptionVector{
			Amendment: a, Bytes: hex.EncodeToString(a.Encode()),
			Root: hex.EncodeToString(root.Encode()), RootCID: root.CID().String(),
			Key: hex.EncodeToString(adoptionKey(uint8(i + 1))), Value: hex.EncodeToString(encodeAdoption(&adoption)),
			File: f.JSON(), Version: f.Version, Mints: f.Mints, Params: f.Params, FeeBps: f.FeeBps, Rates: rateVectors(f),
		})
	}

	return out
}

func refusedAdoptions(t *testing.T, f *network.File) (out []refusedAdoption) {
	t.Helper()

	at := func(height, later int64, fields string) string {
		return fmt.Sprintf(`{"height": %d, "time": %d, %s}`, height, f.Time+later, fields)
	}
	one := func(fields string) string { return at(5, 0, fields) }
	mint := func(address intent.Key, rest string) string {
		return fmt.Sprintf(`"mint": {"mint": %q, %s}`, address, rest)
	}
	fresh := keyOf("mint", 2)
	euro := mint(fresh, `"symbol": "EURC", "decimals": 6`)

	for _, c := range [][3]string{
		{"an empty list", "", ""},
		{"no change", fmt.Sprintf(`{"height": 5, "time": %d}`, f.Time), "[0]"},
		{"the same fee", one(fmt.Sprint(`"fee_bps": `, f.FeeBps)), "[0].fee_bps"},
		{"a fee above its bound", one(`"fee_bps": 101, "notice": 604800`), "[0].fee_bps"},
		{"a raise without a notice", one(`"fee_bps": 30`), "[0].notice"},
		{"a short notice", one(fmt.Sprint(`"fee_bps": 30, "notice": `, f.LeastNotice()-1)), "[0].notice"},
		{"a long notice", one(fmt.Sprint(`"fee_bps": 30, "notice": `, f.LeastNotice()+network.MaxLife+1)), "[0].notice"},
		{"a notice of a lower fee", one(`"fee_bps": 5, "notice": 604800`), "[0].notice"},
		{"a notice without a fee", one(`"max_items": 2048, "notice": 604800`), "[0].notice"},
		{"a setting that never changes", one(`"withdraw_delay": 60`), "[0].withdraw_delay"},
		{"the same version", one(`"version": 2`), "[0].version"},
		{"a lower version", one(`"version": 3`) + "," + at(6, 0, `"version": 2`), "[1].version"},
		{"an unknown version", one(`"version": 6`), "[0].version"},
		{"the same limit", one(`"max_intents": 10000`), "[0].max_intents"},
		{"fewer intents", one(`"max_intents": 9999`), "[0].max_intents"},
		{"fewer bytes", one(`"max_batch_bytes": 4096`), "[0].max_batch_bytes"},
		{"fewer wallets", one(`"max_wallets": 2999`), "[0].max_wallets"},
		{"fewer items", one(`"max_items": 1023`), "[0].max_items"},
		{"a lower share", one(`"settler_bps": 100`) + "," + at(6, 0, `"settler_bps": 99`), "[1].settler_bps"},
		{"a negative share", one(`"settler_bps": -1`), "[0].settler_bps"},
		{"a limit above its bound", one(`"max_intents": 100001`), "[0].max_intents"},
		{"a share above the whole fee", one(`"settler_bps": 10001`), "[0].settler_bps"},
		{"a founders' mint", one(mint(f.Mints[0].Mint, `"symbol": "EURC", "decimals": 2`)), "[0].mint.mint"},
		{"a founders' symbol", one(mint(fresh, `"symbol": "USDC", "decimals": 6`)), "[0].mint.symbol"},
		{"a mint twice", one(euro) + "," + at(6, 0, euro), "[1].mint.mint"},
		{"too many decimals", one(mint(fresh, `"symbol": "EURC", "decimals": 19`)), "[0].mint.decimals"},
		{"height 0", at(0, 0, euro), "[0].height"},
		{"a height twice", one(euro) + "," + one(`"version": 3`), "[1].height"},
		{"a time before the founding", at(5, -1, euro), "[0].time"},
		{"a time that goes back", at(5, 9, euro) + "," + at(6, 8, `"version": 3`), "[1].time"},
	} {
		v := refusedAdoption{Why: c[0], Amendments: json.RawMessage("[" + c[1] + "]"), Field: "amendments" + c[2]}
		text := fmt.Sprintf(`%s, "amendments": %s}`, strings.TrimSuffix(string(f.JSON()), "\n}\n"), v.Amendments)

		_, err := network.Parse([]byte(text))
		if e, ok := errors.AsType[*network.Error](err); !ok || e.Field != v.Field {
			t.Errorf("%s: got %v, want an error about %s", v.Why, err, v.Field)
		}

		out = append(out, v)
	}

	return out
}
