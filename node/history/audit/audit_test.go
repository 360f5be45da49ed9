package audit

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/consensus"
)

func TestAHeightThatDiffersIsNotBlamedOnThePeers(t *testing.T) {
	a := Auditor{Patience: time.Nanosecond, Status: consensus.NewLatestStatus()}
	a.Status.Publish(&consensus.Status{Stranded: true})

	if _, err := a.Run(t.Context(), nil); !errors.Is(err, usererr.Check) || !errors.Is(err, ErrNoProgress) {
		t.Errorf("got %v, want a failed check that is also ErrNoProgress", err)
	}
}
