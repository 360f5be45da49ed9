package consensus

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/node/batch"
)

// The API names a provisional height as the last decided one, and reads its record for histories.
func TestAHeightIsProvisionalOnlyWithItsRecord(t *testing.T) {
	x := newTraitor(t)
	x.vault.Refuse(true)

	// The header is another member's. This one may lead the first view, and has executed what it proposes.
	other, _, err := x.Executor.Build(t.Context(), batch.BuildRequest{
		Opening: x.Status.Status().Opening, View: uint32(slices.Index(x.order, 1)),
		Prover: x.keys[1].VRF, Self: x.File.Members[1].Key,
	})
	x.must(err)

	h := other.Header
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
