package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
)

// A leasedNode is an invented node of the practice server whose shell runs real commands on a home with keys.
type leasedNode struct {
	*shell

	server    *akashtest.Console
	container *shell

	mu       sync.Mutex
	voting   string // voting is the node's role; "" if it does not answer.
	peer     string
	oldImage bool // oldImage is set if the container lacks --random-seal, and the flags of a move.
	noShell  bool
	noMove   bool     // noMove is set if the shell fails for a move, but not for its dry run.
	backups  []string // backups has the command lines that have sealed the keys.
}

// newLeasedNode deploys an observer from the file of akash sdl with some flags.
func newLeasedNode(t *testing.T, flags ...string) *leasedNode {
	t.Helper()

	s, server := quickTenant(t)
	n := &leasedNode{shell: s, server: server, voting: "observer"}
	n.newKeys()

	provider := server.Provider.Config.Handler
	server.Provider.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/shell") {
			provider.ServeHTTP(w, r)
			return
		}

		n.serveShell(w, r)
	})

	for _, path := range []string{"/health", "/api/status", "/api/peers"} {
		server.On(http.MethodGet, path, slices.Repeat([]akashtest.Fault{n.serveAPI}, 200)...)
	}

	s.expect(exitOK, "runs", "akash", "deploy", s.writeSDL(flags...), "--window=1ns", "--wait=1ns", "--yes")

	return n
}

// newKeys gives the container a new volume.
func (n *leasedNode) newKeys() {
	var public keys.Public

	container := newShell(n.t)
	container.env = []string{"PARADOX_NETWORK=" + container.networkFile()}
	must(n.t, json.Unmarshal([]byte(container.expect(exitOK, "", "keys", "new", "--json")), &public))

	n.set(func() {
		n.container = container
		n.peer = public.Peer
	})
}

func (n *leasedNode) set(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()

	change()
}

func (n *leasedNode) serveAPI(w http.ResponseWriter, _ *http.Request) bool {
	n.set(func() {
		if n.voting != "" {
			fmt.Fprintf(w, `{"status":"healthy","voting":%q,"id":%q}`, n.voting, n.peer)
		}
	})

	return true
}

func (n *leasedNode) serveShell(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.noShell || (n.noMove && strings.Contains(r.URL.RawQuery, "--yes")) {
		http.NotFound(w, r)
		return
	}

	conn, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		n.t.Error(err)
		return
	}
	defer conn.Close()

	var words []string
	for i := 1; r.URL.Query().Has(fmt.Sprint("cmd", i)); i++ {
		words = append(words, r.URL.Query().Get(fmt.Sprint("cmd", i)))
	}

	if at := slices.Index(words, "/dev/stdin"); at >= 0 {
		_, frame, _ := conn.ReadMessage() // Without a passphrase, the command fails.
		words[at] = filepath.Join(n.container.home, "pass")
		_ = os.WriteFile(words[at], frame[min(1, len(frame)):], 0o600)
	}

	if n.oldImage && (slices.Contains(words, "--random-seal") || words[0] == "move") {
		words = append(words, "--unknown")
	}

	code, out, said := n.container.run(words...)
	if code == exitOK && words[1] == "backup" {
		n.backups = append(n.backups, strings.Join(words, " "))
	}

	for _, frame := range []string{"d" + out, "e" + said, fmt.Sprintf(`f{"exit_code":%d}`, code)} {
		_ = conn.WriteMessage(websocket.BinaryMessage, []byte(frame)) // A failure fails the client.
	}
}

// update returns the command line that deploys another image.
func (n *leasedNode) update(more ...string) []string {
	path := filepath.Join(n.home, "node.yaml")
	text, err := os.ReadFile(path)
	must(n.t, err)
	must(n.t, os.WriteFile(path, []byte(strings.Replace(string(text), "/paradox:", "/paradox:1", 1)), 0o600))

	return append([]string{"akash", "deploy", path, "--window=1ns", "--wait=1ns", "--yes"}, more...)
}

func (n *leasedNode) file(suffix string) string {
	return filepath.Join(n.home, ".paradox", "backup-1001"+suffix)
}

// restores restores a copy into a new home, and returns the command's output.
func (n *leasedNode) restores(code int, says, file string) string {
	n.t.Helper()

	return n.expect(code, says, "keys", "restore", file, "--passphrase-file", n.file(".pass"), "--home", n.t.TempDir())
}

// wantCopy checks that the home has a private copy of the container's keys.
func (n *leasedNode) wantCopy() {
	n.t.Helper()
	n.restores(exitOK, valueAfter("member key", "\n"+n.container.expect(exitOK, "", "keys", "show")), n.file(".txt"))

	for _, path := range []string{n.file(".txt"), n.file(".pass")} {
		if info, err := os.Stat(path); err != nil || (info.Mode().Perm() != 0o600 && runtime.GOOS != "windows") {
			n.t.Errorf("%s: got %v, %v, want mode 600", path, info, err)
		}
	}
}

func (n *leasedNode) wantBackups(want int) {
	n.t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()

	if len(n.backups) != want {
		n.t.Errorf("got the backups %q, want %d", n.backups, want)
	}
}

func TestAMembersKeysAreCopiedOnceAndNeverShown(t *testing.T) {
	for _, line := range []string{"akash status", "akash close --yes", "update"} {
		t.Run(line, func(t *testing.T) {
			n := newLeasedNode(t, "--memory=512Mi")
			n.expect(exitOK, "", "akash", "status")
			n.expect(exitOK, "", n.update()...)
			n.wantBackups(0)

			n.set(func() { n.voting = "voting" })

			args := strings.Fields(line)
			if line == "update" {
				args = n.update()
			}

			code, out, said := n.run(append(args, "--json")...)
			n.wantCopy()

			pass, err := keys.PassphraseFile(n.file(".pass"))
			must(t, err)

			shown := out + said + n.server.Deployments()[0].SDL
			if code != exitOK || !strings.Contains(out, "backup-1001.txt") ||
				strings.Contains(shown, pass) || strings.Contains(shown, "AGE ENCRYPTED") {
				t.Errorf("got exit %d and\n%s\nwant 0 and the copy's name alone", code, shown)
			}

			n.run("akash", "status")
			n.wantBackups(1)
		})
	}
}

func TestANodeAsksForASeatOnlyWithACopy(t *testing.T) {
	for _, line := range []string{"network join --name vera", "testnet ask vera", "akash ask vera"} {
		n := newLeasedNode(t, "--memory=512Mi")
		n.set(func() { n.oldImage = true })
		n.expect(exitFailed, "has not asked for a seat", strings.Fields(line)...)
		n.wantBackups(0)

		n.set(func() { n.oldImage = false })

		if _, _, said := n.run(strings.Fields(line)...); !strings.Contains(said, n.file(".txt")) {
			t.Errorf("paradox %s: got %q, want the name of the copy", line, said)
		}

		n.wantCopy()
	}
}

func TestANodeWithAnOldImageIsNotUpdatedWithoutItsKeys(t *testing.T) {
	n := newLeasedNode(t)
	must(t, os.WriteFile(filepath.Join(n.home, "pass"), []byte("some words\n"), 0o600))

	for _, role := range []string{"", "voting"} { // A node that does not answer may be a member too.
		n.set(func() {
			n.voting = role
			n.oldImage = true
		})
		n.expect(exitUnhealthy, "image is too old", n.update()...)
		n.expect(exitUnhealthy, "image is too old", "akash", "close", "--yes")
	}

	n.expect(exitFailed, "upgrade it first", n.words("akash move out ./node.move --seal ./pass --yes")...)

	if got := n.server.Deployments()[0]; got.Updates != 1 || got.State != "active" {
		t.Errorf("got %+v, want an active deployment with only its first update", got)
	}

	n.expect(exitOK, "has the keys", n.words("akash backup ./backup.txt --seal ./pass")...)
	n.expect(exitOK, "runs", n.update("--without-copy")...)
}

func TestWithoutACopyOnlyABrokenNodeIsUpdatedOrClosedUnasked(t *testing.T) {
	n := newLeasedNode(t)
	n.set(func() {
		n.voting = "voting"
		n.noShell = true
	})

	n.expect(exitUnhealthy, "keys are lost if the lease ends", "akash", "status")
	n.expect(exitFailed, "--without-copy", n.update()...)
	n.expect(exitFailed, "--without-copy", "akash", "close", "--yes")

	n.server.On(http.MethodGet, "/v1/deployments/", outage()...)
	n.expect(exitFailed, "--without-copy", "akash", "close", "--yes")

	if got := n.server.Deployments()[0]; got.Updates != 1 || got.State != "active" {
		t.Errorf("got %+v, want an active deployment with only its first update", got)
	}

	n.expect(exitOK, "keys are lost with the volume", n.update("--without-copy", "--json")...)

	n.set(func() { n.voting = "" })
	n.expect(exitUnhealthy, "does not answer", n.update()...)
	n.expect(exitOK, "is closed", "akash", "close", "--yes")

	if got := n.server.Deployments()[0].Updates; got != 3 {
		t.Errorf("got %d updates, want 3", got)
	}
}

func TestACopyOfOtherKeysIsKeptAndDoesNotCount(t *testing.T) {
	n := newLeasedNode(t)
	n.set(func() { n.voting = "voting" })
	n.expect(exitOK, n.file(".txt"), "akash", "status")

	first := n.restores(exitOK, "", n.file(".txt"))

	n.newKeys()
	n.expect(exitOK, "is closed", "akash", "close", "--yes")
	n.wantCopy()

	aside, err := filepath.Glob(n.file("-*.txt"))
	if err != nil || len(aside) != 1 {
		t.Fatalf("got the earlier copies %q, %v, want one", aside, err)
	}

	n.restores(exitOK, strings.Fields(first)[3], aside[0])
}

func TestTheCopyOfANodeThatRunsOrHasMovedIsNotRestored(t *testing.T) {
	n := newLeasedNode(t)
	n.set(func() { n.voting = "voting" })
	n.expect(exitOK, n.file(".txt"), "akash", "status")

	restore := n.words("akash restore %s --passphrase-file %s --home ./new", n.file(".txt"), n.file(".pass"))
	n.expect(exitOK, "", n.words("akash deploy ./node.yaml --home ./new --window=1ns --wait=1ns --yes")...)
	n.expect(exitInUse, "still runs with these keys", restore...)

	move := n.words("akash move out ./node.move --seal %s --yes", n.file(".pass"))

	n.set(func() { n.noShell = true })
	n.expect(exitFailed, "shell failed", move...)
	n.wantCopy() // The move has failed before it could retire the node.

	n.set(func() {
		n.noShell = false
		n.noMove = true
	})
	n.expect(exitFailed, "shell failed", move...)
	n.restores(exitUsage, "second voter", n.file(".txt")) // The node may be retired.
	n.expect(exitOK, "with the passphrase in", "akash", "status")

	n.set(func() {
		n.voting = "silent"
		n.noMove = false
	})
	n.expect(exitOK, "", move...)
	n.expect(exitOK, `"moved":true`, "akash", "close", "--yes", "--json")
	n.expect(exitUsage, "second voter", restore...)
	n.restores(exitUsage, "delete the file's first line", n.file(".txt"))
	n.expect(exitUsage, "would rent another lease", n.update()...)

	text, err := os.ReadFile(n.file(".txt"))
	must(t, err)

	_, unmarked, _ := strings.Cut(string(text), "\n")
	must(t, os.WriteFile(n.file(".txt"), []byte(unmarked), 0o600))
	n.wantCopy()
}

func TestAMarkedCopyIsRefusedFromAPipeAndInUTF16(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a pipe has no path")
	}

	n := newLeasedNode(t)
	n.set(func() { n.voting = "voting" })
	n.expect(exitOK, n.file(".txt"), "akash", "status")
	n.set(func() { n.noShell = true })

	sealed, err := os.ReadFile(n.file(".txt"))
	must(t, err)

	marked := keys.MovedMark + "\n" + string(sealed)
	wide := "\xff\xfe" + strings.Join(strings.Split(marked, ""), "\x00") + "\x00"

	for _, text := range []string{marked, wide} {
		pipe, w, err := os.Pipe()
		must(t, err)

		_, err = w.WriteString(text)
		must(t, errors.Join(err, w.Close()))

		path := fmt.Sprint("/dev/fd/", pipe.Fd())
		n.expect(exitUsage, "second voter", "akash", "restore", path, "--passphrase-file", n.file(".pass"))
		must(t, pipe.Close())
	}

	must(t, os.WriteFile(n.file(".txt"), []byte(wide), 0o600))
	n.restores(exitUsage, "second voter", n.file(".txt"))
}

func TestARetiredNodesKeysAreNotCopied(t *testing.T) {
	n := newLeasedNode(t)
	must(t, records.Retire(filepath.Join(n.container.home, ".paradox", "data")))
	n.set(func() { n.voting = "silent" })

	n.expect(exitOK, "", "akash", "status")
	n.expect(exitOK, "", n.update()...)
	n.expect(exitOK, "is closed", "akash", "close", "--yes")
	n.wantBackups(0)
	n.expect(exitUsage, "would rent another lease", n.update()...)
}

func TestAHomeWhoseNodeHasMovedRentsNoSecondLease(t *testing.T) {
	s, server := quickTenant(t)
	s.writeSDL("--await-keys")
	s.expect(exitOK, "", "keys", "new")
	must(t, records.Retire(filepath.Join(s.home, ".paradox", "data")))

	deploy := s.words("akash deploy ./node.yaml --window=1ns --wait=1ns --yes")
	s.expect(exitOK, "credits pay", append(deploy, "--dry-run")...) // The move may not have its lease yet.
	s.expect(exitOK, "", append(deploy, "--home", filepath.Join(s.home, "cloud"))...)
	s.expect(exitUsage, "already pays for deployment 1001", deploy...)

	if got := server.Deployments(); len(got) != 1 {
		t.Errorf("got the deployments %+v, want one", got)
	}
}

func TestAMemberOutlivesTheCloseOfItsLease(t *testing.T) {
	t.Parallel()

	const founder = "--home ./net/nodes/member1"

	o := newOperators(t, 1)
	o.starts("run " + founder)
	o.awaits("member1, voting", "status "+founder)

	_, status, _ := o.run(o.words("status " + founder)...)
	source := valueAfter("status page", status)
	shop := o.newWallet("./shop.json")
	o.newWallet("./anna.json")

	o.deploys(source, "")
	o.does("testnet fund %s --home ./net", valueAfter("fee payer", o.does("keys show --home ./cloud")))
	o.saves("request", o.does("network join --name vera --home ./cloud"))
	o.does("network admit ./request " + founder)
	o.awaits("role        vera", "akash status --home ./cloud")
	o.does("akash close --yes --home ./cloud")

	o.deploys(source, "--await-keys")
	o.does("akash restore ./cloud/backup-1001.txt --passphrase-file ./cloud/backup-1001.pass --home ./cloud")
	o.does("pay 1 TUSD %s --key ./anna.json --home ./net/you --wait settled --yes", shop)
	o.gets(exitOK, "backup-1002.txt", "akash status --home ./cloud")
	o.gets(exitUsage, "second voter",
		"keys restore ./cloud/backup-1001.txt --passphrase-file ./cloud/backup-1001.pass --home ./second")
}
