package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestACancelThatComesTooLateDoesNotDenyThePayment(t *testing.T) {
	d := newScriptedNode(t)
	must(t, os.Remove(filepath.Join(d.home, "net.json")))
	d.founder = newFounder(t, d.shell, "--window=30s")
	d.net = d.founder.file.Intents()
	offline := func(args ...string) string {
		return strings.TrimSpace(d.says(0, "", append(args, "--nonce", "3", "--offline", "-y")...))
	}
	pay, cancel := offline("intent", "pay", "1", "USD", intent.Key{8}.String()), offline("intent", "cancel")
	signed, err := intent.ParseJSON([]byte(pay), d.net)
	must(t, err)
	id, err := signed.ID(d.net)
	must(t, err)

	d.status = fmt.Sprintf(`{"id":%q,"intent":%s,%s}`, id, pay, d.founder.confirms(id, d.clock()))
	d.says(0, "is confirmed and will settle", "intent", "cancel", id.String(), "-y")

	d.status = fmt.Sprintf(`{"id":"ID","state":"dropped","dropped":{"code":"nonce_used"},"intent":%s}`, cancel)
	d.says(4, "withdrew nothing", "intent", "cancel", "--nonce", "3", "-y", "--wait", "settled")
}
