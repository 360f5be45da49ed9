package membership

import (
	"errors"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

func amend(maxItems int) Change { return Change{Amend: &network.Amendment{MaxItems: maxItems}} }

// withRules returns the people and the committee of a network that allows 1,024 items.
func withRules(t *testing.T) ([]person, Committee) {
	t.Helper()

	all, com := people(t, 4)
	com.Rules = &network.File{Version: network.Version, Params: network.DefaultParams()}

	return all, com
}

func TestOnlyTheOwnOperatorsAmendmentIsApproved(t *testing.T) {
	all, com := withRules(t)
	c := open(t, all[0], &memDisk{})

	for _, p := range all[1:] {
		take(t, c, com, p.approves(amend(2048), 0, now, now+100))
	}

	take(t, c, com, all[0].approves(amend(4096), 0, now, now+100))

	if next, waits := c.Next(com, now); next != nil || !waits {
		t.Errorf("got %+v and %t, want to wait without proposing", next, waits)
	}

	for a, want := range map[*network.Amendment]bool{amend(4096).Amend: true, amend(2048).Amend: false, nil: false} {
		if got := c.ApprovesAmendment(com, a, now); got != want {
			t.Errorf("%+v: got %t, want %t", a, got, want)
		}
	}

	if c.ApprovesAmendment(com, amend(4096).Amend, now+100) {
		t.Error("got an expired approval to count, want it ignored")
	}

	take(t, c, com, all[0].approves(amend(2048), 0, now, now+100))

	next, _ := c.Next(com, now)
	if next == nil || next.Change.Amend.MaxItems != 2048 || !slices.Equal(next.Members, com.Members) {
		t.Errorf("got %+v, want the quorum's amendment with the same members", next)
	}
}

func TestAnApprovalOfAnAmendmentThatDoesNotFitIsRefused(t *testing.T) {
	all, com := withRules(t)
	c := open(t, all[0], &memDisk{})

	for _, maxItems := range []int{0, 1024, network.MaxItems + 1} {
		if err := c.Add(all[1].approves(amend(maxItems), 0, now, now+100), com, now); !errors.Is(err, ErrImpossible) {
			t.Errorf("%d items: got %v, want %v", maxItems, err, ErrImpossible)
		}
	}

	both := remove(all[2])
	both.Amend = amend(2048).Amend

	if _, err := Parse(all[1].approves(both, 0, now, now+100).Encode()); !errors.Is(err, ErrMalformed) {
		t.Errorf("a removal with an amendment: got %v, want %v", err, ErrMalformed)
	}
}

func TestTheLongestAmendmentFitsIntoAnApproval(t *testing.T) {
	a := &network.Amendment{Mint: &intent.Mint{Symbol: strings.Repeat("A", 256)}}
	a.Mint.Symbol += strings.Repeat("A", network.MaxAmendmentBytes-len(a.Encode()))

	const late = 1 << 39

	b := someone(t, 0).approves(Change{Amend: a}, math.MaxUint32, late, late+1).Encode()
	if _, err := Parse(b); err != nil {
		t.Errorf("got %v, want an approval of at most %d bytes", err, MaxBytes)
	}
}

func TestApprovalsOfAmendmentsComeLastAndHaveTheirOwnBucket(t *testing.T) {
	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()

	disk, err := OpenDisk(store)
	if err != nil {
		t.Fatal(err)
	}

	all, com := withRules(t)
	reopen := func() *Approvals {
		c, err := New(testNet, all[0].member.Key, disk, func(intent.Key) bool { return true })
		if err != nil {
			t.Fatal(err)
		}

		return c
	}

	for _, p := range all {
		take(t, reopen(), com, p.approves(amend(2048), 0, now, now+100), p.approves(remove(all[3]), 0, now, now+100))
	}

	if got := reopen().All(0); len(got) != 8 {
		t.Errorf("got %d approvals, want 8", len(got))
	}

	err = disk.members.Iterate(nil, func(_, value []byte) bool {
		if a, err := Parse(value); err != nil || a.Change.Amend != nil {
			t.Errorf("got %+v, %v in the bucket %s, want only changes of members", a, err, bucketName)
		}

		return true
	})
	if err := errors.Join(err, reopen().Prune(1)); err != nil || len(reopen().All(0)) != 0 {
		t.Errorf("got %d approvals and %v after the epoch, want none", len(reopen().All(0)), err)
	}
}
