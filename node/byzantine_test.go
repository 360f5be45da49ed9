package node

import (
	"context"
	"crypto/sha256"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/agreement/sim"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/history/blocks"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/p2p"
)

// What a Byzantine member does on the wire that the simulator's model has no words for.
const (
	wrongDraw  sim.Trick = 1 << (24 + iota) // proposes with a draw that its VRF key did not make
	holdCommit                              // prepares everything and commits to nothing
)

// A byzantine is a real member of a committee, with disk, sockets and keys, and a liar between its engine and the network: it changes what the
// engine says, adds to it, and says some of it to some only. It signs with the member's own key.
type byzantine struct {
	c      *cluster
	place  int
	tricks sim.Trick
	member consensus.Config // what the member's engine works with, before the liar changed it
	blocks *blocks.Store
	seal   func(*agreement.Message) []byte
	stop   context.CancelFunc
	tasks  sync.WaitGroup
	played atomic.Int64 // lies told

	rawMu sync.Mutex
	raw   [][]byte // what came from the network, for replays, a ring

	// The engine's goroutine and the liar's own ones share what follows. None of them waits for another while it holds mu.
	mu         sync.Mutex
	inst       ledger.Instance    // the newest of the member
	whisperers map[int]*whisperer // by node
	r          *rand.Rand
	heard      []*agreement.Message // a ring
	next       int
	voted      map[intent.Hash]bool
	bodies     map[intent.Hash]*ledger.Header // of the newest instance
	kept       []*agreement.Message           // votes that are held back
	unsaid     []*agreement.Message           // what waits to be said in another order
	swap       map[intent.Hash]intent.Hash    // what the machine proposed -> what was said instead
	seq        uint64
	splits     int
	trouble    string // what kept it from a lie
}

const (
	liarRing   = 128
	liarBodies = 16
)

func newByzantine(c *cluster, place int, tricks sim.Trick) *byzantine {
	return &byzantine{c: c, place: place, tricks: tricks, whisperers: map[int]*whisperer{}, r: rand.New(rand.NewPCG(uint64(tricks), uint64(place))),
		voted: map[intent.Hash]bool{}, bodies: map[intent.Hash]*ledger.Header{}, swap: map[intent.Hash]intent.Hash{}}
}

func (l *byzantine) does(t sim.Trick) bool { return l.tricks&t != 0 }

// join stands between a member's engine, which is not made yet, and the network.
func (l *byzantine) join(cfg *consensus.Config) {
	l.member = *cfg
	inbox := make(chan consensus.Arrival, consensus.InboxSize)
	cfg.Inbox, cfg.Broadcast, cfg.VoteLog = inbox, l.says, shameless{cfg.VoteLog}

	ctx, cancel := context.WithCancel(context.Background())
	l.stop = cancel
	l.tasks.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case a := <-l.member.Inbox:
				l.hears(ctx, inbox, a)
			}
		}
	})

	l.tasks.Go(func() {
		ticker := time.NewTicker(300 * time.Millisecond) // the liar's own pace
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				l.tick()
			}
		}
	})
}

// tap listens to the bytes that a node gets.
func (l *byzantine) tap(cfg *gossip.Config) { cfg.Filter = &eavesdropper{cfg.Filter, l} }

// borrow lets the liar store blocks and seal messages as the node does.
func (l *byzantine) borrow(n *Node) { l.blocks, l.seal = n.blocks, n.gossip.SignEnvelope }

// A shameless vote log lets its key vote on, whatever it is found to have said.
type shameless struct{ consensus.VoteLog }

func (shameless) Halt(string) error           { return nil }
func (shameless) Halted() string              { return "" }
func (shameless) HaltState() records.Halt     { return records.Halt{} }
func (shameless) MarkIncomplete(string) error { return nil }

// An eavesdropper keeps the bytes of what a filter checks, for the liar to replay.
type eavesdropper struct {
	gossip.Filter
	l *byzantine
}

func (f *eavesdropper) Admit(data []byte) (any, p2p.ValidationResult) {
	f.l.rawMu.Lock()
	defer f.l.rawMu.Unlock()
	if f.l.raw = append(f.l.raw, data); len(f.l.raw) > liarRing {
		f.l.raw = f.l.raw[1:]
	}
	return f.Filter.Admit(data)
}

// open gives the liar a whisperer for each honest node; close ends it, before its node is.
func (l *byzantine) open(honest []int) {
	whisperers := map[int]*whisperer{}
	for _, i := range honest {
		whisperers[i] = l.c.whisperer(i)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.whisperers = whisperers
}

func (l *byzantine) close() {
	l.stop()
	l.tasks.Wait()
}

// epilogue tells what a failed case's liar could do.
func (l *byzantine) epilogue(t *testing.T) {
	if !t.Failed() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	t.Logf("member %d has shown %d splits; it stands %+v", l.place, l.splits, l.member.Status.Status())
	for i, m := range l.whisperers {
		t.Logf("member %d lied %d times, %s; node %d has the ear of %d", l.place, l.played.Load(), l.trouble, i, len(m.topic.ListPeers()))
	}
}

func (l *byzantine) signed(v agreement.Vote) *agreement.Message {
	return l.c.vote(l.c.keys[l.place].Member, v)
}

func (l *byzantine) cast(kind agreement.Kind, view uint32, digest intent.Hash) *agreement.Message {
	return l.signed(agreement.Vote{Kind: kind, Instance: l.inst, View: view, Digest: digest})
}

// status returns the status of the member's engine, and notes its instance.
func (l *byzantine) status() *consensus.Status {
	s := l.member.Status.Status()
	if s.RoundHeight > 0 {
		l.at(ledger.Instance{Epoch: s.Epoch, Height: s.RoundHeight, Generation: s.Generation})
	}
	return s
}

// at notes an instance that the member is at.
func (l *byzantine) at(inst ledger.Instance) {
	if agreement.CompareInstances(inst, l.inst) > 0 {
		l.inst = inst
	}
}

// previous is the batch of the settled height.
func (l *byzantine) previous() ledger.CID {
	cert, err := l.member.Records.Certificate(l.status().Height)
	if err != nil || cert == nil {
		return ""
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return ""
	}
	return h.Batch
}

// events are the vault's after the cut of a state, as the member sees them, up to a number.
func (l *byzantine) events(s *ledger.State, to uint64) ([]ledger.Event, error) {
	head, _ := l.member.Vault.Head()
	after := s.Cut().Number
	if to = min(to, head.Number); to <= after {
		return nil, nil
	}
	return l.member.Vault.Events(after, to)
}

// only says something to some nodes, and to each by itself.
func (l *byzantine) only(m *agreement.Message, to func(int) bool) { l.deliver(l.seal(m), to) }

// deliver hands bytes to some nodes.
func (l *byzantine) deliver(data []byte, to func(int) bool) {
	for i, whisperer := range l.whisperers {
		if to(i) {
			l.played.Add(1)
			whisperer.say(l.c.t, data)
		}
	}
}

func (l *byzantine) some(m *agreement.Message) {
	l.only(m, func(int) bool { return l.r.IntN(2) == 0 })
}

// says takes what the engine wants to send.
func (l *byzantine) says(m *agreement.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.at(m.Instance)
	switch {
	case l.does(sim.Mute), l.does(holdCommit) && m.Kind == agreement.Commit:
		l.played.Add(1)
		return
	case m.Kind == agreement.Decided:
	case m.Kind == agreement.Propose && m.Attempt == 0:
		if m = l.proposes(m); m == nil {
			return
		}
	case l.does(sim.HideLock) && m.Kind == agreement.RoundChange && m.Locked:
		m = l.signed(agreement.Vote{Kind: agreement.RoundChange, Instance: m.Instance, View: m.View})

		l.played.Add(1)
	case m.Kind == agreement.Prepare || m.Kind == agreement.Commit || m.Kind == agreement.Propose:
		if other, ok := l.swap[m.Digest]; ok {
			if m.Kind == agreement.Propose {
				return // it was said once
			}
			m = l.cast(m.Kind, m.View, other)
		}
	}

	l.remember(m)
	if l.misdirects(m) {
		return
	}
	if l.does(sim.Partial) {
		l.some(m)
		return
	}
	l.member.Broadcast(m)
	if l.does(sim.OldHeader) && m.Kind == agreement.RoundChange { // a later view may be over before the liar's next tick
		l.oldHeader(m.View)
	}
}

// proposes spoils a proposal; nil: it has been said.
func (l *byzantine) proposes(m *agreement.Message) *agreement.Message {
	h, err := ledger.ParseHeader(m.Body)
	if err != nil {
		l.c.t.Errorf("the own proposal does not parse: %v", err)
		return nil
	}

	switch {
	case m.Prepared != nil && l.does(sim.HideLock):
		l.overlook(m)
		return m
	case m.Prepared != nil:
		return m
	case l.does(sim.SplitProposal | sim.Fork):
		l.split(m, h)
		return nil
	}

	if bad := l.twist(*h); bad.Digest() != h.Digest() {
		l.swap[h.Digest()] = bad.Digest()
		l.played.Add(1)
		return l.proposal(m.View, bad, m.Changes, nil)
	}
	return m
}

func (l *byzantine) proposal(view uint32, h *ledger.Header, changes []agreement.Vote, p *agreement.PreparedCertificate) *agreement.Message {
	out := l.cast(agreement.Propose, view, h.Digest())
	out.Body, out.Changes, out.Prepared = h.Body(), changes, p
	l.know(h)
	return out
}

// twist spoils a header that the member is about to propose.
func (l *byzantine) twist(h ledger.Header) *ledger.Header {
	l.seq++
	switch {
	case l.does(sim.Withhold) && l.seq%2 == 0: // the root as well
		h.Batch = ledger.BlockCID([]byte{byte(l.seq)})
	case l.does(sim.Withhold):
		h.Batch = l.withhold(&h)
	}
	if l.does(sim.WrongOutcome) {
		h.StateDigest[3] ^= 1
	}

	if l.does(wrongDraw) {
		h.VRFOutput[3] ^= 1
	}
	if l.does(sim.EmptyHeight) {
		root := &ledger.BatchRoot{Network: h.Network, Height: h.Height, Previous: l.previous(), Bundles: []ledger.BundleRef{}}
		h.Count, h.Bytes, h.Batch = 0, uint64(len(root.Encode())), l.keep(root.Encode())
	}
	if l.does(sim.BadTime) {
		h.Time += int64(l.r.IntN(7200) - 3600)
	}
	if l.does(sim.FarCut) {
		h.Cut.Number += uint64(1 + l.r.IntN(4))
	}
	return &h
}

func (l *byzantine) keep(data []byte) ledger.CID {
	cid, err := l.blocks.Put(l.c.t.Context(), "liar", data)
	if err != nil {
		l.c.t.Errorf("keeping a block: %v", err)
	}
	return cid
}

// withhold returns a root that every node can fetch and that links a bundle that no node can fetch.
func (l *byzantine) withhold(h *ledger.Header) ledger.CID {
	data, err := l.blocks.Get(l.c.t.Context(), h.Batch)
	if err != nil {
		l.c.t.Errorf("the own batch: %v", err)
		return h.Batch
	}
	root, err := ledger.ParseBatchRoot(data)
	if err != nil {
		l.c.t.Errorf("the own batch: %v", err)
		return h.Batch
	}
	taken := ledger.BundleRef{Bundle: ledger.BlockCID([]byte{byte(l.seq), 1})}
	taken.Add(0)
	root.Bundles = []ledger.BundleRef{taken}
	return l.keep(root.Encode())
}

// split shows one header to one half and another, just as good, to the other, with votes for each.
func (l *byzantine) split(m *agreement.Message, h *ledger.Header) {
	other := l.twin(h)
	if other == nil {
		l.member.Broadcast(m)
		return
	}
	l.splits++
	side := map[int]bool{}
	for i := range l.whisperers {
		side[i] = len(side)%2 == 0
	}

	// The smaller half hears first: with the liar's votes the larger one is a quorum, and decides before a word that comes later.
	for _, p := range []*agreement.Message{l.proposal(m.View, other, m.Changes, nil), m} {
		to := func(i int) bool { return side[i] == (p == m) }
		l.remember(p)
		l.only(p, to)
		l.only(l.cast(agreement.Prepare, m.View, p.Digest), to)
		l.only(l.cast(agreement.Commit, m.View, p.Digest), to)
	}
}

// twin is as good as the header, and another: it is a second older.
func (l *byzantine) twin(h *ledger.Header) *ledger.Header {
	s := l.status()
	events, err := l.events(s.State, h.Cut.Number)
	if err != nil {
		l.trouble = err.Error()
		return nil
	}
	op, err := s.State.Open(events)
	if err != nil {
		l.trouble = err.Error()
		return nil
	}

	intents, err := l.c.intentsOf(l.blocks, h)
	if err != nil {
		l.trouble = err.Error()
		return nil
	}
	in := &ledger.Input{Intents: intents, Time: h.Time + 1, VRFOutput: h.VRFOutput}
	res, err := op.Execute(in)
	if err != nil {
		l.trouble = err.Error()
		return nil
	}
	return res.Header(in, ledger.HeaderFields{View: h.View, Leader: h.Leader, VRFProof: h.VRFProof, Batch: h.Batch, Bytes: h.Bytes})
}

// overlook proposes freely though a lock was shown: without the round changes that show it, or in the face of them.
func (l *byzantine) overlook(m *agreement.Message) {
	h := l.fresh(m.View)
	if h == nil {
		return
	}
	l.some(l.proposal(m.View, h, m.Changes, m.Prepared))
	var free []agreement.Vote
	for _, v := range m.Changes {
		if !v.Locked {
			free = append(free, v)
		}
	}
	l.some(l.proposal(m.View, h, free, nil))
}

// fresh is a good header of the member's own, or nil where the pool has nothing.
func (l *byzantine) fresh(view uint32) *ledger.Header {
	s, m := l.status(), &l.member
	_, slot := m.Vault.Head()
	events, err := l.events(s.State, s.Events)
	if err != nil {
		return nil
	}
	for len(events) > 0 && events[len(events)-1].Slot+m.File.Params.CutMargin > slot { // the others may not have these
		events = events[:len(events)-1]
	}

	op, err := s.State.Open(events)
	if err != nil || op.Instance() != l.inst {
		return nil
	}
	p, _, err := m.Executor.Build(l.c.t.Context(), batch.BuildRequest{Opening: op, Prover: m.Prover, Self: m.Self, View: view, Previous: l.previous()})
	if err != nil {
		return nil
	}
	return p.Header
}

// hears takes what the network brings; the member's own engine has it first, but for what the liar says in the member's name.
func (l *byzantine) hears(ctx context.Context, engine chan<- consensus.Arrival, a consensus.Arrival) {
	own := a.Evidence != nil && a.Evidence.A.From == l.member.Self || a.Message != nil && a.Message.From == l.member.Self
	if !own {
		select {
		case engine <- a:
		case <-ctx.Done():
			return
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	m := a.Message
	if l.status(); m == nil || m.Instance != l.inst {
		return
	}

	l.remember(m)
	if m.Body != nil {
		if h, err := ledger.ParseHeader(m.Body); err == nil {
			l.know(h)
		}
	}
	if l.does(sim.Resign) && m.Kind == agreement.Propose { // The height may be over before the liar's next tick.
		l.resign(m.View)
	}

	if !l.does(sim.DoubleVote|sim.Fork) || m.Kind == agreement.Decided || m.Kind == agreement.RoundChange {
		return
	}
	prepare := l.cast(agreement.Prepare, m.View, m.Digest)
	if id := intent.Hash(sha256.Sum256(prepare.Sig[:])); !l.voted[id] {
		l.voted[id] = true
		l.some(prepare)
		l.some(l.cast(agreement.Commit, m.View, m.Digest))
	}
}

// know keeps headers for later mischief.
func (l *byzantine) know(h *ledger.Header) {
	for d, old := range l.bodies {
		if old.Instance != h.Instance || len(l.bodies) >= liarBodies {
			delete(l.bodies, d)
		}
	}
	l.bodies[h.Digest()] = h
}

func (l *byzantine) remember(m *agreement.Message) {
	if len(l.heard) < liarRing {
		l.heard = append(l.heard, m)
		return
	}
	l.heard[l.next] = m
	l.next = (l.next + 1) % liarRing
}

// tick is what the liar does unasked.
func (l *byzantine) tick() {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.status()
	if s.RoundHeight == 0 || len(l.whisperers) == 0 {
		return
	}

	view := s.View
	if l.does(sim.Replay) {
		l.replay()
	}
	for trick, do := range map[sim.Trick]func(uint32){
		sim.Flood: l.flood, sim.FalseLock: l.falseLock, sim.Usurp: l.usurp, sim.OldHeader: l.oldHeader, sim.Forge: l.forge,
		sim.HoldBack: l.release, sim.Resign: l.resign,
	} {
		if l.does(trick) {
			do(view)
		}
	}
}

// replay sends again what it has heard: as it came, and its own with another count of repetitions.
func (l *byzantine) replay() {
	l.rawMu.Lock()
	raw := slices.Clone(l.raw)
	l.rawMu.Unlock()
	for range min(4, len(raw)) {
		l.deliver(raw[l.r.IntN(len(raw))], func(int) bool { return l.r.IntN(2) == 0 })
	}
	for range min(4, len(l.heard)) {
		if again := *l.heard[l.r.IntN(len(l.heard))]; again.From == l.member.Self || again.Kind == agreement.Decided {
			again.Attempt = uint32(l.r.IntN(5))
			l.some(&again)
		}
	}
}

func (l *byzantine) flood(view uint32) {
	digest := intent.Hash{byte(l.r.IntN(256))}
	for range 4 {
		at := view + uint32(l.r.IntN(40))
		l.some(l.cast(agreement.Prepare, at, digest))
		l.some(l.cast(agreement.Commit, at, digest))
		l.some(l.signed(agreement.Vote{Kind: agreement.RoundChange, Instance: l.inst, View: at + 1}))
	}
}

// falseLock claims a lock with the prepare of the liar only: on a good header of its own, or on one that it has heard of.
func (l *byzantine) falseLock(view uint32) {
	var h *ledger.Header
	if l.leads(view) {
		h = l.fresh(view)
	}
	for _, known := range l.bodies {
		if h == nil && known.Instance == l.inst {
			h = known
		}
	}

	if h == nil {
		return
	}
	p := l.cast(agreement.Prepare, view, h.Digest())
	m := l.signed(agreement.Vote{Kind: agreement.RoundChange, Instance: l.inst, View: view + 1, Locked: true, LockView: view, Digest: h.Digest()})
	m.Body = h.Body()
	m.Prepared = &agreement.PreparedCertificate{View: view, Digest: h.Digest(), Signatures: []ledger.MemberSignature{{Member: p.From, Sig: p.Sig}}}
	l.only(m, func(int) bool { return true })
}

// leads reports whether the member leads a view of the height that it is at.
func (l *byzantine) leads(view uint32) bool {
	op := l.status().Opening
	order := leader.Draw{}.Order(l.inst.Height, op.Seed(), op.Members())
	return op.Members()[leader.At(order, view)].Key == l.member.Self
}

// usurp proposes in a view that another member leads, with the justification that it has heard.
func (l *byzantine) usurp(view uint32) {
	if h := l.fresh(view); h != nil {
		l.some(l.proposal(view, h, l.changes(view), nil))
	}
}

// changes are round changes to the view that the liar has heard, its own unlocked one among them.
func (l *byzantine) changes(view uint32) []agreement.Vote {
	if view == 0 {
		return nil
	}
	votes := map[intent.Key]agreement.Vote{}
	for _, m := range l.heard {
		if m.Kind == agreement.RoundChange && m.View == view && m.Instance == l.inst {
			votes[m.From] = m.Vote
		}
	}

	votes[l.member.Self] = l.signed(agreement.Vote{Kind: agreement.RoundChange, Instance: l.inst, View: view}).Vote
	var out []agreement.Vote
	for _, m := range l.c.file.Members { // in their order, or the proposal is refused for that alone
		if v, ok := votes[m.Key]; ok {
			out = append(out, v)
		}
	}
	return out
}

// oldHeader proposes headers that it knows, with whatever justification it has, and votes for them.
func (l *byzantine) oldHeader(view uint32) {
	for _, h := range l.bodies {
		if view == 0 || h.Instance != l.inst {
			continue
		}
		p := l.proposal(view, h, l.changes(view), nil)
		if len(p.Changes) > 0 && p.Changes[0].Locked {
			p.Prepared = &agreement.PreparedCertificate{View: p.Changes[0].LockView, Digest: h.Digest()}
		}
		l.some(p)
		l.some(l.cast(agreement.Prepare, view, h.Digest()))
		l.some(l.cast(agreement.Commit, view, h.Digest()))
		return
	}
}

// forge sends votes and certificates in others' names with signatures that are not theirs.
func (l *byzantine) forge(view uint32) {
	h := l.fresh(view)
	if h == nil {
		return
	}
	cert := &ledger.Certificate{Body: h.Body(), View: view}
	for i, m := range l.c.file.Members {
		if i == l.place {
			continue
		}

		for _, kind := range []agreement.Kind{agreement.Prepare, agreement.Commit} {
			v := l.cast(kind, view, h.Digest())
			v.From = m.Key
			l.some(v)
			if kind == agreement.Commit {
				cert.Signatures = append(cert.Signatures, ledger.MemberSignature{Member: m.Key, Sig: v.Sig})
			}
		}
	}
	l.some(agreement.NewDecided(h.Instance, h.Digest(), cert))
}

// intentsOf reads the intents of a header's batch.
func (c *cluster) intentsOf(blocks batch.Blocks, h *ledger.Header) ([]ledger.BatchIntent, error) {
	read := func(id ledger.CID) ([]byte, error) {
		data, err := blocks.Fetch(c.t.Context(), h.Leader, nil, id)
		if err != nil {
			return nil, err
		}
		return data[0], nil
	}
	data, err := read(h.Batch)
	if err != nil {
		return nil, err
	}

	root, err := ledger.ParseBatchRoot(data)
	if err != nil {
		return nil, err
	}
	list, _, err := root.Intents(func(id ledger.CID) ([]ledger.BundleIntent, error) {
		data, err := read(id)
		if err != nil {
			return nil, err
		}
		return ledger.ReadBundle(data, c.net)
	}, c.file.Params.MaxIntents, c.file.Params.MaxBatchBytes)
	return list, err
}
