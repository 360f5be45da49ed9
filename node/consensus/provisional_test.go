package consensus

import (
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
)

// The API names a provisional height as the last decided one, and reads its record for histories.
func TestAHeightIsProvisionalOnlyWithItsRecord(t *testing.T) {
	x := newTraitor(t)
	x.vault.Refuse(true)

	h := x.good.Header
	decided := agreement.NewDecided(h.Instance, h.Digest(), x.certifiedBy(x.keys[1:], h))

	x.do(func() {
		x.receive(Arrival{Message: decided}) // its execution cannot end within this call
		x.publish()

		if x.machine.Status().Decision == nil || x.Status.Status().Provisional {
			t.Errorf("got the status %+v, want a decision that is not provisional yet", x.Status.Status())
		}
	})
	x.wait("the height is provisional", func() bool { return x.Status.Status().Provisional })

	if rec, err := x.Records.Round(h.Height); rec == nil {
		t.Errorf("got no record, %v; want that of height %d", err, h.Height)
	}
}
