//go:build linux && upgrade

package cli

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

// TestCommandsInAnOlderImageCountAsRun shows that each prints something when it succeeds, also with --json. One that
// did not would be taken for a shell that has run nothing.
func TestCommandsInAnOlderImageCountAsRun(t *testing.T) {
	server := akashtest.NewWithNodes(releasedBinary(t, lastWithoutRollCall), t.TempDir(), offline)
	t.Cleanup(server.Close)

	o := newOperators(t, 1)
	o.env[0] = "PARADOX_AKASH_API=" + server.URL
	o.starts("run --home %s", founderHome(1))

	site := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(o.home, "net"))))
	t.Cleanup(site.Close)

	o.deploys(site.URL+"/network.json", "")
	o.env = append(o.env, "PARADOX_HOME="+filepath.Join(o.home, "cloud"))
	o.awaits(`"synced":true`, "status --json")

	for _, line := range []string{
		"status", "health", "peers", "doctor", "keys show", "network members", "network join --name vera",
	} {
		o.does("%s", line)
		o.does("%s --json", line)
	}

	o.saves("pass", "some words\n")
	o.does("akash backup ./backup --seal ./pass --json")
	o.does("akash move out ./move --seal ./pass --yes --json")

	for _, line := range []string{"restore ./backup", "move in ./move"} {
		o.does("akash close --yes")
		o.deploys(site.URL+"/network.json", "--await-keys")
		o.does("akash %s --passphrase-file ./pass --json", line)
	}
}
