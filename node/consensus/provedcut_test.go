package consensus

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// forge lets the member's events differ from those that the vault has hashed, and waits until it says so.
func (m *member) forge() {
	m.t.Helper()
	m.vault.Forge()
	m.wait("the member reports its events", func() bool {
		s := m.Status.Status()
		return !s.Synced && s.Why == errUnprovedCut.Error()
	})
}

func TestNoHeaderIsPreparedOnAnUnprovedCut(t *testing.T) {
	x := newTraitor(t)
	x.forge()
	if err := x.propose(x.header()); !errors.Is(err, errUnprovedCut) {
		t.Errorf("at the newest event: got %v, want %v", err, errUnprovedCut)
	}

	x.vault.Wallet(2, 0)
	if err := x.propose(x.header()); !errors.Is(err, errUnprovedCut) {
		t.Errorf("at an older event: got %v, want %v", err, errUnprovedCut)
	}
}

func TestNothingIsProposedOnAnUnprovedCut(t *testing.T) {
	m := newMember(t, 4)
	m.forge()
	m.vault.Wallet(0, 1_000_000)
	m.vault.Pass(m.File.Params.CutMargin)

	var op *ledger.Opening
	m.do(func() { op = m.proposable() })
	if op != nil {
		t.Errorf("got an opening at event %d to propose on, want none", op.Cut().Number)
	}
}

func TestNoSliceIsPreparedOnAnUnprovedCut(t *testing.T) {
	m := newMemberOf(t, 4, func(f *network.File) {
		f.WithdrawDelay, f.DropTime = 36_000, 36_000
		f.Params.SetWindow(time.Minute, 4)
	})
	a, b := m.wallets()
	m.take(m.pay(a, b, 1000))

	union := m.Status.Status().Union
	var p *batch.Proposal
	m.wait("a slice can be built", func() bool {
		if top, err := union.Top(m.Status.Status().Opening, m.Executor.DueTime()); err == nil {
			p, _, _ = m.Executor.BuildSlice(batch.SliceRequest{Union: union, Self: m.Self, Top: top, Selects: true})
		}
		return p != nil
	})

	slice := p.Union.Newest()
	q := height.CheckSlice{Basis: height.Basis{Cut: slice.Cut}, Slice: slice, Union: union}
	_, err := m.worker().checkSlice(t.Context(), q)
	m.must(err)

	m.forge()
	for _, q.Opening = range []*ledger.Opening{nil, p.Union.Opening()} {
		if _, err := m.worker().checkSlice(t.Context(), q); !errors.Is(err, errUnprovedCut) {
			t.Errorf("it keeps the cut: %t: got %v, want %v", q.Opening != nil, err, errUnprovedCut)
		}
	}
}
