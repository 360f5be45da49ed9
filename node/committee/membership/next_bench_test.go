package membership

import "testing"

// The engine asks after every event, also while an admission waits for days for its quorum.
func BenchmarkNextWhileAnAdmissionWaits(b *testing.B) {
	members, committee := people(b, 20)
	approvals := open(b, members[0], &memDisk{})
	take(b, approvals, committee, members[1].approves(admit(someone(b, 99)), committee.Epoch, now, now+3600))

	for b.Loop() {
		approvals.Next(committee, now)
	}
}
