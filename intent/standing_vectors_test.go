package intent

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"testing"
	"time"
)

const standingVectorsPath = "../docs/spec/vectors/standing.json"

// standingVectors is docs/spec/vectors/standing.json. The keys are those of testdata/intents.json.
type standingVectors struct {
	Network Network          `json:"network"`
	Seed    string           `json:"seed"`
	Valid   []standingVector `json:"valid"`
	Wire    []refusal        `json:"wire"`
	JSON    []refusal        `json:"json"`
	Periods []periodVector   `json:"periods"`
}

type standingVector struct {
	Name     string     `json:"name"`
	Text     string     `json:"text"`
	ID       ID         `json:"id"`
	Plain    signedForm `json:"plain"`
	Offchain signedForm `json:"offchain"`
}

type signedForm struct {
	Sig  Signature       `json:"sig"`
	Wire string          `json:"wire"`
	JSON json.RawMessage `json:"json"`
}

// A periodVector has the beginnings of the periods that follow the first, as unix seconds and as dates.
type periodVector struct {
	Period     Period   `json:"period"`
	Start      int64    `json:"start"`
	Boundaries []int64  `json:"boundaries"`
	Dates      []string `json:"dates"`
}

// standingSample returns a monthly session with one payee, and the key that signs it.
func standingSample(t testing.TB, v *vectors) (Intent, ed25519.PrivateKey) {
	t.Helper()

	const created = 1799421238

	return Intent{
		Network: v.Network.Hash, Kind: Session, From: v.Keys[0].Public, To: &v.Keys[1].Public,
		Mint: &v.Network.Mints[0].Mint, MaxVolume: 10_100_000, Actions: []Action{"pay"},
		Nonce: 3, Created: created, Expires: created + 600,
		Ends: created + 365*86400, Period: Month, Payees: somePayees(1),
	}, v.private(t, v.Keys[0].Public)
}

// somePayees returns sorted keys. From three on, their texts have another order.
func somePayees(n int) []Key {
	keys := make([]Key, n)
	for k := range keys {
		_, keys[k] = testKey(uint64(200 + k))
	}

	if n >= 3 {
		keys[0][0] = 9 // Its text has 43 characters, and begins with a late one.
	}

	return SortPayees(keys)
}

func validStanding(t *testing.T, v *vectors) (out []standingVector) {
	t.Helper()

	for _, c := range []struct {
		name   string
		change func(*Intent)
	}{
		{"a month, one payee", func(*Intent) {}},
		{"a total, anyone", func(i *Intent) {
			i.Period = ""
			i.Payees = nil
			i.Actions = []Action{"buy", "pay"}
		}},
		{"a total, one payee, ending with the signature", func(i *Intent) {
			i.Period = ""
			i.Ends = i.Expires
		}},
		{"a minute, anyone, buying", func(i *Intent) {
			i.Period = Minute
			i.Payees = nil
			i.Actions = []Action{"buy"}
		}},
		{"an hour, a replacement", func(i *Intent) {
			i.Period = Hour
			i.Replaces = 1
		}},
		{"a week, the longest lives", func(i *Intent) {
			i.Period = Week
			i.Expires = i.Created + 3600
			i.Ends = i.Created + MaxStandingLife
		}},
		{"a day, eight payees, the largest numbers", func(i *Intent) {
			i.Period = Day
			i.Payees = somePayees(MaxPayees)
			i.MaxVolume = MaxInt
			i.Nonce = MaxInt
			i.Replaces = MaxInt - 1
			i.Created = lastDate - 2
			i.Expires = lastDate - 1
			i.Ends = lastDate
		}},
	} {
		i, key := standingSample(t, v)
		c.change(&i)

		text, err := i.Text(&v.Network)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}

		signed := func(form Form) signedForm {
			s, err := SignAs(form, key, &v.Network, i)
			if err != nil {
				t.Fatal(err)
			}

			b, err := s.JSON(&v.Network)
			if err != nil {
				t.Fatal(err)
			}

			return signedForm{Sig: s.Sig, Wire: hex.EncodeToString(s.Encode()), JSON: b}
		}

		out = append(out, standingVector{
			Name: c.name, Text: text, ID: TextID([]byte(text)), Plain: signed(PlainText), Offchain: signed(Offchain),
		})
	}

	return out
}

func refusedStandingWires(t *testing.T, v *vectors) (out []refusal) {
	t.Helper()

	add := func(name string, code Code, field string, wire []byte) {
		out = append(out, refusal{Name: name, Wire: hex.EncodeToString(wire), Code: code, Field: field})
	}
	changed := func(change func(*Intent)) []byte {
		i, _ := standingSample(t, v)
		change(&i)

		return (&Signed{Intent: i}).Encode()
	}
	malformed := func(name, field string, change func(*Intent)) { add(name, BadEncoding, field, changed(change)) }
	edited := func(name, field, old, next string, change func(*Intent)) {
		add(name, BadEncoding, field, bytes.Replace(changed(change), []byte(old), []byte(next), 1))
	}
	same := func(*Intent) {}
	ordinary := func(i *Intent) {
		i.Ends = 0
		i.Period = ""
		i.Payees = nil
	}

	malformed("a period without ends", "ends", func(i *Intent) {
		i.Ends = 0
		i.Payees = nil
	})
	malformed("payees without ends", "ends", func(i *Intent) {
		i.Ends = 0
		i.Period = ""
	})
	malformed("replaces without ends", "ends", func(i *Intent) {
		ordinary(i)
		i.Replaces = 1
	})
	malformed("ends before expires", "ends", func(i *Intent) { i.Ends = i.Expires - 1 })
	malformed("ends after the year 9999", "ends", func(i *Intent) { i.Ends = lastDate + 1 })
	malformed("ends in a revoke", "ends", func(i *Intent) {
		i.Kind = Revoke
		i.Mint = nil
		i.MaxVolume = 0
		i.Actions = nil
	})
	malformed("an unknown period", "period", func(i *Intent) { i.Period = "year" })
	malformed("it replaces itself", "replaces", func(i *Intent) { i.Replaces = i.Nonce })
	malformed("replaces 2^63", "replaces", func(i *Intent) { i.Replaces = MaxInt + 1 })
	malformed("cancel is listed", "actions", func(i *Intent) { i.Actions = []Action{"cancel", "pay"} })
	malformed("buy with payees", "actions", func(i *Intent) { i.Actions = []Action{"buy", "pay"} })
	malformed("nine payees", "payees", func(i *Intent) { i.Payees = somePayees(MaxPayees + 1) })
	malformed("a payee twice", "payees", func(i *Intent) { i.Payees = slices.Repeat(i.Payees, 2) })
	malformed("payees out of order", "payees", func(i *Intent) {
		i.Payees = somePayees(2)
		slices.Reverse(i.Payees)
	})

	edited("no payees", "payees", "\x81\x58\x20"+string(somePayees(1)[0][:]), "\x80", same)
	edited("an empty period", "period", "\x65month", "\x60", same)
	edited("replaces 0", "replaces", "replaces\x01", "replaces\x00", func(i *Intent) { i.Replaces = 1 })
	edited("ends 0", "ends", "ends\x01", "ends\x00", func(i *Intent) {
		ordinary(i)
		i.Ends = 1
	})
	edited("v 1 with ends", "v", "\x61v\x04", "\x61v\x01", same)
	edited("v 3 with ends", "v", "\x61v\x04", "\x61v\x03", same)
	edited("v 4 without ends", "v", "\x61v\x01", "\x61v\x04", ordinary)
	edited("v 5 without ends", "v", "\x61v\x01", "\x61v\x05", ordinary)

	add("a signature of more than max_age.default", TooLongLived, "expires",
		changed(func(i *Intent) { i.Expires = i.Created + v.Network.MaxAge.Default + 1 }))
	add("more than 366 days", TooLongLived, "ends", changed(func(i *Intent) { i.Ends = i.Created + MaxStandingLife + 1 }))

	return out
}

func refusedStandingJSON(t *testing.T, valid json.RawMessage) (out []refusal) {
	t.Helper()

	var members map[string]json.RawMessage
	if err := json.Unmarshal(valid, &members); err != nil {
		t.Fatal(err)
	}

	for _, c := range [][3]string{
		{"v 1 with ends", "v", `1`}, {"v 6", "v", `6`}, {"v 4.0", "v", `4.0`},
		{"ends as a string", "ends", `"1830957238"`}, {"ends 0", "ends", `0`},
		{"an empty period", "period", `""`}, {"a period in capitals", "period", `"Month"`},
		{"no payees", "payees", `[]`}, {"payees null", "payees", `null`}, {"a payee that is no key", "payees", `["a"]`},
		{"a list in payees", "payees", `[[]]`},
		{"replaces as a number", "replaces", `1`}, {"replaces 0", "replaces", `"0"`}, {"replaces -1", "replaces", `"-1"`},
	} {
		changed := maps.Clone(members)
		changed[c[1]] = json.RawMessage(c[2])

		b, err := json.Marshal(changed)
		if err != nil {
			t.Fatal(err)
		}

		out = append(out, refusal{Name: c[0], JSON: b, Code: BadEncoding, Field: c[1]})
	}

	return out
}

func periodVectors() (out []periodVector) {
	add := func(p Period, start time.Time, count int64) {
		v := periodVector{Period: p, Start: start.Unix()}
		for n := range count {
			at := p.Boundary(v.Start, n+1)
			v.Boundaries = append(v.Boundaries, at)
			v.Dates = append(v.Dates, time.Unix(at, 0).UTC().Format(time.DateTime))
		}

		out = append(out, v)
	}

	for day := 28; day <= 31; day++ {
		add(Month, time.Date(2027, 12, day, 9, 30, 15, 0, time.UTC), 15)
	}

	add(Month, time.Date(2028, 2, 29, 23, 59, 59, 0, time.UTC), 13)
	add(Month, time.Date(2100, 1, 31, 0, 0, 0, 0, time.UTC), 3)

	for _, p := range []Period{Minute, Hour, Day, Week} {
		add(p, time.Date(2027, 3, 27, 23, 59, 31, 0, time.UTC), 3)
	}

	return out
}

func TestGoldenStanding(t *testing.T) {
	v := loadVectors(t)
	valid := validStanding(t, v)

	want, err := json.MarshalIndent(standingVectors{
		Network: v.Network, Seed: v.Keys[0].Seed, Valid: valid, Wire: refusedStandingWires(t, v),
		JSON: refusedStandingJSON(t, valid[0].Plain.JSON), Periods: periodVectors(),
	}, "", " ")
	if err != nil {
		t.Fatal(err)
	}

	want = append(want, '\n')
	if *update {
		if err := os.WriteFile(standingVectorsPath, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if got, err := os.ReadFile(standingVectorsPath); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is not what the tests make (%v); run them with -update", standingVectorsPath, err)
	}
}

func loadStandingVectors(t testing.TB) *standingVectors {
	t.Helper()

	return loadVectorsLikeStanding(t, standingVectorsPath)
}

// laterVectors returns the intents and the refusals of standing.json and shares.json, which have one network.
func laterVectors(t testing.TB) *standingVectors {
	t.Helper()

	v, shares := loadStandingVectors(t), loadVectorsLikeStanding(t, "../docs/spec/vectors/shares.json")
	v.Valid, v.Wire = append(v.Valid, shares.Valid...), append(v.Wire, shares.Wire...)
	v.JSON = append(v.JSON, shares.JSON...)

	return v
}

func loadVectorsLikeStanding(t testing.TB, path string) *standingVectors {
	t.Helper()

	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	v := new(standingVectors)
	if err := json.Unmarshal(b, v); err != nil {
		t.Fatal(err)
	}

	return v
}

func TestStandingVectorsReadBack(t *testing.T) {
	v := loadStandingVectors(t)

	for _, c := range v.Valid {
		for version, form := range map[uint64]signedForm{4: c.Plain, 5: c.Offchain} {
			wire := unhex(t, form.Wire)
			if err := validate(wire, &v.Network); err != nil {
				t.Errorf("%s, v %d: got %v, want no error", c.Name, version, err)
			}

			s, err := ParseJSON(form.JSON, &v.Network)
			if err != nil || s.Version() != version || !bytes.Equal(s.Encode(), wire) {
				t.Errorf("%s, v %d: the JSON reads as %+v, %v, want the intent %x", c.Name, version, s, err, wire)
			}

			if again := reencode(t, wire); !bytes.Equal(again, wire) {
				t.Errorf("%s: go-ipld-prime encodes it to %x, want %x", c.Name, again, wire)
			}
		}
	}

	for _, c := range v.Wire {
		t.Run(c.Name, func(t *testing.T) { requireError(t, validate(unhex(t, c.Wire), &v.Network), c.Code, c.Field) })
	}

	for _, c := range v.JSON {
		_, err := ParseJSON(c.JSON, &v.Network)
		t.Run(c.Name, func(t *testing.T) { requireError(t, err, c.Code, c.Field) })
	}
}
