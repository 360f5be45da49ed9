package akash

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

func TestAnUpdateDoesNotGiveAMemberNewKeys(t *testing.T) {
	const home, mount, initFlag = "PARADOX_HOME=/data/paradox", "mount: /data", "- --init"
	for name, c := range map[string]struct {
		voting  string
		edits   []string
		refused bool
	}{
		"another variable": {"voting", []string{home, "PARADOX_HOME=/data/node"}, true},
		"a flag":           {"voting", []string{initFlag, initFlag + "\n      - --home=/data/node"}, true},
		"another mount":    {"silent", []string{mount, "mount: /data/paradox"}, true},
		"both alike":       {"voting", []string{home, "PARADOX_HOME=/srv/paradox/", mount, "mount: /srv"}, false},
		"the image's home": {"voting", []string{home, "PARADOX_LOG_LEVEL=info"}, false},
		"no new keys":      {"voting", []string{home, "PARADOX_HOME=/data/node", initFlag, "- --await-keys"}, false},
		"an observer":      {"observer", []string{home, "PARADOX_HOME=/data/node"}, false},
	} {
		w := newWorld(t)
		w.must()

		w.server.On(http.MethodGet, "/api/status", akashtest.Says(http.StatusOK, `{"voting":"`+c.voting+`"}`),
			akashtest.Says(http.StatusOK, `{"voting":"`+c.voting+`"}`))
		d := w.deployer(strings.NewReplacer(c.edits...).Replace(w.file()))
		d.KeepHome = true

		_, planned := d.Plan(t.Context())
		_, _, err := d.Run(t.Context())
		if sent := w.one().Updates > 1; sent == c.refused || errors.Is(err, ErrFixed) != c.refused ||
			errors.Is(planned, ErrFixed) != c.refused {
			t.Errorf("%s: got %v, the plan's %v, sent: %t, want it refused: %t", name, err, planned, sent, c.refused)
		}
	}
}
