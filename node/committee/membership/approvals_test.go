package membership

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/network"
)

var update = flag.Bool("update", false, "write golden files anew")

var testNet = intent.Hash(sha256.Sum256([]byte("network")))

const now = 1_800_000_000

// person is a member, or one who wants to be.
type person struct {
	key    ed25519.PrivateKey
	member network.Member
}

func someone(t testing.TB, n byte) person {
	t.Helper()
	seed := sha256.Sum256([]byte{'m', n})
	vrf, err := leader.NewKey(sha256.Sum256([]byte{'v', n}))
	if err != nil {
		t.Fatal(err)
	}
	key := ed25519.NewKeyFromSeed(seed[:])
	return person{key, network.Member{Name: fmt.Sprintf("m%d", n), Key: intent.Key(key.Public().(ed25519.PublicKey)), VRF: vrf.Public(), Weight: 1}}
}

func people(t testing.TB, n int) (out []person, c Committee) {
	for i := range n {
		out = append(out, someone(t, byte(i)))
		c.Members = append(c.Members, out[i].member)
	}
	return out, c
}

func admit(p person) Change {
	m := p.member
	return Change{Admit: &m, Join: SignJoin(p.key, testNet, &m)}
}

func remove(p person) Change { return Change{Remove: &p.member.Key} }

func (p person) approves(c Change, epoch uint32, made, expires int64) *Approval {
	return Sign(p.key, testNet, Approval{Epoch: epoch, Change: c, Made: made, Expires: expires})
}

// memDisk is a disk in memory.
type memDisk struct {
	kept map[string][]byte
	fail error
}

func (d *memDisk) Save(k, v []byte) error {
	if d.fail == nil {
		d.kept[string(k)] = v
	}
	return d.fail
}
func (d *memDisk) Remove(k []byte) error { delete(d.kept, string(k)); return d.fail }
func (d *memDisk) Load(fn func(k, v []byte) bool) error {
	for k, v := range d.kept {
		if !fn([]byte(k), v) {
			break
		}
	}
	return d.fail
}

func open(t testing.TB, self person, d *memDisk) *Approvals {
	t.Helper()
	if d.kept == nil {
		d.kept = map[string][]byte{}
	}
	c, err := New(testNet, self.member.Key, d, func(intent.Key) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func take(t testing.TB, c *Approvals, com Committee, list ...*Approval) {
	t.Helper()
	for _, a := range list {
		if err := c.Add(a, com, now); err != nil {
			t.Fatal(err)
		}
	}
}

func TestAQuorumThatTheOwnOperatorIsOf(t *testing.T) {
	all, com := people(t, 4)
	change := admit(someone(t, 9))
	d := &memDisk{}
	c := open(t, all[3], d)
	want, err := change.Apply(com.Members)
	if err != nil || len(want) != 5 {
		t.Fatalf("the change gives members %+v, %v, want 5", want, err)
	}

	for i := range 2 {
		take(t, c, com, all[i].approves(change, 0, now, now+100))
		if next, waits := c.Next(com, now); next != nil || waits {
			t.Fatalf("%d approvals of 4: got next members %+v, waits %v, want none, false", i+1, next, waits)
		}
	}
	take(t, c, com, all[2].approves(change, 0, now, now+100))
	if next, waits := c.Next(com, now); next != nil || !waits {
		t.Fatalf("a quorum of others: got next members %+v, waits %v, want none, true", next, waits)
	}

	if c.Approves(com, want, now) {
		t.Fatal("before its own operator approves: got an approval, want none")
	}
	take(t, c, com, all[3].approves(change, 0, now, now+100))
	c = open(t, all[3], d) // again, from disk
	if next, waits := c.Next(com, now); next == nil || !slices.Equal(next.Members, want) || !waits {
		t.Fatalf("got next members %+v, want the change's", next)
	}
	if !c.Approves(com, want, now) || c.Approves(com, want[:4], now) || c.Approves(com, com.Members[:3], now) {
		t.Fatal("got another approval, want exactly what the operator has approved")
	}

	if next, _ := c.Next(com, now+100-margin); next != nil {
		t.Fatalf("approvals that lapse at once: got next members %+v, want none", next)
	}
	if !c.Approves(com, want, now+99) {
		t.Fatal("a moment before its approval expires: got none, want one")
	}
	if c.Approves(com, want, now+100) {
		t.Fatal("when its approval expires: got one, want none")
	}
	m := c.PendingChanges(com, now)
	if len(m) != 1 || m[0].Weight != 4 || len(m[0].Approved) != 4 || m[0].Own == nil {
		t.Fatalf("got changes %+v, want one with four approvals, its own among them", m)
	}
}

func TestWeightsCount(t *testing.T) {
	all, com := people(t, 4)
	com.Members[0].Weight = 7 // of 10: more than two thirds
	c := open(t, all[0], &memDisk{})
	take(t, c, com, all[0].approves(remove(all[1]), 0, now, now+100))
	if next, _ := c.Next(com, now); next == nil || len(next.Members) != 3 {
		t.Fatalf("got next members %+v, want the change's", next)
	}
}

func TestAnApprovalIsTakenBack(t *testing.T) {
	all, com := people(t, 4)
	c := open(t, all[0], &memDisk{})
	change := remove(all[3])
	old := all[0].approves(change, 0, now, now+100)
	take(t, c, com, old, all[0].approves(change, 0, now+1, now+1))
	if len(c.PendingChanges(com, now)) != 0 {
		t.Fatal("an approval that was taken back: got a change, want none")
	}
	if err := c.Add(old, com, now); !errors.Is(err, ErrStale) {
		t.Fatalf("the old one comes back: got %v, want %v", err, ErrStale)
	}
}

// An operator approves by mistake and takes it back at once. Nodes that hear of both in either order keep the withdrawal.
func TestAnApprovalIsTakenBackInTheSameSecond(t *testing.T) {
	all, com := people(t, 4)
	change := remove(all[3])
	approval, withdrawal := all[0].approves(change, 0, now, now+100), all[0].approves(change, 0, now, now)

	for _, order := range [][]*Approval{{approval, withdrawal}, {withdrawal, approval}} {
		c := open(t, all[0], &memDisk{})
		take(t, c, com, order[0])
		if err := c.Add(order[1], com, now); err != nil && !errors.Is(err, ErrStale) {
			t.Fatalf("the second: got %v, want none or %v", err, ErrStale)
		}
		if got := c.PendingChanges(com, now); len(got) != 0 {
			t.Errorf("got changes %+v, want none", got)
		}
		if err := c.Add(withdrawal, com, now); !errors.Is(err, ErrKnown) {
			t.Errorf("the withdrawal once more: got %v, want %v", err, ErrKnown)
		}
	}
}

func TestApprovalsLapseWithTheEpoch(t *testing.T) {
	all, com := people(t, 4)
	d := &memDisk{}
	c := open(t, all[0], d)
	take(t, c, com, all[0].approves(remove(all[3]), 0, now, now+100))
	next := Committee{Epoch: 1, Members: com.Members}
	if len(c.PendingChanges(next, now)) != 0 {
		t.Fatal("an approval of another epoch: got a change, want none")
	}
	if err := c.Prune(1); err != nil || len(d.kept) != 0 || len(c.All(0)) != 0 {
		t.Fatalf("after the epoch: got %v, %d approvals on disk, %d in memory, want none", err, len(d.kept), len(c.All(0)))
	}
}

func TestWhatIsNotTaken(t *testing.T) {
	all, com := people(t, 4)
	stranger := someone(t, 9)
	change := admit(stranger)
	good := func() *Approval { return all[0].approves(change, 0, now, now+100) }
	forged, unasked, renamed := good(), good(), good()
	forged.Sig[3] ^= 1
	unasked.Change.Join = intent.Signature{}
	m := *change.Admit
	m.Name = "m8"
	renamed.Change.Admit = &m
	taken := admit(stranger)
	taken.Admit.Name = "m1"

	cases := map[string]struct {
		a    *Approval
		want error
	}{
		"a signature that does not hold": {forged, ErrMalformed},
		"a candidate who has not asked":  {all[0].approves(unasked.Change, 0, now, now+100), ErrMalformed},
		"under another name":             {all[0].approves(renamed.Change, 0, now, now+100), ErrMalformed},
		"of a stranger":                  {stranger.approves(change, 0, now, now+100), ErrStranger},
		"of another epoch":               {all[0].approves(change, 1, now, now+100), ErrEpoch},
		"from the future":                {all[0].approves(change, 0, now+maxAhead+1, now+2*maxAhead), ErrTime},
		"of a member that is one":        {all[0].approves(admit(all[1]), 0, now, now+100), ErrImpossible},
		"of a name that is taken":        {all[0].approves(taken, 0, now, now+100), ErrImpossible},
		"of one who is no member":        {all[0].approves(remove(stranger), 0, now, now+100), ErrImpossible},
	}

	for what, x := range cases {
		if err := open(t, all[0], &memDisk{}).Add(x.a, com, now); !errors.Is(err, x.want) {
			t.Errorf("%s: got %v, want %v", what, err, x.want)
		}
	}
	one := Committee{Members: com.Members[:1]}
	if err := open(t, all[0], &memDisk{}).Add(all[0].approves(remove(all[0]), 0, now, now+100), one, now); !errors.Is(err, ErrImpossible) {
		t.Errorf("the last member: got %v, want %v", err, ErrImpossible)
	}
	full := errors.New("full")
	broken := &memDisk{fail: full, kept: map[string][]byte{}}
	c := &Approvals{net: testNet, disk: broken, held: map[string]*Approval{}}
	if err := c.Add(good(), com, now); !errors.Is(err, full) || len(c.held) != 0 {
		t.Errorf("a disk that fails: got %v, %d held, want %v and 0 held", err, len(c.held), full)
	}
}

func TestAMemberFillsNoDisk(t *testing.T) {
	all, com := people(t, 4)
	c := open(t, all[0], &memDisk{})
	for i := range maxOfMember {
		take(t, c, com, all[1].approves(admit(someone(t, byte(10+i))), 0, now, now+100))
	}
	if err := c.Add(all[1].approves(admit(someone(t, 99)), 0, now, now+100), com, now); !errors.Is(err, ErrTooMany) {
		t.Fatalf("one approval too many: got %v, want %v", err, ErrTooMany)
	}
	take(t, c, com, all[1].approves(admit(someone(t, 10)), 0, now+1, now+1), all[2].approves(admit(someone(t, 99)), 0, now, now+100))
}

type vector struct {
	Name     string `json:"name"`
	Change   string `json:"change"`    // hex of its encoding
	ChangeID string `json:"change_id"` // SHA-256 of that
	Join     string `json:"join,omitempty"`
	Approval string `json:"approval"`
	Signed   string `json:"signed"` // what the operator signs
}

func vectors(t testing.TB) []vector {
	all, _ := people(t, 2)
	out := []vector{}
	for name, c := range map[string]Change{"admit": admit(someone(t, 9)), "remove": remove(all[1]), "amend": amend(2048)} {
		a := all[0].approves(c, 3, now, now+604800)
		id := c.ID()
		v := vector{Name: name, Change: hex.EncodeToString(c.encode()), ChangeID: id.Hex(), Approval: hex.EncodeToString(a.Encode()), Signed: hex.EncodeToString(a.signed(testNet))}
		if c.Admit != nil {
			v.Join = hex.EncodeToString(joinBytes(testNet, c.Admit))
		}
		out = append(out, v)
	}
	slices.SortFunc(out, func(a, b vector) int { return bytes.Compare([]byte(a.Name), []byte(b.Name)) })
	return out
}

func TestGoldenVectors(t *testing.T) {
	file := filepath.Join("testdata", "approvals.json")
	got, err := json.MarshalIndent(vectors(t), "", "  ")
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

	for _, v := range vectors(t) {
		b, err := hex.DecodeString(v.Approval)
		if err != nil {
			t.Fatal(err)
		}
		a, err := Parse(b)
		if err != nil {
			t.Fatal(err)
		}

		if err := a.Verify(testNet); err != nil {
			t.Fatalf("%s: got %v, want a good signature", v.Name, err)
		}
		if !bytes.Equal(a.Encode(), b) || len(b) > MaxBytes {
			t.Fatalf("%s: got %d bytes, encoded again as %x, want at most %d and the same, %x", v.Name, len(b), a.Encode(), MaxBytes, b)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, v := range vectors(f) {
		b, err := hex.DecodeString(v.Approval)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}

	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := Parse(b)
		if err != nil {
			if !errors.Is(err, ErrMalformed) {
				t.Fatalf("parsing %x: got %v, want %v", b, err, ErrMalformed)
			}
			return
		}

		if !bytes.Equal(a.Encode(), b) {
			t.Fatalf("encoded again: got %x, want %x", a.Encode(), b)
		}
		_ = a.Verify(testNet) // whatever it holds, it is judged
		if _, err := a.Change.Apply(nil); err == nil && a.Change.Remove != nil {
			t.Fatal("removing an unknown member from no members succeeded")
		}
	})
}
