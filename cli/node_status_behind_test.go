package cli

import (
	"errors"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/wire"
)

func TestStatusTellsANodeThatIsLeftBehindFromOneThatCatchesUp(t *testing.T) {
	for why, want := range map[string]string{
		wire.LeftBehind + ": it lacks the settled height 7": "left behind",
		"catching up with settled heights":                  "catching up",
	} {
		if got, err := verdict("node", &client.Status{Why: why}, false, nil); got != want || !errors.Is(err, errUnhealthy) {
			t.Errorf("%s: got %q and %v, want %q and an unhealthy node", why, got, err, want)
		}
	}
}
