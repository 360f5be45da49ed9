package akash

import (
	"fmt"
	"strings"
	"testing"
)

func TestAHealthyDiskIsReportedAndIsNoFinding(t *testing.T) {
	got := parseHealth([]byte(`{"status":"healthy","checks":[{"name":"disk","status":"healthy","detail":"90 days"}]}`))
	if want := "disk: 90 days"; got.Disk != want || got.Findings != nil {
		t.Errorf("got %+v, want %q and no finding", got, want)
	}
}

// A move first ends the node's votes, and then cannot export a damaged database.
func TestADamagedDatabaseIsNotAdvisedToMove(t *testing.T) {
	got := fmt.Sprint((&NodeError{Health: &Health{Condition: Unhealthy}}).hints())
	if want := "is full, " + moveAdvice; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}
