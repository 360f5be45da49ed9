package admission_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/admission"
)

// A copy of a pooled intent is answered as pending whatever its signature, so anyone can make such requests.
func TestForgedCopiesOfAPooledIntentMakeNobodyWait(t *testing.T) {
	d := newFixture(t)
	list := d.payments(1)
	d.submit(list)
	d.Pool.SetGate(admission.ClosedGate{}) // The store must not be read from within the bubble.

	forged := *list[0]
	forged.Sig[40]++

	synctest.Test(t, func(t *testing.T) {
		a := admission.New(d.Config)
		began := time.Now()

		var strangers sync.WaitGroup

		for k := range 50 {
			own := forged
			own.Sig[41] = byte(k)

			strangers.Go(func() { _, _ = a.Submit(t.Context(), []*intent.Signed{&own}) })

			if k%10 == 9 {
				strangers.Wait()
			}
		}

		if _, err := a.Submit(t.Context(), list); err != nil || time.Since(began) != 0 {
			t.Errorf("got %v after %s, want an answer without a pause", err, time.Since(began))
		}
	})
}

// slowOutcomes holds up the check of one intent until release is closed.
type slowOutcomes struct {
	admission.Outcomes

	slow    intent.ID
	release chan struct{}
}

func (o slowOutcomes) HasOutcome(id intent.ID) bool {
	if id == o.slow {
		<-o.release
	}

	return false
}

func TestACopyFromASlowListHoldsUpNoOtherRequest(t *testing.T) {
	d := newFixture(t)
	pooled := d.payments(1)
	long := d.payments(20)
	d.submit(pooled)
	d.Pool.SetGate(admission.ClosedGate{}) // The store must not be read from within the bubble.

	synctest.Test(t, func(t *testing.T) {
		slow, _ := long[1].ID(d.Network)
		release := make(chan struct{})
		cfg := d.Config
		cfg.Outcomes = slowOutcomes{cfg.Outcomes, slow, release}
		a := admission.New(cfg)

		for _, list := range [][]*intent.Signed{long, long[:1]} {
			go func() { _, _ = a.Submit(t.Context(), list) }()

			synctest.Wait()
		}

		// If this waits for the long list, the test runs into its time limit.
		if got, err := a.Submit(t.Context(), pooled); err != nil || got[0].Err != nil {
			t.Errorf("got %+v and %v, want it pending", got, err)
		}

		close(release)
	})
}
