package cli

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestARepeatedCommandContinuesAWaitThatEnded(t *testing.T) {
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
		pay := []string{"intent", "pay", "1", "USD", intent.Key{8}.String(), "-y"}
		d.says(c.code, "repeating this very command continues it", append(pay, "--wait=settled", "--timeout=2s")...)

		const note = "This continues an earlier call"
		d.says(0, note, pay...)
		if said := d.says(0, "is pending", pay...); strings.Contains(said, note) {
			t.Errorf("%s: the third command says %q, want a payment of its own", c.why, said)
		}
	}
}

func TestAWaitIsNotContinuedOnceItsEndWasShown(t *testing.T) {
	const pending, settled = `{"id":"ID","state":"pending"}`, `{"id":"ID",SETTLED}`
	for name, c := range map[string]struct {
		status  string
		command []string
		resumed bool
	}{
		"shown as pending": {pending, []string{"show"}, true},
		"shown as settled": {settled, []string{"show"}, false},
		"shown as dropped": {`{"id":"ID","state":"dropped"}`, []string{"show"}, false},
		"cancelled":        {pending, []string{"cancel", "--nonce=5", "-y"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newScriptedNode(t)
			d.status = pending
			pay := []string{"intent", "pay", "1", "USD", intent.Key{8}.String(), "-y", "--json"}
			said := d.says(exitFailed, "intent show reports its end", append(pay, "--wait=settled", "--timeout=2s")...)

			d.setStatus(c.status)
			if c.command[0] == "show" {
				d.expect(0, "", "intent", "show", regexp.MustCompile(`bafkrei\w+`).FindString(said),
					"--network", filepath.Join(d.home, "net.json"), "--node", d.node.URL)
			} else {
				d.says(0, "", append([]string{"intent"}, c.command...)...)
			}
			if said := d.says(0, "", pay...); strings.Contains(said, `"resumed":true`) != c.resumed {
				t.Errorf("got %s, want resumed: %t", said, c.resumed)
			}
		})
	}
}

func TestALostAnswerToASignedIntentIsNoFailure(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = http.StatusText(http.StatusBadGateway)
	d.says(exitUnreachable, "may have arrived", "intent", "pay", "1", "USD", intent.Key{8}.String(), "-y", "--nonce=5")
}
