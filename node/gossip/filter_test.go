package gossip

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/p2p"
)

// filtered is a filter of one node whose clock the test sets, and what seals members' messages for it.
type filtered struct {
	t      *testing.T
	file   *network.File
	keys   []ed25519.PrivateKey // of the members
	status *consensus.LatestStatus
	filter *RoundFilter
	now    time.Time
	seq    map[int]*agreement.Sequence
}

func seedKey(label string, n int) ed25519.PrivateKey {
	s := sha256.Sum256(binary.LittleEndian.AppendUint32([]byte(label), uint32(n)))
	return ed25519.NewKeyFromSeed(s[:])
}

func publicOf(k ed25519.PrivateKey) (out intent.Key) {
	copy(out[:], k.Public().(ed25519.PublicKey))
	return out
}

// newFiltered makes a filter of a committee of four that decides height 1.
func newFiltered(t *testing.T) *filtered {
	t.Helper()
	f := &filtered{t: t, now: time.Unix(1_800_000_000, 0), seq: map[int]*agreement.Sequence{}, status: consensus.NewLatestStatus()}
	f.file = &network.File{Version: network.Version, Name: "filter-test", ProgramID: publicOf(seedKey("program", 0)), CodeHash: intent.Hash{1}, Cluster: intent.Hash{2},
		WithdrawDelay: network.LocalWithdrawDelay, DropTime: network.LocalDropTime, Gap: network.LocalGap, FeeOwner: publicOf(seedKey("fee", 0)), FeeBps: 10,
		Mints:  []intent.Mint{{Mint: publicOf(seedKey("mint", 0)), Symbol: "USDC", Decimals: 6}},
		MaxAge: intent.MaxAge{Default: 3600, Ask: 604800, Session: 2592000}, Time: f.now.Unix() - 10, Params: network.LocalParams()}
	for i := range 4 {
		vrf, err := leader.NewKey(sha256.Sum256([]byte{byte(i), 1}))
		if err != nil {
			t.Fatal(err)
		}
		f.keys = append(f.keys, seedKey("member", i))
		f.file.Members = append(f.file.Members, network.Member{Name: fmt.Sprintf("m%d", i), Key: publicOf(f.keys[i]), VRF: vrf.Public(), Weight: 1})
	}

	state, err := ledger.Load(f.file, &ledger.MemStore{})
	if err != nil {
		t.Fatal(err)
	}
	opening, err := state.Open([]ledger.Event{{Number: 1, Slot: 1, Tag: ledger.EventOpen, Mint: f.file.Mints[0].Mint, Owner: f.file.FeeOwner}})
	if err != nil {
		t.Fatal(err)
	}
	f.status.Publish(&consensus.Status{Opening: opening})
	f.filter = NewRoundFilter(FilterConfig{Network: f.file.Hash(), MaxBatchBytes: uint64(f.file.Params.MaxBatchBytes), Status: f.status.Status,
		Known: func(*agreement.Evidence) bool { return false }, Clock: func() time.Time { return f.now }})
	return f
}

// vote signs a vote.
func (f *filtered) vote(key ed25519.PrivateKey, v agreement.Vote) *agreement.Message {
	v.From = publicOf(key)
	copy(v.Sig[:], ed25519.Sign(key, v.SigningBytes(f.file.Hash())))
	return &agreement.Message{Vote: v}
}

// envelope seals a message as a member's next.
func (f *filtered) envelope(member int, m *agreement.Message) []byte {
	if f.seq[member] == nil {
		f.seq[member] = &agreement.Sequence{}
	}
	return f.sealed(member, f.seq[member].Next(f.now), m).Encode()
}

func (f *filtered) sealed(member int, seq uint64, m *agreement.Message) *agreement.Envelope {
	key := f.keys[member]
	return agreement.SignEnvelope(f.file.Hash(), publicOf(key), seq, m, func(b []byte) (sig intent.Signature) {
		copy(sig[:], ed25519.Sign(key, b))
		return sig
	})
}

func (f *filtered) expect(what string, data []byte, want p2p.ValidationResult) {
	f.t.Helper()
	if _, got := f.filter.Admit(data); got != want {
		f.t.Errorf("%s: verdict %d, want %d", what, got, want)
	}
}

// cast is a vote of a member.
func (f *filtered) cast(member int, kind agreement.Kind, view uint32, digest intent.Hash) *agreement.Message {
	return f.vote(f.keys[member], agreement.Vote{Kind: kind, Instance: ledger.Instance{Height: 1}, View: view, Digest: digest})
}

func TestTheFilterPassesWhatMembersSay(t *testing.T) {
	f := newFiltered(t)
	good := f.cast(1, agreement.Prepare, 0, intent.Hash{1})
	first := f.envelope(1, good)
	f.expect("a member's vote", first, p2p.Accept)
	f.expect("the same envelope again", first, p2p.Ignore)
	f.expect("the member's repetition", f.envelope(1, good), p2p.Accept)
	good.Attempt = 1
	f.expect("a counted repetition", f.envelope(1, good), p2p.Accept)

	liar := seedKey("liar", 0)
	vote := agreement.Vote{Kind: agreement.Prepare, Instance: ledger.Instance{Height: 1}, Digest: intent.Hash{1}}
	strangers := func(v agreement.Vote) []byte {
		return agreement.SignEnvelope(f.file.Hash(), publicOf(liar), agreement.SequenceAt(f.now), f.vote(liar, v), func(b []byte) (sig intent.Signature) {
			copy(sig[:], ed25519.Sign(liar, b))
			return sig
		}).Encode()
	}

	f.expect("a stranger's", strangers(vote), p2p.Reject)
	elsewhere := vote
	elsewhere.Instance.Epoch = 7
	f.expect("one of an epoch that is not known here", strangers(elsewhere), p2p.Ignore)
	forged := f.cast(2, agreement.Prepare, 0, intent.Hash{1})
	forged.Sig[0] ^= 1
	f.expect("a forged vote", f.envelope(2, forged), p2p.Reject)
	seal := f.sealed(2, agreement.SequenceAt(f.now)+9, f.cast(2, agreement.Prepare, 0, intent.Hash{1}))
	seal.Sig[0] ^= 1
	f.expect("a forged envelope", seal.Encode(), p2p.Reject)
	f.expect("a vote without an envelope", good.Encode(), p2p.Reject)

	later := vote
	later.Instance.Height = 9
	f.expect("a member's of a later height", f.envelope(2, f.vote(f.keys[2], later)), p2p.Accept)
	earlier := vote
	earlier.Instance.Height = 0
	f.expect("one of a height that is over", f.envelope(2, f.vote(f.keys[2], earlier)), p2p.Ignore)
	order := leader.Draw{}.Order(1, f.status.Status().Opening.Seed(), f.file.Members)
	proposal := f.cast(order[0], agreement.Propose, 0, intent.Hash{1})
	proposal.Body = []byte{1, 2, 3}
	f.expect("a proposal of another body", f.envelope(order[0], proposal), p2p.Reject)
	proposal = f.cast(order[1], agreement.Propose, 0, intent.Hash{1})
	f.expect("a proposal of a member that does not lead", f.envelope(order[1], proposal), p2p.Ignore)
	f.reasons()
	f.expect("a certificate without signatures", f.envelope(2, agreement.NewDecided(vote.Instance, intent.Hash{1}, &ledger.Certificate{Body: []byte{1}})), p2p.Reject)
}

// A member that starts again repeats the votes of its log. They come in new envelopes, so gossip takes them for new messages.
func TestARestartedMemberIsHeardAtOnce(t *testing.T) {
	f := newFiltered(t)
	vote := f.cast(1, agreement.Prepare, 0, intent.Hash{1})
	before := f.envelope(1, vote)
	f.expect("a vote", before, p2p.Accept)
	f.now = f.now.Add(time.Second)

	f.seq[1] = nil // the new process knows no number
	after := f.envelope(1, vote)
	if bytes.Equal(after, before) {
		t.Error("got the same bytes after the restart, which gossip drops for two minutes; want others")
	}
	f.expect("the same vote after the restart", after, p2p.Accept)
}

// A member can send as many envelopes as its sequence has numbers and no more, and it does not use up the quota of others.
func TestAMembersFloodIsBounded(t *testing.T) {
	needs.Time(t)

	f := newFiltered(t)
	const seconds, each = 10, 1000
	passed := 0
	for s := range seconds {
		base := agreement.SequenceAt(f.now)
		for i := range uint64(each) { // numbers of the past, of the moment and of the future
			m := f.cast(2, agreement.Prepare, uint32(s*each)+uint32(i), intent.Hash{1})
			if _, got := f.filter.Admit(f.sealed(2, base+i-each/2, m).Encode()); got == p2p.Accept {
				passed++
			}
		}
		f.now = f.now.Add(time.Second)
	}

	perSecond := int(time.Second / agreement.SequenceSlot)
	if most := (seconds+int((windowPast+windowAhead).Seconds()))*perSecond + outsideBurst + seconds*outsideRate; passed > most {
		t.Errorf("%d envelopes of one member pass in %d seconds, want %d at most", passed, seconds, most)
	}
	f.expect("another member's, in the flood", f.envelope(1, f.cast(1, agreement.Prepare, 0, intent.Hash{1})), p2p.Accept)
	if n, most := len(f.filter.senders[publicOf(f.keys[2])].passed), 2*each; n > most {
		t.Errorf("%d numbers of one member are remembered, want %d at most", n, most)
	}
}

// Strangers repeat what a member once said, to a node that has not heard it: in whatever order, and with whatever they can change. The
// member's next envelopes pass, every one.
func TestWhatStrangersRepeatCostsAMemberNothing(t *testing.T) {
	needs.Time(t)

	for _, x := range []struct {
		what string
		late time.Duration // of the strangers
	}{{"at once", 0}, {"a moment later", 3 * time.Second}, {"much later", time.Hour}} {
		t.Run(x.what, func(t *testing.T) {
			f := newFiltered(t)
			var history [][]byte

			for view := range uint32(64) {
				for _, kind := range []agreement.Kind{agreement.Prepare, agreement.Commit} {
					m := f.cast(1, kind, view, intent.Hash{byte(view)})
					for m.Attempt = range 4 {
						history = append(history, f.envelope(1, m))
					}
				}
				f.now = f.now.Add(time.Second)
			}

			f.now = f.now.Add(x.late)
			passed, said := 0, 0
			for view := uint32(64); view < 164; view++ {
				for _, data := range history {
					f.filter.Admit(data)
				}
				for attempt := range uint32(8) {
					m := f.cast(1, agreement.Prepare, view-1, intent.Hash{byte(view - 1)})
					m.Attempt = attempt
					f.filter.Admit(m.Encode())
				}

				said++
				if _, got := f.filter.Admit(f.envelope(1, f.cast(1, agreement.Prepare, view, intent.Hash{byte(view)}))); got == p2p.Accept {
					passed++
				}
				f.now = f.now.Add(100 * time.Millisecond)
			}
			if passed != said {
				t.Errorf("%d of a member's %d votes pass while strangers repeat its old ones, want all", passed, said)
			}
		})
	}
}

// A stranger changes whatever no vote's signature covers: the order of the signatures in a certificate, the certificate, the round
// changes, the count of repetitions, the number and the sender of the envelope. Nothing of it passes, and the member's own does.
func TestVariantsOfAMembersMessageAreRefused(t *testing.T) {
	f := newFiltered(t)
	inst := ledger.Instance{Height: 1}
	order := leader.Draw{}.Order(1, f.status.Status().Opening.Seed(), f.file.Members)
	m, other := f.reproposal(inst, order[0], order[1], 0, 1, 2), f.reproposal(inst, order[0], order[1], 1, 2, 3)
	own := f.sealed(order[1], agreement.SequenceAt(f.now), m)

	variants := map[string]func(m *agreement.Message, e *agreement.Envelope){
		"another attempt":            func(m *agreement.Message, _ *agreement.Envelope) { m.Attempt++ },
		"another number":             func(_ *agreement.Message, e *agreement.Envelope) { e.Seq++ },
		"a number of tomorrow":       func(_ *agreement.Message, e *agreement.Envelope) { e.Seq += 5_000_000 },
		"other round changes":        func(m *agreement.Message, _ *agreement.Envelope) { m.Changes = other.Changes },
		"another certificate":        func(m *agreement.Message, _ *agreement.Envelope) { m.Prepared = other.Prepared },
		"no certificate":             func(m *agreement.Message, _ *agreement.Envelope) { m.Prepared = nil },
		"the signatures in reverse":  func(m *agreement.Message, _ *agreement.Envelope) { slices.Reverse(m.Prepared.Signatures) },
		"the changes in reverse":     func(m *agreement.Message, _ *agreement.Envelope) { slices.Reverse(m.Changes) },
		"certificate of a next view": func(m *agreement.Message, _ *agreement.Envelope) { m.Prepared.View++ },
	}

	for what, change := range variants {
		v := f.reproposal(inst, order[0], order[1], 0, 1, 2)
		e := *own
		e.Message = v
		change(v, &e)
		f.expect(what, e.Encode(), p2p.Reject)

		// The same under the member's own seal is the member's fault, and still not passed on where the machine would refuse it.
		if what == "the signatures in reverse" || what == "the changes in reverse" || what == "certificate of a next view" || what == "no certificate" {
			f.expect(what+", by the member itself", f.sealed(order[1], own.Seq+1, v).Encode(), p2p.Reject)
		}
	}
	f.expect("the member's own", own.Encode(), p2p.Accept)
	f.expect("the member's next, with other round changes", f.sealed(order[1], own.Seq+1, other).Encode(), p2p.Accept)
}

// A member whose clock is wrong is heard, though not as often as the others.
func TestAMemberWithAWrongClockIsHeard(t *testing.T) {
	for _, off := range []time.Duration{-time.Hour, time.Hour} {
		f := newFiltered(t)
		passed := 0
		const seconds = 20
		for i := range seconds {
			now := f.now
			f.now = now.Add(off)
			data := f.envelope(1, f.cast(1, agreement.Prepare, uint32(i), intent.Hash{1}))
			f.now = now
			if _, got := f.filter.Admit(data); got == p2p.Accept {
				passed++
			}
			f.now = f.now.Add(time.Second)
		}

		if passed != seconds {
			t.Errorf("clock off by %v: %d of %d votes pass, want all", off, passed, seconds)
		}
	}
}

// reproposal is a proposal of view 1 that proposes what was prepared in view 0 again; by are the places of who prepared it and who
// changed views.
func (f *filtered) reproposal(inst ledger.Instance, first, leads int, by ...int) *agreement.Message {
	h := ledger.Header{Network: f.file.Hash(), Instance: inst, Leader: f.file.Members[first].Key, Batch: ledger.BlockCID(nil), VRFProof: make([]byte, 81), Time: f.file.Time}
	digest := h.Digest()
	m := f.cast(leads, agreement.Propose, 1, digest)
	m.Body, m.Prepared = h.Body(), &agreement.PreparedCertificate{Digest: digest}
	for _, i := range by {
		p := f.cast(i, agreement.Prepare, 0, digest)
		m.Prepared.Signatures = append(m.Prepared.Signatures, ledger.MemberSignature{Member: p.From, Sig: p.Sig})
		m.Changes = append(m.Changes, f.vote(f.keys[i], agreement.Vote{Kind: agreement.RoundChange, Instance: inst, View: 1, Locked: true, Digest: digest}).Vote)
	}
	return m
}

// reasons are what proposals and locks carry in others' names, in good order and not.
func (c *filtered) reasons() {
	inst := ledger.Instance{Height: 1}
	order := leader.Draw{}.Order(1, c.status.Status().Opening.Seed(), c.file.Members)
	author := order[1] // of view 1
	h := ledger.Header{Network: c.file.Hash(), Instance: inst, Leader: c.file.Members[order[0]].Key, Batch: ledger.BlockCID(nil), VRFProof: make([]byte, 81), Time: c.file.Time}
	digest, body := h.Digest(), h.Body()
	change := func(i int, locked bool) agreement.Vote {
		v := agreement.Vote{Kind: agreement.RoundChange, Instance: inst, View: 1, Locked: locked}
		if locked {
			v.Digest = digest
		}
		return c.vote(c.keys[i], v).Vote
	}

	lock := func(by ...int) *agreement.PreparedCertificate {
		p := &agreement.PreparedCertificate{Digest: digest}
		for _, i := range by {
			s := c.vote(c.keys[i], agreement.Vote{Kind: agreement.Prepare, Instance: inst, Digest: digest})
			p.Signatures = append(p.Signatures, ledger.MemberSignature{Member: s.From, Sig: s.Sig})
		}
		return p
	}

	say := func(kind agreement.Kind, p *agreement.PreparedCertificate, changes ...agreement.Vote) *agreement.Message {
		v := agreement.Vote{Kind: kind, Instance: inst, View: 1, Digest: digest, Locked: kind == agreement.RoundChange && p != nil}
		if kind == agreement.RoundChange && p == nil {
			v.Digest = intent.Hash{}
		}
		m := c.vote(c.keys[author], v)
		m.Body, m.Changes, m.Prepared = body, changes, p
		return m
	}

	fresh := func(changes ...agreement.Vote) *agreement.Message {
		later := h
		later.View, later.Leader = 1, c.file.Members[author].Key
		m := c.cast(author, agreement.Propose, 1, later.Digest())
		m.Body, m.Changes = later.Body(), changes
		return m
	}

	free, locked, forged := []agreement.Vote{change(0, false), change(1, false), change(2, false)}, change(2, true), change(2, false)
	forged.Sig[9] ^= 1
	bad := lock(0, 1, 2)
	bad.Signatures[1].Sig[9] ^= 1

	for _, x := range []struct {
		what string
		m    *agreement.Message
		want p2p.ValidationResult
	}{
		{"a justified proposal", fresh(free...), p2p.Accept},
		{"a header of view 0 without a lock on it", say(agreement.Propose, nil, free...), p2p.Reject},
		{"a justified proposal of what is locked", say(agreement.Propose, lock(0, 1, 2), free[0], free[1], locked), p2p.Accept},
		{"a lock", say(agreement.RoundChange, lock(1, 2, 3)), p2p.Accept},
		{"a proposal without its reasons", say(agreement.Propose, nil), p2p.Reject},
		{"one with a forged reason", fresh(free[0], free[1], forged), p2p.Reject},
		{"one with a reason twice", fresh(free[0], free[1], free[1]), p2p.Reject},
		{"one with too few", fresh(free[0], free[1]), p2p.Reject},
		{"one whose lock has no certificate", say(agreement.Propose, nil, free[0], free[1], locked), p2p.Reject},
		{"one whose lock was not prepared", say(agreement.Propose, lock(0, 1), free[0], free[1], locked), p2p.Reject},
		{"one whose lock is forged", say(agreement.Propose, bad, free[0], free[1], locked), p2p.Reject},
		{"a lock that was not prepared", say(agreement.RoundChange, lock(1, 2)), p2p.Reject},
		{"a forged lock", say(agreement.RoundChange, bad), p2p.Reject},
		{"a prepare with a burden", say(agreement.Prepare, nil), p2p.Reject},
	} {
		c.expect(x.what, c.envelope(author, x.m), x.want)
	}

}

// An amendment may have raised max_batch_bytes in an epoch that this node has not reached.
func TestTheFilterDoesNotPunishALargerBatchOfALaterEpoch(t *testing.T) {
	for epoch, want := range []p2p.ValidationResult{p2p.Reject, p2p.Ignore} {
		f := newFiltered(t)
		h := ledger.Header{
			Network: f.file.Hash(), Instance: ledger.Instance{Epoch: uint32(epoch), Height: 2}, Time: f.file.Time,
			Leader: f.file.Members[0].Key, VRFProof: make([]byte, 81),
			Batch: ledger.BlockCID(nil), Bytes: f.filter.MaxBatchBytes + 1,
		}

		proposal := f.vote(f.keys[0], agreement.Vote{Kind: agreement.Propose, Instance: h.Instance, Digest: h.Digest()})
		proposal.Body = h.Body()
		f.expect(fmt.Sprint("a larger batch in epoch ", epoch), f.envelope(0, proposal), want)
	}
}
