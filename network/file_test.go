package network

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ipld/go-ipld-prime/codec/dagcbor"
	"github.com/ipld/go-ipld-prime/node/basicnode"
	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
)

var update = flag.Bool("update", false, "write the golden vectors anew")

// golden is docs/spec/vectors/network.json: a file and everything that is derived from it.
type golden struct {
	File      json.RawMessage `json:"file"`
	Rest      string          `json:"rest"`
	RestHash  string          `json:"rest_hash"`
	Threshold uint32          `json:"threshold"`
	Hash      intent.Hash     `json:"hash"`
	HashHex   string          `json:"hash_hex"`
	Prefix    string          `json:"prefix"`
	Token2022 token2022Golden `json:"token_2022"`
	Settlers  settlersGolden  `json:"settler_bps"`
	Prompt    promptGolden    `json:"prompt_sessions"`
}

// promptGolden is the same file with a window, and with sessions that sign in the height that opens them.
type promptGolden struct {
	Params Params      `json:"params"`
	Rest   string      `json:"rest"`
	Hash   intent.Hash `json:"hash"`
	// Without is the hash if prompt_sessions is 0 or absent.
	Without intent.Hash `json:"hash_without"`
}

func newPromptGolden() promptGolden {
	f := example()
	f.Params.SetWindow(30*time.Second, len(f.Members))
	without := f.Hash()

	f.Params.PromptSessions = 1

	return promptGolden{Params: f.Params, Rest: hexOf(f.Rest()), Hash: f.Hash(), Without: without}
}

// settlersGolden is the same file with a part of the fees for settlers.
type settlersGolden struct {
	SettlerBps int64       `json:"settler_bps"`
	Rest       string      `json:"rest"`
	Hash       intent.Hash `json:"hash"`
}

func newSettlersGolden() settlersGolden {
	f := example()
	f.Params.SettlerBps = 2500
	return settlersGolden{SettlerBps: 2500, Rest: hexOf(f.Rest()), Hash: f.Hash()}
}

// token2022Golden is the same file with a mint of Token-2022.
type token2022Golden struct {
	Mints []intent.Mint `json:"mints"`
	Rest  string        `json:"rest"`
	Hash  intent.Hash   `json:"hash"`
}

func newToken2022Golden() token2022Golden {
	f := example()
	f.Mints[0].Token2022, f.Mints[0].Accepts = true, []string{"transfer-fee", "permanent-delegate"}
	f.Mints[1].Token2022 = true
	return token2022Golden{Mints: f.Mints, Rest: hexOf(f.Rest()), Hash: f.Hash()}
}

const goldenPath = "../docs/spec/vectors/network.json"

func hexOf(b []byte) string {
	const digits = "0123456789abcdef"
	var s strings.Builder
	for _, c := range b {
		s.WriteByte(digits[c>>4])
		s.WriteByte(digits[c&15])
	}
	return s.String()
}

func TestGoldenVectors(t *testing.T) {
	f := example()
	g := golden{File: f.JSON(), Rest: hexOf(f.Rest()), RestHash: f.RestHash().Hex(), Threshold: f.Threshold(),
		Hash: f.Hash(), HashHex: f.Hash().Hex(), Prefix: f.Prefix(), Token2022: newToken2022Golden(), Settlers: newSettlersGolden()}
	g.Prompt = newPromptGolden()
	want, err := json.MarshalIndent(g, "", " ")
	if err != nil {
		t.Fatal(err)
	}

	want = append(want, '\n')
	if *update {
		if err := os.MkdirAll("../docs/spec/vectors", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(goldenPath, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}

	got, err := os.ReadFile(goldenPath)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Fatalf("%s differs from what the code makes, want the same, as a change founds other networks:\n%s", goldenPath, want)
	}

	var back golden
	if err := json.Unmarshal(got, &back); err != nil {
		t.Fatal(err)
	}
	parsed, err := Parse(back.File)
	if err != nil {
		t.Fatal(err)
	}
	if parsed.Hash() != back.Hash || !reflect.DeepEqual(parsed, f) {
		t.Errorf("the file of the vectors does not parse to itself")
	}
}

func TestHashIsTheFormula(t *testing.T) {
	f := example()
	if got, want := f.Hash(), layout(f, f.Rest()); got != want {
		t.Errorf("hash %x, want %x", got, want)
	}
	if f.Threshold() != 6 { // weights 1 to 4
		t.Errorf("threshold %d, want 6", f.Threshold())
	}
	if got, want := f.Prefix(), "/paradox/paradox-vectors-1/"+f.Hash().Hex()[:16]; got != want {
		t.Errorf("prefix %s, want %s", got, want)
	}
}

func TestRestIsDagCBOR(t *testing.T) {
	rest := example().Rest()
	nb := basicnode.Prototype.Any.NewBuilder()
	if err := (dagcbor.DecodeOptions{AllowLinks: true}).Decode(nb, bytes.NewReader(rest)); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := dagcbor.Encode(nb.Build(), &b); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(b.Bytes(), rest) {
		t.Errorf("got\n%x\nwant what go-ipld-prime encodes:\n%x", rest, b.Bytes())
	}
}

// TestHashCovers changes each field by reflection: only bootstrap and rpc may leave the hash alone.
func TestHashCovers(t *testing.T) {
	base := example().Hash()
	paths := 0
	var walk func(path string, v reflect.Value, f *File)
	walk = func(path string, v reflect.Value, f *File) {
		switch v.Kind() {
		case reflect.Struct:
			for i := range v.NumField() {
				if field := v.Type().Field(i); field.Tag.Get("json") != "-" {
					walk(path+"."+field.Name, v.Field(i), f)
				}
			}
			return
		case reflect.Slice:
			for i := range v.Len() {
				walk(path+"[]", v.Index(i), f)
			}

			return
		case reflect.Array:
			old := v.Index(7).Uint()
			v.Index(7).SetUint(old ^ 1)
			defer func() { v.Index(7).SetUint(old) }()
		case reflect.String:
			old := v.String()
			v.SetString(old + "x")

			defer v.SetString(old)
		case reflect.Int, reflect.Int64:
			old := v.Int()
			v.SetInt(old + 1)
			defer v.SetInt(old)
		case reflect.Bool:
			v.SetBool(!v.Bool())
			defer v.SetBool(!v.Bool())
		default:
			old := v.Uint()
			v.SetUint(old + 1)
			defer v.SetUint(old)
		}

		paths++
		if f.Hash() == base {
			t.Errorf("a change of %s leaves the hash as it was, want another", path)
		}
	}

	f := example()
	walk("File", reflect.ValueOf(f).Elem(), f)
	if paths < 40 {
		t.Errorf("walked %d fields, want 40 or more", paths)
	}
	f.Bootstrap, f.RPC = []string{"/ip4/1.2.3.4/tcp/4001/p2p/12D3"}, []string{"https://rpc.example"}
	if f.Hash() != base {
		t.Error("bootstrap and rpc are in the hash")
	}
}

func TestJSONRoundTrip(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		f := example()
		f.Members = f.Members[:rapid.IntRange(1, 4).Draw(r, "members")]
		for i := range f.Members {
			f.Members[i].Weight = rapid.Uint16Range(1, 65535).Draw(r, "weight")
		}

		f.FeeBps = rapid.Uint64Range(0, MaxFeeBps).Draw(r, "fee")
		f.Params.MaxIntents = rapid.IntRange(f.Params.MinIntents, MaxIntents).Draw(r, "max_intents")
		f.Params.SettlerBps = rapid.Int64Range(0, MaxFeeBps).Draw(r, "settler_bps")
		f.Time = rapid.Int64Range(1, MaxTime).Draw(r, "time")
		f.Name = rapid.StringMatching(`[a-z0-9-]{3,32}`).Draw(r, "name")
		b := f.JSON()
		back, err := Parse(b)
		if err != nil {
			r.Fatal(err)
		}
		if !reflect.DeepEqual(back, f) || !bytes.Equal(back.JSON(), b) || back.Hash() != f.Hash() {
			r.Fatalf("written and read again: got\n%s\nwant\n%s", back.JSON(), b)
		}
	})
}

func TestIntents(t *testing.T) {
	f := example()
	n := f.Intents()
	if n.Name != f.Name || n.Hash != f.Hash() || n.FeeBps != 10 || n.MaxAge != f.MaxAge || len(n.Mints) != 2 {
		t.Errorf("got %+v, want name %s, hash %s, fee 10, ages %+v and 2 mints", n, f.Name, f.Hash(), f.MaxAge)
	}
	n.Mints[0].Symbol = "X"
	if f.Mints[0].Symbol != "USDC" {
		t.Error("the mints are shared")
	}
}

func TestQuorum(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		members := make([]Member, rapid.IntRange(1, MaxMembers).Draw(r, "n"))
		for i := range members {
			members[i].Weight = rapid.Uint16Range(1, 65535).Draw(r, "weight")
		}
		total := Total(members)
		w := rapid.Uint32Range(0, total).Draw(r, "w")
		if got, want := IsQuorum(w, members), 3*uint64(w) > 2*uint64(total); got != want {
			r.Errorf("Quorum(%d of %d): got %t, want %t", w, total, got, want)
		}

		if !IsQuorum(total, members) {
			r.Error("all of them are no quorum")
		}
	})
}

func TestErrorsAreTyped(t *testing.T) {
	f := example()
	f.FeeBps = MaxFeeBps + 1
	_, err := Parse(f.JSON())
	e, ok := errors.AsType[*Error](err)
	if !ok || e.Field != "fee_bps" || e.Remedy == "" {
		t.Fatalf("got %#v, want an error of field fee_bps with a remedy", err)
	}
}
