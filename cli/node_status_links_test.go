package cli

import (
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

func TestStatusCallsMissingLinksARiskWhileHeightsAreDecided(t *testing.T) {
	st := &client.Status{Synced: true, Member: "carol", Quorum: new(false)}
	checks := []client.Check{{Name: "peers", Status: client.Degraded, Detail: "no link to bob"}}

	if got, err := verdict("node", st, false, checks); err != nil || !strings.Contains(got, "risk: no link to bob") {
		t.Errorf("got %q, %v, want the link as a risk, and no error", got, err)
	}
}
