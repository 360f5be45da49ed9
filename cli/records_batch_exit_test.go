package cli

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/audit"
)

func TestAnAuditsExitCodeTellsADifferenceFromSilence(t *testing.T) {
	auditor := audit.Auditor{Patience: time.Nanosecond, Status: consensus.NewLatestStatus()}
	auditor.Status.Publish(&consensus.Status{Stranded: true})

	_, differs := auditor.Run(t.Context(), nil)

	for want, err := range map[int]error{exitUnhealthy: differs, exitUnreachable: audit.ErrNoProgress} {
		if got := codeOf(classifyAuditError(err)); got != want {
			t.Errorf("%v: got exit code %d, want %d", err, got, want)
		}
	}
}
