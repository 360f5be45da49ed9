package cli

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// TestEveryRemedyHasAWayOnAkash holds the table in docs/akash.md against what health and the runbooks advise.
func TestEveryRemedyHasAWayOnAkash(t *testing.T) {
	t.Parallel()

	k, err := newParser(&cli{})
	must(t, err)

	texts := advisingTexts(t)
	_, section, _ := strings.Cut(texts[filepath.FromSlash("../docs/akash.md")], "## Operating the node")
	section, _, _ = strings.Cut(section, "\n## ")
	ways := map[string]string{}

	for _, row := range regexp.MustCompile(`(?m)^\| (.*?) \| (.*) \|$`).FindAllStringSubmatch(section, -1) {
		for _, name := range regexp.MustCompile("`(.*?)`").FindAllStringSubmatch(row[1], -1) {
			ways[name[1]] = row[2]
		}
	}

	advises := regexp.MustCompile(`/(runbooks|health|doctor)/`)
	advised := map[string]bool{}

	for path, text := range texts {
		for _, line := range adviceIn(text) {
			command := advisedCommand(k.Model.Node, line)
			if !command.Leaf() || !advises.MatchString(filepath.ToSlash(path)) {
				continue
			}

			advised[command.Path()] = true
			way := ways[command.Path()]

			if _, want := command.Target.Interface().(deployable); strings.Contains(way, "in the container") != want ||
				(way == "" && !strings.HasPrefix(line, "akash ")) {
				t.Errorf("%s: paradox %s: got the way %q in docs/akash.md, want one; in the container: %t", path, line, way, want)
			}
		}
	}

	if len(advised) < 12 {
		t.Errorf("got the advised commands %v, want 12 or more", advised)
	}
}

func TestAMemberOnAkashIsOperatedFromItsHome(t *testing.T) {
	t.Parallel()

	o := newOperators(t, 1)
	site := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(o.home, "net"))))
	t.Cleanup(site.Close)

	const laptop = "--home ./net/nodes/member1"

	o.gets(exitOK, "to move that one to Akash, pass --await-keys", "akash sdl "+laptop)
	o.saves("pass", "some words\n")
	o.saves("backup", o.does("keys backup --seal ./pass "+laptop))
	o.deploys(site.URL+"/network.json", "--await-keys")

	restore := paradox(t, o.words("akash restore ./backup --passphrase-file ./pass --home ./cloud")...)
	restore.Env = append(restore.Env, o.env...)
	restoring := begin(t, restore) // It waits until the node is healthy, which takes a resume.

	o.awaits("member1, silent", "akash status --home ./cloud")

	_, status, _ := o.run(o.words("akash status --home ./cloud")...)
	api := valueAfter("api", status)
	shop := o.newWallet("./shop.json")
	o.newWallet("./anna.json")

	o.env = append(o.env, "PARADOX_HOME="+filepath.Join(o.home, "cloud"))
	o.gets(exitUsage, "two batches could be certified", "resume")
	o.gets(exitOK, `"accepted":false`, "resume --dry-run --yes --json")
	o.gets(exitOK, "it runs", "resume --yes")
	o.does("pay 1 TUSD %s --key ./anna.json --home ./net/you --node %s --wait settled --yes", shop, api)

	// A node reuses its health report for a second, so the one from its silence can outlast the payment.
	o.awaits(`"name":"voting","status":"healthy"`, "health --json")
	restoring.awaitEnd()

	o.does("keys new --home ./vera")
	o.saves("request", o.does("network join --name vera --home ./vera --network ./net/network.json"))
	o.networkFile()

	for _, c := range []struct {
		code       int
		says, line string
	}{
		{exitOK, "role        member1, voting\nversion     " + testVersion, "akash status"},
		{exitOK, "member1, voting", "status"},
		{exitOK, `"checks"`, "health --json"},
		{exitOK, "0 connected", "peers"},
		{exitOK, "database", "doctor"},
		{exitOK, o.does("keys show " + laptop), "keys show"},
		{exitOK, "state.snap: ", "snapshot export ./state.snap"},
		{exitOK, "1 member", "network members"},
		{exitOK, `"name":"cloud"`, "network join --name cloud --network ./net/network.json"},
		{exitUsage, "on Akash: hash", "network join --name cloud --network ./net.json"},
		{exitOK, "cli-test succeeds", "network successor ./net.json --url https://example.org/next.json"},
		{exitUsage, `"message":"deployment 1001 on Akash: `, "network remove --json -- --nobody"},
		{exitOK, "max_items from 1024 to 2000", "network amend --max-items 2000 --without member1 --dry-run"},
		{exitUnhealthy, "not of a token program", "network amend --mint EUR:" + shop + ":6"},
		{exitOK, "vera (weight 3)", "network admit ./request --weight 3 --for 1h"},
	} {
		o.gets(c.code, c.says, "%s", c.line)
	}

	// An operator without a Console account types these in the provider's own shell.
	for _, c := range []struct{ says, input, line string }{
		{"vera (weight 2)", "request", "network admit - --weight 2"},
		{"vera (weight 4)", "request", "network admit /dev/stdin --weight 4"},
		{"cli-test succeeds", "net.json", "network successor - --url https://example.org/other.json"},
	} {
		input, err := os.ReadFile(filepath.Join(o.home, c.input))
		must(t, err)

		// A member's statements must be a second apart, as the error says.
		out, err := o.inProvidersShell(filepath.Join(o.home, "cloud"), input, c.line)
		for tries := 0; tries < 1000 && err != nil && strings.Contains(err.Error(), "again in a second"); tries++ {
			out, err = o.inProvidersShell(filepath.Join(o.home, "cloud"), input, c.line)
		}

		if !strings.Contains(out, c.says) {
			t.Errorf("paradox %s: got %q, %v, want %q", c.line, out, err, c.says)
		}
	}

	keys := o.does("keys show")
	o.env[len(o.env)-1] = "PARADOX_HOME=" + filepath.Join(o.home, "laptop")
	o.gets(exitOK, "has taken up", "akash deploy ./node.yaml --dseq 1001 --yes")
	o.gets(exitOK, keys, "keys show")
}

// inProvidersShell runs a command line as it is in the container that a home has deployed. Its input never ends.
func (s *shell) inProvidersShell(home string, input []byte, line string) (string, error) {
	value := func(entry string) string { return entry[strings.Index(entry, "=")+1:] }

	console, err := akash.NewConsole(akash.ConsoleConfig{API: value(s.env[0]), Key: value(s.env[1]), Pause: s.akashPause})
	must(s.t, err)

	defer console.Close()

	node, err := (&akash.Deployer{Console: console, Home: home}).Container()
	if err != nil {
		return "", err
	}

	ctx, cancel := context.WithTimeout(s.t.Context(), patience)
	defer cancel()

	var out strings.Builder

	err = node.Run(ctx, akash.Command{
		Words: strings.Fields(line), In: bytes.NewReader(input), Out: &out, Notes: io.Discard, MaxOut: maxRemoteAnswer,
	})

	return out.String(), err
}

func TestAHomesOwnNodeComesBeforeTheOneOnAkash(t *testing.T) {
	t.Parallel()

	s, server := tenant(t)
	s.env = append(s.env, "PARADOX_HOME="+s.home, "PARADOX_NETWORK="+s.networkFile(), "PARADOX_API_LISTEN="+freeAddress(t))
	s.expect(exitOK, "runs", deployArgs("--yes")...)

	server.Provider.Config.Handler = http.NotFoundHandler()

	reaches := func(want bool, lines ...string) {
		t.Helper()

		for _, line := range lines {
			if _, _, said := s.run(s.words("%s", line)...); strings.Contains(said, "shell failed") != want {
				t.Errorf("paradox %s: got %q, want it to ask the provider: %t", line, said, want)
			}
		}
	}

	own := []string{"health", "keys show", "network join --name a", "resume -y"}
	reaches(true, own...)
	reaches(false, "health --node "+freeAddress(t), "doctor --akash --api-rate 5", "network admit ./net.json")

	s.expect(exitOK, "", "keys", "new")
	reaches(false, own...)
	reaches(true, "health --akash", "network remove a")

	store, err := storage.Open(filepath.Join(s.home, "data"), storage.Options{})
	must(t, err)

	file, err := readNetwork(filepath.Join(s.home, "net.json"))
	must(t, err)
	must(t, records.BindNetwork(store, file.Hash())) // The home's own node has run.
	must(t, store.Close())
	reaches(false, "network remove a")

	must(t, records.Retire(filepath.Join(s.home, "data")))
	reaches(true, "resume -y", "network remove a --undo")
}

func TestAResumeLapsesIfTheHaltChangesMeanwhile(t *testing.T) {
	t.Parallel()

	s := newShell(t)
	s.expect(exitOK, "", "keys", "new", "--home", s.home)

	if _, err := resumeFrom(filepath.Join(s.home, "data"), "another halt"); err == nil {
		t.Error("got no error, want a refusal to end what the operator has not seen")
	}

	must(t, records.Retire(filepath.Join(s.home, "data")))
	s.expect(exitFailed, "has changed to", "resume", "--seen-halt=", "--yes", "--home", s.home)
}
