package membership

import (
	"errors"
	"testing"
)

func TestApprovalsFreeTheirSlotsAfterThirtyDays(t *testing.T) {
	all, com := people(t, 4)
	disk := &memDisk{}
	approvals := open(t, all[0], disk)

	approve := func(n byte, made int64) *Approval {
		return all[0].approves(admit(someone(t, 10+n)), 0, made, made+MaxLife)
	}
	for n := range byte(maxOfMember) {
		take(t, approvals, com, approve(n, now))
	}

	const later = now + MaxLife

	for _, c := range []struct {
		approval *Approval
		clock    int64
		want     error
	}{
		{approve(maxOfMember, later), later - 1, ErrTooMany},
		{approve(maxOfMember, later), later, nil},
		{approve(0, now), later, ErrOld},
	} {
		if got := approvals.Add(c.approval, com, c.clock); !errors.Is(got, c.want) {
			t.Errorf("an approval of %d at %d: got %v, want %v", c.approval.Made, c.clock, got, c.want)
		}
	}

	for i, want := range []int{1, 0} {
		if err := approvals.Forget(later + MaxLife - 1 + int64(i)); err != nil || len(disk.kept) != want {
			t.Errorf("got %d approvals on disk and %v, want %d", len(disk.kept), err, want)
		}
	}
}
