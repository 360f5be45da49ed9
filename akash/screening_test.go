package akash

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/practice"
)

func TestADryRunCountsTheProvidersOfTheConsolesAuditor(t *testing.T) {
	w := newWorld(t)
	w.server.SetTraits(practice.Cheap, practice.Traits{Unaudited: true})

	for _, signedBy := range []string{"", "signedBy: {anyOf: [akash1other]}\n      "} {
		p, err := w.deployer(strings.Replace(w.file(), "pricing:", signedBy+"pricing:", 1)).Plan(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		warned := strings.Contains(fmt.Sprint(p.Warnings), "use allOf")
		if *p.Candidates != 1 || warned != (signedBy != "") {
			t.Errorf("%q: got %d providers and %q, want 1, and a warning for anyOf", signedBy, *p.Candidates, p.Warnings)
		}
	}
}
