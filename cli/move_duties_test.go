package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
)

const someWebhookSecret = "PARADOX_WEBHOOK_SECRET=whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

func TestMoveOutStopsWhileTheOldNodeCanGoOn(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.env = []string{"PARADOX_NETWORK=" + s.networkFile()}
	must(t, os.WriteFile(filepath.Join(s.home, "pass"), []byte("some words\n"), 0o600))
	must(t, os.Mkdir(filepath.Join(s.home, "new"), 0o700))
	s.expect(exitOK, "", s.words("keys new --home ./old")...)
	s.expect(exitOK, "", s.words("config set history.archive true --home ./old")...)

	const out = "move out ./node.move --home ./old --seal ./pass --yes %s"

	s.expect(exitOK, "do not move: history.archive.", s.words(out, "--dry-run")...)
	s.expect(exitUsage, "history.archive; nothing has changed", s.words(out, "--to ./new")...)

	if halt, _, err := records.Silence(filepath.Join(s.home, "old", "data")); halt.Moved || err != nil {
		t.Errorf("got %+v, %v, want a node that votes", halt, err)
	}

	s.expect(exitOK, "", s.words("config set history.archive true --home ./new")...)
	s.expect(exitOK, "can hold a wallet's only key", s.words(out, "--to ./new")...)

	const in = "move in ./node.move --passphrase-file ./pass --home %s"

	s.expect(exitOK, "The keys of", s.words(in, "./new")...)
	s.expect(exitUsage, "history.archive; no keys are stored", s.words(in, "./other")...)
	s.expect(exitOK, "The keys of", s.words(in, "./other --without-duties")...)
}

func TestTheFileOfAWaitingNodeHasTheSettingsOfTheDeployment(t *testing.T) {
	s, _ := quickTenant(t)
	usual := s.env

	s.env = append(slices.Clone(usual), someWebhookSecret)
	file := s.writeSDL("--no-ip", "--secrets", "--history-archive", "--api-rate=50",
		"--webhook-url=https://shop.example", "--webhook-wallets=11111111111111111111111111111112",
		"--p2p-announce=/ip4/192.0.2.1/tcp/1")
	s.expect(exitOK, "runs", "akash", "deploy", file, "--window=1ns", "--wait=1ns", "--yes")

	s.env = usual
	s.expect(exitUsage, "webhook.secret may carry a secret", "akash", "sdl", "--await-keys")

	text := s.expect(exitOK, "", "akash", "sdl", "--await-keys", "--secrets", "--api-rate=70")

	for part, want := range map[string]bool{
		"WEBHOOK_URL=https://shop.example": true, "WEBHOOK_SECRET=ac-secret://PARADOX_WEBHOOK_SECRET": true,
		"HISTORY_ARCHIVE=true": true, "API_RATE=70": true, "192.0.2.1": false, "PROXY_TRUSTED": false,
	} {
		if strings.Contains(text, part) != want {
			t.Errorf("got\n%s\nwant %q in it: %t", text, part, want)
		}
	}
}

func TestADeployedNodeKeepsItsWebhookOrDoesNotMove(t *testing.T) {
	t.Parallel()

	const founder = "--home ./net/nodes/member1"

	o := newOperators(t, 1)
	o.starts("run " + founder)
	o.awaits("member1, voting", "status "+founder)

	source := valueAfter("status page", o.does("status "+founder))
	shop := o.newWallet("./shop.json")
	o.newWallet("./anna.json")
	o.saves("pass", "some words\n")

	service, heard := settledAtWebhook(t)
	isTold := func(order string) {
		var paid struct{ ID string }

		must(t, json.Unmarshal([]byte(o.does("pay 1 TUSD %s --reference %s --memo %[2]s --key ./anna.json "+
			"--home ./net/you --wait settled --yes --json", shop, order)), &paid))
		o.awaitCalls(heard, []string{paid.ID})
	}
	deploysNew := func(flags string) {
		o.saves("new.yaml", o.does("akash sdl --no-ip --image registry.example.com/paradox:1 --await-keys "+
			"--network %s --hash %s %s", source, o.hash, flags))
		o.does("akash deploy ./new.yaml --home ./new --window 1ns --yes")
	}

	const local = " --clock-ntp= --no-p2p-public"

	o.env = append(o.env, someWebhookSecret)
	o.deploys(source, "--secrets --webhook-url "+service+" --webhook-wallets "+shop+local)
	o.awaits("its calls began at height", "health --home ./cloud")
	isTold("order-1")

	const out = "akash move out ./node.move --home ./cloud --seal ./pass --yes"

	deploysNew("--secrets --home ./elsewhere" + local)
	o.gets(exitUsage, "webhook.url; nothing has changed", out)
	o.gets(exitUsage, "webhook.url; nothing has changed", out+" --to ./new")
	isTold("order-2")

	deploysNew("--secrets --home ./cloud")
	o.gets(exitOK, "until the new node serves the history", out)
	o.gets(exitInUse, "not from this file", "akash move in ./node.move --home ./cloud --passphrase-file ./pass")
	o.does("akash move in ./node.move --home ./new --passphrase-file ./pass")
	o.does("akash close --home ./cloud --yes")
	isTold("order-3")
}
