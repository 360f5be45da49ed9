package cli

import (
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// namedReference returns the reference that an error asks for.
func namedReference(t *testing.T, said string) string {
	t.Helper()

	found := regexp.MustCompile(`add --reference (\S+?),? `).FindStringSubmatch(said)
	if found == nil {
		t.Fatalf("got %q, want a reference", said)
	}

	return found[1]
}

func TestAFailedCommandStopsAnEqualOneUntilItsReferenceSucceeds(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		why, status string
		code        int
	}{
		{"the answers are not a node's", "<html>", exitUnreachable},
		{"the time is over", `{"id":"ID","state":"pending"}`, exitFailed},
	} {
		d := newScriptedNode(t)
		d.status = c.status
		pay := []string{"intent", "pay", "1", "USD", intent.Key{10}.String(), "-y"}
		flags := []string{"--network", filepath.Join(d.home, "net.json"), "--node", d.node.URL, "--key", d.key}

		code, _, said := d.run(slices.Concat(pay, flags, []string{"--wait=settled", "--timeout=2s"})...)
		if code != c.code {
			t.Errorf("%s: got the exit code %d, want %d", c.why, code, c.code)
		}

		reference := namedReference(t, said)
		d.says(exitUsage, "add --reference "+reference+" to continue it:\n  paradox intent pay", pay...)
		d.says(exitUsage, "\nhint: a new --reference makes another", pay...)

		const note = "an earlier command has signed it"

		for range 2 {
			d.says(0, note, append(pay, "--reference", reference)...)
		}

		if said := d.says(0, "is pending", pay...); strings.Contains(said, note) {
			t.Errorf("%s: the last command says %q, want a payment of its own", c.why, said)
		}
	}
}

func TestALostAnswerToASignedIntentIsNoFailure(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = http.StatusText(http.StatusBadGateway)
	d.says(exitUnreachable, "may have arrived", "intent", "pay", "1", "USD", intent.Key{10}.String(), "-y", "--nonce=5")
}
