package cli

import (
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestARepeatedCommandContinuesAWaitThatEnded(t *testing.T) {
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

func TestALostAnswerToASignedIntentIsNoFailure(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = http.StatusText(http.StatusBadGateway)
	d.says(exitUnreachable, "may have arrived", "intent", "pay", "1", "USD", intent.Key{8}.String(), "-y", "--nonce=5")
}
