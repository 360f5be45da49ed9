package consensus

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	prometheus "github.com/prometheus/client_model/go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// A traitor leads view 0 of height 1 with a good key and a good proof, and proposes what it likes to one honest member.
type traitor struct {
	*member
	order []int // order has the leaders of height 1.
	good  *batch.Proposal
}

func newTraitor(t *testing.T) *traitor {
	t.Helper()
	m := newMember(t, 4) // alone it decides nothing
	a, b := m.wallets()
	m.take(m.pay(a, b, 1000), m.pay(a, b, 2000), m.pay(a, b, 3000))
	before := func() int64 { return time.Now().Add(-ms(m.File.Params.BundleAge)).UnixMilli() }
	m.wait("the payments can be proposed", func() bool { return len(m.Pool.Proposable(before())) == 3 })

	op := m.Status.Status().Opening
	order := leader.Draw{}.Order(1, op.Seed(), m.File.Members)
	who := order[0]
	p, _, err := m.Executor.Build(t.Context(), batch.BuildRequest{Opening: op, Prover: m.keys[who].VRF, Self: m.File.Members[who].Key})
	m.must(err)
	return &traitor{member: m, order: order, good: p}
}

// propose is what the honest member says of a header that comes when the good one was made.
func (x *traitor) propose(h ledger.Header) error { return x.proposeWithin(time.Minute, h) }

func (x *traitor) proposeWithin(d time.Duration, h ledger.Header) error {
	ctx, cancel := context.WithTimeout(x.t.Context(), d)
	defer cancel()
	_, err := x.examine(ctx, &h)
	return err
}

// examine checks a header as a fresh proposal, from its bytes.
func (x *traitor) examine(ctx context.Context, proposed *ledger.Header) (*batch.Proposal, error) {
	h, err := ledger.ParseHeader(proposed.Body())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", batch.ErrInvalid, err)
	}
	return x.worker().checkHeader(ctx, height.CheckHeader{
		Basis:  height.Basis{Cut: h.Cut, Fresh: true, NeedsVault: true},
		Header: h, Body: h.Body(), Order: x.order, Arrived: x.good.Header.Time * 1000,
	})
}

func (x *traitor) header() ledger.Header { return *x.good.Header }

// batch is a root that names bundles of the traitor's own making; it says true about its size.
func (x *traitor) batch(change func(*ledger.BatchRoot), bundles ...[]byte) ledger.Header {
	x.t.Helper()
	h := x.header()
	root := *x.good.Root
	if len(bundles) > 0 {
		root.Bundles = nil
	}

	for _, b := range bundles {
		taken := ledger.BundleRef{Bundle: x.put(b)}
		list, err := intent.DecodeList(b)
		for i := range max(len(list), 1) {
			taken.Add(i)
		}
		_ = err // a bundle that is none takes one intent
		root.Bundles = append(root.Bundles, taken)
	}
	if change != nil {
		root.Bundles = append([]ledger.BundleRef(nil), root.Bundles...)
		change(&root)
	}
	h.Batch = x.put(root.Encode())
	return h
}

func (x *traitor) put(data []byte) ledger.CID {
	x.t.Helper()
	id, err := x.blocks.Put(x.t.Context(), "test", data)
	if err != nil {
		x.t.Fatal(err)
	}
	return id
}

func TestAnHonestProposalIsPrepared(t *testing.T) {
	x := newTraitor(t)
	if err := x.propose(x.header()); err != nil {
		t.Fatal(err)
	}
}

func TestALyingHeaderIsNotPrepared(t *testing.T) {
	x := newTraitor(t)
	for what, lie := range map[string]func(*ledger.Header){
		"state digest":      func(h *ledger.Header) { h.StateDigest[0] ^= 1 },
		"outcome root":      func(h *ledger.Header) { h.OutcomeRoot[0] ^= 1 },
		"settlement head":   func(h *ledger.Header) { h.SettlementHead[0] ^= 1 },
		"previous":          func(h *ledger.Header) { h.Previous[0] ^= 1 },
		"count":             func(h *ledger.Header) { h.Count++ },
		"bytes":             func(h *ledger.Header) { h.Bytes++ },
		"in the future":     func(h *ledger.Header) { h.Time += 60 },
		"in the past":       func(h *ledger.Header) { h.Time -= 60 },
		"cut of a fork":     func(h *ledger.Header) { h.Cut.Hash[0] ^= 1 },
		"cut of long ago":   func(h *ledger.Header) { h.Cut = ledger.Cut{} },
		"another's view":    func(h *ledger.Header) { h.View = 1 },
		"another's name":    func(h *ledger.Header) { h.Leader = x.File.Members[x.order[1]].Key },
		"a draw of its own": func(h *ledger.Header) { h.VRFOutput[0] ^= 1 },
		"no draw":           func(h *ledger.Header) { h.VRFProof[5] ^= 1 },
		"another height":    func(h *ledger.Header) { h.Height++ },
		"no network":        func(h *ledger.Header) { h.Network = intent.Hash{} },
	} {
		h := x.header()

		lie(&h)
		if err := x.propose(h); !errors.Is(err, batch.ErrInvalid) {
			t.Errorf("%s: got %v, want %v", what, err, batch.ErrInvalid)
		}
	}

	h := x.header()
	h.Cut.Number += 1000
	if err := x.propose(h); !errors.Is(err, batch.ErrBehind) {
		t.Errorf("a cut in the future is held until it is known or the view ends: %v", err)
	}
}

// One leader must not replace the committee, however right the rest of its header is.
func TestALeaderDoesNotChangeTheMembers(t *testing.T) {
	x := newTraitor(t)
	members := append(x.File.Members[:0:0], x.File.Members...)
	members[0].Key = consensustest.Public(consensustest.NewKey("usurper", 0))
	op, err := openAt(x.vault, x.Status.Status().State, x.good.Header.Cut)
	if err != nil {
		t.Fatal(err)
	}

	in := &ledger.Input{Intents: x.good.Intents, Time: x.good.Header.Time, VRFOutput: x.good.Header.VRFOutput, Members: members}
	res, err := op.Execute(in)
	if err != nil {
		t.Fatal(err)
	}
	g := x.good.Header
	h := res.Header(in, ledger.HeaderFields{View: 0, Leader: g.Leader, VRFProof: g.VRFProof, Batch: g.Batch, Bytes: g.Bytes})
	if err := x.propose(*h); !errors.Is(err, batch.ErrInvalid) {
		t.Fatalf("got %v, want %v", err, batch.ErrInvalid)
	}
}

func TestALyingBatchIsNotPrepared(t *testing.T) {
	x := newTraitor(t)
	var list []*intent.Signed
	for _, b := range x.good.Intents {
		list = append(list, b.Signed)
	}

	forged := *list[0]
	forged.Sig[7] ^= 1
	relabelled := *list[0]
	relabelled.Form = intent.Offchain

	lies := map[string]ledger.Header{
		"a forged signature over a pooled text": x.batch(nil, intent.EncodeList([]*intent.Signed{&forged, list[1], list[2]})),
		"a pooled signature in another form":    x.batch(nil, intent.EncodeList([]*intent.Signed{&relabelled, list[1], list[2]})),
		"an intent twice":                       x.batch(nil, intent.EncodeList(list), intent.EncodeList(list[:1])),
		"an intent less":                        x.batch(nil, intent.EncodeList(list[:2])),
		"a bundle that is none":                 x.batch(nil, []byte("no bundle")),
		"an intent that the bundle has not":     x.batch(func(r *ledger.BatchRoot) { r.Bundles[0].Add(200) }, intent.EncodeList(list)),
		"nothing":                               x.batch(func(r *ledger.BatchRoot) { r.Bundles = []ledger.BundleRef{} }),
		"another height":                        x.batch(func(r *ledger.BatchRoot) { r.Height = 2 }),
		"another network":                       x.batch(func(r *ledger.BatchRoot) { r.Network = intent.Hash{9} }),
		"another past":                          x.batch(func(r *ledger.BatchRoot) { r.Previous = x.good.Header.Batch }),
	}

	root := x.header()
	root.Batch = x.put([]byte("no root"))
	lies["a root that is none"] = root
	for what, h := range lies {
		if err := x.propose(h); !errors.Is(err, batch.ErrInvalid) {
			t.Errorf("%s: got %v, want %v", what, err, batch.ErrInvalid)
		}
	}
	missing := x.batch(func(r *ledger.BatchRoot) { r.Bundles[0].Bundle = ledger.BlockCID([]byte("withheld")) })
	if err := x.proposeWithin(100*time.Millisecond, missing); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, batch.ErrInvalid) {
		t.Errorf("a bundle that no node has is waited for until the view ends: %v", err)
	}
}

// TestWhatAdmissionVerifiedIsNotVerifiedAgain proposes payments that have left the pool since it took them.
func TestWhatAdmissionVerifiedIsNotVerifiedAgain(t *testing.T) {
	x := newTraitor(t)
	var ids []intent.ID
	for _, b := range x.good.Intents {
		ids = append(ids, b.ID)
	}
	if gone, _ := x.Pool.Forget(ids); len(gone) != 3 {
		t.Fatalf("%d payments have left the pool, want 3", len(gone))
	}

	x.must(x.propose(x.header()))
	var m prometheus.Metric
	x.must(x.Executor.Metrics.Verified.WithLabelValues("batch").Write(&m))
	if got := m.GetCounter().GetValue(); got != 0 {
		t.Errorf("got %v signatures verified, want none", got)
	}
}

// TestAProposalSharesItsIntentsWithThePool: a member that checks a batch decodes no pooled intent again.
func TestAProposalSharesItsIntentsWithThePool(t *testing.T) {
	x := newTraitor(t)
	p, err := x.examine(t.Context(), x.good.Header)
	x.must(err)
	for _, b := range p.Intents {
		if e, _ := x.Pool.Get(b.ID); e.Signed != b.Signed {
			t.Errorf("%s: got a copy, want the pool's", b.ID)
		}
	}
}
