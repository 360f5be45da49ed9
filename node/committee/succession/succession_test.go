package succession

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

var update = flag.Bool("update", false, "write golden files anew")

var testNet = intent.Hash(sha256.Sum256([]byte("network")))

const now = 1_800_000_000

// committee returns the keys of members with a weight of one.
func committee(n int) (keys []ed25519.PrivateKey, members []network.Member) {
	for i := range n {
		seed := sha256.Sum256([]byte{'m', byte(i)})
		key := ed25519.NewKeyFromSeed(seed[:])
		keys = append(keys, key)
		members = append(members, network.Member{Name: "m", Key: intent.Key(key.Public().(ed25519.PublicKey)), Weight: 1})
	}
	return keys, members
}

func next(name string) Successor {
	return Successor{Hash: sha256.Sum256([]byte(name)), Name: name, URL: "https://example.org/" + name + ".json", Since: now + 60}
}

func openStatements(t *testing.T, dir string) (*Statements, *storage.Store) {
	t.Helper()
	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := Open(store, testNet)
	if err != nil {
		t.Fatal(err)
	}
	return s, store
}

// A successor is announced once a quorum names exactly the same one, and no longer when one of the quorum takes the statement back. A restart changes nothing.
func TestAQuorumAnnouncesASuccessor(t *testing.T) {
	keys, members := committee(5)
	dir := t.TempDir()
	s, store := openStatements(t, dir)
	say := func(want error, i int, x Successor, made int64) {
		t.Helper()
		if err := s.Add(Sign(keys[i], testNet, Statement{Successor: x, Made: made}), members[:4], now); !errors.Is(err, want) {
			t.Errorf("member %d names %q: got %v, want %v", i, x.Name, err, want)
		}
	}

	announced := func(want string) {
		t.Helper()
		got := ""
		if a := Announced(s.All(members[:4]), members[:4]); a != nil {
			got = a.Successor.Name
		}
		if got != want {
			t.Errorf("the committee announces %q, want %q", got, want)
		}
	}

	say(nil, 0, next("garden-2"), now)
	say(nil, 1, next("garden-2"), now)
	say(nil, 2, next("garden-3"), now)
	later := next("garden-2")
	later.Since++
	say(nil, 3, later, now)
	announced("")
	say(ErrKnown, 3, next("garden-2"), now)
	say(nil, 3, next("garden-2"), now+1)
	announced("garden-2")

	say(ErrStranger, 4, next("garden-2"), now)
	say(ErrTime, 0, next("garden-3"), now+maxAhead+1)
	forged := Sign(keys[0], testNet, Statement{Successor: next("garden-3"), Made: now + 1})
	forged.From = members[1].Key
	if err := s.Add(forged, members[:4], now); !errors.Is(err, ErrMalformed) {
		t.Errorf("a statement with another member's signature: got %v, want %v", err, ErrMalformed)
	}

	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	s, store = openStatements(t, dir)
	defer store.Close()
	announced("garden-2")
	say(nil, 0, Successor{}, now+2)
	announced("")
	if err := s.Add(Sign(keys[4], testNet, Statement{Successor: next("garden-2"), Made: now}), members[1:], now); err != nil || len(s.held) != 4 {
		t.Errorf("after a change of the members: got %v and %d statements, want 4: the removed member's is forgotten", err, len(s.held))
	}
}

func TestWhatCannotBeAnnounced(t *testing.T) {
	for want, change := range map[string]func(*Successor){
		"has the hash":     func(s *Successor) { s.Hash = intent.Hash{} },
		"has 2 bytes":      func(s *Successor) { s.Name = "ab" },
		"a-z 0-9 -":        func(s *Successor) { s.Name = "Garden" },
		"out of bounds":    func(s *Successor) { s.Since = -1 },
		"at most 256":      func(s *Successor) { s.URL += strings.Repeat("x", MaxURL) },
		"other characters": func(s *Successor) { s.URL += "\n" },
		"whole address":    func(s *Successor) { s.URL = "javascript:alert(1)" },
	} {

		s := next("garden-2")
		change(&s)
		if err := s.Check(); !errors.Is(err, ErrMalformed) || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: got %v, want %q in the error", s, err, want)
		}
	}
	if err := (&Successor{}).Check(); err != nil {
		t.Errorf("no successor: got %v, want no error", err)
	}
}

// A vector is a statement as it travels.
type vector struct {
	Name      string `json:"name"`
	Network   string `json:"network"` // hex
	Statement string `json:"statement"`
	Signed    string `json:"signed"` // what the signature is over
}

func vectors() (out []vector) {
	keys, _ := committee(2)
	for _, s := range []*Statement{
		Sign(keys[0], testNet, Statement{Successor: next("garden-2"), Made: now}),
		Sign(keys[1], testNet, Statement{Made: now + 1}),
	} {
		name := "names a successor"
		if s.Successor == (Successor{}) {
			name = "takes the statement back"
		}
		out = append(out, vector{name, hex.EncodeToString(testNet[:]), hex.EncodeToString(s.Encode()), hex.EncodeToString(s.signed(testNet))})
	}
	return out
}

func TestVectors(t *testing.T) {
	file := filepath.Join("testdata", "statements.json")
	got, err := json.MarshalIndent(vectors(), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	got = append(got, '\n')
	if *update {
		if err := errors.Join(os.MkdirAll("testdata", 0o755), os.WriteFile(file, got, 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil || !bytes.Equal(got, want) {
		t.Fatalf("%v; if it is meant, run with -update:\n%s", err, got)
	}
}

func FuzzParse(f *testing.F) {
	for _, v := range vectors() {
		b, err := hex.DecodeString(v.Statement)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}

	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Parse(b)
		if err != nil {
			if !errors.Is(err, ErrMalformed) {
				t.Fatalf("parsing %x: got %v, want %v", b, err, ErrMalformed)
			}
			return
		}
		if !bytes.Equal(s.Encode(), b) {
			t.Fatalf("encoded again: got %x, want %x", s.Encode(), b)
		}
		_ = s.Verify(testNet) // whatever it holds, it is judged
	})
}
