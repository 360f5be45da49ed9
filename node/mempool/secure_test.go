package mempool

import (
	"context"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// gossiped pools two payments that came in one bundle.
func (h *home) gossiped(d Disk) (p *Pool, a, b intent.ID) {
	h.t.Helper()
	list := []Candidate{pay(h.t, 0, 1, 1), pay(h.t, 0, 2, 1)}
	stored := []Record{{Wire: list[0].Wire}, {Wire: list[1].Wire}}
	h.bundle(stored, 1)
	list[0].Ref, list[1].Ref = &stored[0].Bundles[0], &stored[1].Bundles[0]

	p = open(h.t, d, openGate{})
	must(h.t, errors.Join(p.Add(h.t.Context(), list, 1)...))
	return p, list[0].ID, list[1].ID
}

// reopen returns the pool of the next start.
func (h *home) reopen() *Pool {
	h.t.Helper()
	var err error
	h.DiskStore, err = OpenDisk(h.DiskConfig)
	must(h.t, err)
	return open(h.t, h.DiskStore, openGate{})
}

// wantNothingLeft forgets intents as the engine does, and checks that no record stays.
func (h *home) wantNothingLeft(p *Pool, ids ...intent.ID) {
	h.t.Helper()
	must(h.t, h.Delete(p.Forget(ids)))
	if keys, _ := h.stored(); keys != 0 {
		h.t.Errorf("%d keys are left, want none", keys)
	}
}

func TestASecuredIntentOutlivesItsBundle(t *testing.T) {
	h := newHome(t)
	p, secured, other := h.gossiped(h.DiskStore)
	for range 2 {
		must(t, p.Secure(t.Context(), []intent.ID{secured, secured, {1}}))
	}
	if keys, _ := h.stored(); keys != 2 {
		t.Errorf("got %d keys, want the gossip page and one durable page", keys)
	}

	clear(h.blocks)
	if p = h.reopen(); !p.Known(secured) || p.Known(other) {
		t.Errorf("got the secured intent: %t, and the other one: %t; want true, false", p.Known(secured), p.Known(other))
	}
	h.wantNothingLeft(p, secured)
}

func TestASecuredIntentIsLoadedOnce(t *testing.T) {
	h := newHome(t)
	p, secured, other := h.gossiped(h.DiskStore)
	must(t, p.Secure(t.Context(), []intent.ID{secured}))

	p = h.reopen()
	if e, _ := p.Get(secured); p.Stats().Free != 2 || len(e.Bundles) != 1 || !e.location.durable() {
		t.Errorf("got %d intents, and the secured one as %+v; want 2, and that one durable and in its bundle", p.Stats().Free, e)
	}
	h.wantNothingLeft(p, secured, other)
}

// A crash can come right after the write that ends an intent.
func TestOneWriteEndsBothRecordsOfASecuredIntent(t *testing.T) {
	h := newHome(t)
	p, secured, _ := h.gossiped(h.DiskStore)
	must(t, p.Secure(t.Context(), []intent.ID{secured}))

	must(t, h.Delete(p.Locations([]intent.ID{secured}), nil))
	if h.reopen().Known(secured) {
		t.Error("the intent is pooled again, want it gone")
	}
}

// A hookedDisk calls before ahead of each Put, and fails with its error.
type hookedDisk struct {
	Disk
	before func() error
}

func (d *hookedDisk) Put(ctx context.Context, records []Record) error {
	if err := d.before(); err != nil {
		return err
	}
	return d.Disk.Put(ctx, records)
}

func TestAnIntentThatLeavesWhileItIsSecuredLeavesNoRecord(t *testing.T) {
	h := newHome(t)
	disk := &hookedDisk{h.DiskStore, func() error { return nil }}
	p, leaving, other := h.gossiped(disk)

	disk.before = func() error { return errors.New("the disk is full") }
	if err := p.Secure(t.Context(), []intent.ID{leaving}); !errors.Is(err, ErrDisk) {
		t.Errorf("on a full disk: got %v, want %v", err, ErrDisk)
	}

	disk.before = func() error { return h.Delete(p.Forget([]intent.ID{leaving})) }
	must(t, p.Secure(t.Context(), []intent.ID{leaving}))
	h.wantNothingLeft(p, other)
}
