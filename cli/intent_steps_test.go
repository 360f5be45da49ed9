package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

func TestPeopleReadTheManualsStepsAndScriptsTheirOwn(t *testing.T) {
	const (
		held     = `,"progress":{"step":"held","next":"height","members":{"held":3,"answered":4,"members":4}}`
		proposed = `,"progress":{"step":"proposed","next":"decision","height":1}`
		decided  = `,"progress":{"step":"decided","next":"settlement","height":1,"chunks":3,"applied":1}`
	)

	s := newShell(t)
	plain := newFounder(t, newShell(t))
	windowed := newFounder(t, s, "--window=5m")
	id := intent.TextID([]byte("one"))
	confirmation := windowed.confirms(id, s.clock().Add(5*time.Minute)) + proposed

	for _, c := range []struct {
		network                *founder
		status, person, script string
	}{
		{plain, `"state":"pending"` + held, "pending at 3 of 4 members; next: accepted, settled", "signed, held by 3"},
		{windowed, `"state":"pending"` + proposed, "pending; next: confirmed, accepted, settled", "next: decided"},
		{windowed, confirmation, "is confirmed, and settles with its window", "is confirmed; that counts until 20"},
		{windowed, confirmation, "confirmed; next: accepted, settled", "signed, held, in height 1; next: decided"},
		{plain, plain.accepts(id) + decided, "accepted in height 1; next: settled (1 of 3", "decided; next: on chain"},
	} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"id":%q,%s,"hash":%q,"epochs":[]}`, id, c.status, c.network.file.Hash())
		}))
		t.Cleanup(node.Close)

		for terminal, want := range map[bool]string{true: c.person, false: c.script} {
			s.terminal = terminal
			s.expect(exitOK, want, "intent", "show", id.String(), "--network", c.network.path, "--node", node.URL)
		}
	}
}
