package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/practice"
)

// What the test types besides the page's own commands: a payment through the deployed node, an upgrade
// to a file with which the node cannot start and its repair,
// and a restore, first with a wrong passphrase.
const (
	akashPayment = `api=$(paradox akash status | sed -n 's/^api  *//p')
for key in anna ben; do
	paradox wallet new --key $key.json
	paradox testnet fund $(paradox wallet address --key $key.json) --home "$NET"
	paradox wallet deposit 5 TUSD --key $key.json --home "$NET/you" --yes
done
paradox intent pay 1.5 TUSD $(paradox wallet address --key ben.json) --key anna.json \
	--home "$NET/you" --node "$api" --wait settled --yes
`
	akashBrokenUpgrade = `set -- --p2p-tls-cert=/no/cert --p2p-tls-key=/no/key
sed "s,^\( *- \)--init,&\n\1$1\n\1$2," node.yaml > broken.yaml
paradox akash deploy broken.yaml --wait 1m --yes || echo "deploy exits with $?"
paradox akash status || echo "status exits with $?"
paradox akash backup rescued.txt --seal backup.pass
paradox akash deploy node.yaml --yes
`
	akashRestore = `paradox akash deploy new.yaml --home third --window 1ns --yes
paradox akash restore backup.txt --home third --passphrase-file akash.key || true
paradox akash restore backup.txt --home third --passphrase-file backup.pass > restored
grep -q "/p2p/$(cat peer)" restored && echo the backup runs
paradox keys new --home strange && paradox keys backup --home strange --seal backup.pass > strange.txt
paradox akash restore strange.txt --home third --passphrase-file backup.pass || echo other keys are refused
paradox akash close --home third --yes
`
)

// TestTheAkashPage runs docs/akash.md from its first line to its last, as its reader would who has no
// account: against a test network and the server for practice, whose nodes are real processes.
func TestTheAkashPage(t *testing.T) {
	t.Parallel()

	home := filepath.Join(t.TempDir(), "demo")
	cmd := exec.Command(self(t), "testnet", "up", "--home", home, "--intents", "0")
	cmd.Env = append(os.Environ(), asParadox+"=1")
	joining := regexp.MustCompile(`--network (\S+) --hash (\S+)`).FindStringSubmatch(begin(t, cmd).until(" --hash "))
	if joining == nil {
		t.Fatal("the test network names no address and hash")
	}

	addr := freeAddress(t)
	const logs, end = "paradox akash logs --tail 20\n", "paradox akash close --home new --yes\n"
	const upgrade = "paradox akash deploy node.yaml --yes\n"
	differ := strings.NewReplacer(
		"akash practice\n", "akash practice --listen "+addr+"\n", "127.0.0.1:8098", addr, "--window 30s", "--window 1ns",
		logs, logs+akashPayment, upgrade, upgrade+akashBrokenUpgrade, end, end+akashRestore,
		"rm -r check\n", "paradox akash status | sed -n 's,^bootstrap.*/p2p/,,p' | head -1 > peer\n",
		"rm node.move\n", "paradox akash move in node.move --home new --passphrase-file backup.pass\n"+
			"paradox akash status --home new | grep -q \"/p2p/$(cat peer)\" && echo the same key runs\n",
	)

	env := []string{"NET=" + home, "NODE=" + joining[1], "HASH=" + joining[2]}
	api := page{"akash.md", "practice", env, 11, []string{
		"holds what a node needs", "$2.96 a month", "nothing has changed", "Leased from " + practice.Cheap,
		"Deployment 1001 runs.", "healthy, height", `"level":"INFO"`, "is settled",
		"backup.txt has the keys of deployment 1001", "The keys of", "Gives deployment 1001 the file as it is now",
		"Deployment 1002 waits for keys.", "Deployment 1001 is closed", "Deployment 1002 runs.", "the same key runs",
		"Its last log lines:", "still costs money", "deploy exits with 4", "status exits with 4",
		"start: ", "/no/cert", "rescued.txt has the keys",
		"Deployment 1002 is closed", "does not open it", "the backup runs", "other keys are refused",
		"Leased from " + practice.Dear, "knows 2 providers", "/ws: the node answers", "can connect through",
	}, differ}.run(t)

	api.stop()
	said := api.said.String()
	for _, want := range []string{
		"Nothing is rented", "PARADOX_AKASH_API=http://" + addr, "echo " + practice.Key,
		`runs ["/paradox" "run" "--await-keys"]`, "would start registry.example.com/you/paradox:0.13.1 anew",
	} {
		if !strings.Contains(said, want) {
			t.Errorf("the API for practice did not say %q:\n%s", want, said)
		}
	}
}
