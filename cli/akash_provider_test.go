package cli

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestNoCommandSucceedsInAShellThatRunsNothing(t *testing.T) {
	for name, change := range map[string]func(*akashtest.Deployment){
		"the lease has ended": func(d *akashtest.Deployment) { d.LeaseState = "closed" },
		"the cluster is down": func(d *akashtest.Deployment) { d.ClusterDown = true },
	} {
		t.Run(name, func(t *testing.T) {
			s, server := quickTenant(t)
			s.expect(exitOK, "runs", deployArgs("--yes")...)
			server.Change(func(all []*akashtest.Deployment) { change(all[0]) })
			must(t, os.WriteFile(filepath.Join(s.home, "pass"), []byte("some words\n"), 0o600))
			s.networkFile()

			for _, line := range []string{
				"health --akash", "health --akash --json", "status --akash", "peers --akash", "doctor", "keys show",
				"network members --akash", "network join --name a", "network remove a", "resume --yes",
				"network successor ./net.json --url https://example.org", "snapshot export ./state", "testnet ask a",
				"akash ask a", "akash backup ./keys --seal ./pass", "akash move out ./keys --seal ./pass --yes",
			} {
				s.expect(exitUnreachable, "paradox akash status", s.words("%s", line)...)
			}
		})
	}
}

func TestTheKeyOfAProjectReadsLogs(t *testing.T) {
	s, server := quickTenant(t)
	server.LimitKey(true)
	s.expect(exitOK, "runs", deployArgs("--yes")...)
	s.expect(exitOK, "msg=ready", "akash", "logs")
}

func TestAkashStatusFailsWhileAProviderStaysOffline(t *testing.T) {
	s, server := quickTenant(t)
	s.now = time.Now().Unix() // The server closes by this clock.
	s.expect(exitOK, "runs", deployArgs("--yes")...)

	for _, c := range []struct {
		hours, code int
		says        string
	}{
		{47, exitOK, "the provider is silent"},
		{48, exitUnhealthy, "admit another member"},
		{324, exitUnhealthy, s.clock().Add(12 * time.Hour).UTC().Format("around " + time.DateOnly)},
		{337, exitUnhealthy, "may not know of the end"},
	} {
		server.Change(func(all []*akashtest.Deployment) {
			all[0].OfflineSince = s.clock().Add(-time.Duration(c.hours) * time.Hour)
		})

		code, out, notes := s.run("akash", "status")
		if said := out + notes; code != c.code || !strings.Contains(said, c.says) || strings.Contains(said, "restore") {
			t.Errorf("after %d hours: got exit %d and\n%s\nwant %d, %q and no restore", c.hours, code, said, c.code, c.says)
		}
	}
}

func TestEveryCommandThatReportsAnEndWarnsOfAnOfflineProvider(t *testing.T) {
	const warning = "give its keys to no other node"

	s, server := quickTenant(t)
	s.expect(exitOK, "runs", deployArgs("--yes")...)
	server.Change(func(all []*akashtest.Deployment) { all[0].OfflineSince = time.Now().AddDate(0, 0, -15) })

	s.expect(exitUnhealthy, warning, deployArgs("--yes")...)
	s.expect(exitUnhealthy, warning, deployArgs("--dry-run")...)
	s.expect(exitOK, warning, "akash", "close", "--yes")
	s.expect(exitUnhealthy, warning, deployArgs("--dseq=1001", "--yes")...)

	s.expect(exitOK, "runs", deployArgs("--yes")...)
	server.Change(func(all []*akashtest.Deployment) { all[1].OfflineSince = time.Now() })
	s.expect(exitOK, warning, "akash", "close", "--yes", "--json")
}

func TestANewHomeTakesUpALease(t *testing.T) {
	for _, flag := range []string{"--ip", "--no-ip", "--testnet"} {
		s, server := quickTenant(t)
		s.writeSDL(flag)

		deploy := func(more string) []string {
			return s.words("akash deploy ./node.yaml --window 1ns --wait 1ns %s", more)
		}

		s.expect(exitOK, "runs", deploy("--yes")...)

		want := s.expect(exitOK, "", "akash", "status")

		s.env = append(s.env, "PARADOX_HOME="+filepath.Join(s.home, "new"))
		s.expect(exitOK, "dry run", deploy("--dseq 1001 --dry-run")...)
		s.expect(exitUsage, "pass --yes", deploy("--dseq 1001")...)
		s.expect(exitUsage, "is leased from", deploy("--dseq 1001 --yes --provider "+akashtest.Dear)...)
		s.expect(exitUsage, "has no deployment", "akash", "status")

		for range 2 {
			s.expect(exitOK, "nothing has changed at the provider", deploy("--dseq 1001 --yes")...)
		}

		s.expect(exitOK, want, "akash", "status")

		if all := server.Deployments(); len(all) != 1 || all[0].Updates != 1 {
			t.Errorf("%s: got %+v, want one deployment with the first home's update", flag, all)
		}

		s.writeSDL(flag, "--image=example.com/paradox:2")
		s.expect(exitOK, "runs", deploy("--yes")...)
		s.expect(exitOK, "is closed", "akash", "close", "--yes")
		s.expect(exitUnhealthy, "no running lease", deploy("--dseq 1001 --yes")...)
	}
}

func TestAkashOffersAMoveWhereNoUpdateHelps(t *testing.T) {
	const move = "`paradox akash move` takes the node"

	s, server := quickTenant(t)
	s.expect(exitOK, "runs", deployArgs("--yes")...)
	s.expect(exitUsage, move, "akash", "deploy", s.writeSDL("--disk=20Gi"), "--yes")

	server.On(http.MethodGet, "/health", akashtest.Says(http.StatusServiceUnavailable,
		`{"status":"unhealthy","checks":[{"name":"disk","status":"unhealthy","detail":"0 MB free"}]}`))

	_, _, said := s.run(deployArgs("--yes")...)
	if !strings.Contains(said, move) || strings.Contains(said, "akash close") {
		t.Errorf("a full volume: got\n%s\nwant a move, and no offer to close", said)
	}

	server.Older()

	for _, status := range []int{http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusGone} {
		server.On(http.MethodPut, "/v1/deployments", akashtest.Says(status, ""))
		s.expect(exitFailed, "no longer replaces", "akash", "deploy", s.writeSDL("--image=example.com/paradox:2"), "--yes")
		s.expect(exitOK, "runs", deployArgs("--yes")...)
	}

	if got := server.Deployments()[0].Updates; got != 1 {
		t.Errorf("got %d updates, want only the first", got)
	}
}

func TestAkashSDLWarnsOfWhatFailsLater(t *testing.T) {
	s := newShell(t)
	s.expect(exitOK, "chain refuses", "akash", "sdl", "--denom=uakt", "--price=1")
	s.expect(exitOK, "257 MiB", "akash", "validate", s.writeSDL("--memory=512Mi"))

	for size, want := range map[string]bool{"512Mi": true, "0.5Gi": true, "768Mi": false, "1Gi": false} {
		if _, _, said := s.run("akash", "sdl", "--memory="+size); strings.Contains(said, "257 MiB") != want {
			t.Errorf("%s: got %q, want a warning of the backup: %t", size, said, want)
		}
	}
}

// TestTheGuidesMoveStopsAtTheFirstFailure pastes it into a shell that goes on after an error, as a terminal does.
func TestTheGuidesMoveStopsAtTheFirstFailure(t *testing.T) {
	needs.Unix(t)

	text, err := os.ReadFile("../docs/akash.md")
	must(t, err)

	const stubs = `paradox() { echo "ran $*" >&2; case "$*" in *"$FAILS"*) echo failed >&2; return 1; esac; }
rm() { echo "ran rm" >&2; }
`

	list := blocks(string(text))
	move := list[slices.IndexFunc(list, func(b block) bool { return strings.Contains(b.commands, "akash move out") })]

	if strings.Contains(move.commands, "akash close") {
		t.Errorf("got\n%s\nwant the old lease to stay until the reader has checked the history", move.commands)
	}

	for _, step := range []string{"sdl", "deploy", "move out", "move in"} {
		cmd := exec.Command("sh", "-c", stubs+move.commands)
		cmd.Dir = t.TempDir()
		cmd.Env = []string{"FAILS=akash " + step}

		if out, _ := cmd.CombinedOutput(); !strings.HasSuffix(string(out), "failed\n") {
			t.Errorf("got\n%s\nwant nothing to run after %s has failed", out, step)
		}
	}
}

// TestTheGuidesShellOverwritesNoBackup runs its commands against a lease that has ended, whose shell prints nothing.
func TestTheGuidesShellOverwritesNoBackup(t *testing.T) {
	needs.Unix(t)

	text, err := os.ReadFile("../docs/akash-without-console.md")
	must(t, err)

	setup := regexp.MustCompile(`(?m)^(    .*\n)*    node_shell\(\).*\n`).Find(text)

	for _, name := range []string{"backup.txt", "node.move"} {
		dir := t.TempDir()
		for _, file := range []string{name, "backup.pass"} {
			must(t, os.WriteFile(filepath.Join(dir, file), []byte("keys"), 0o600))
		}

		line := regexp.MustCompile("node_shell [^`]*> " + name).Find(text)
		cmd := exec.Command("/bin/sh", "-c", strings.Replace(string(setup), "provider-services", "true", 1)+string(line))
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput()

		if got, err := os.ReadFile(filepath.Join(dir, name)); setup == nil || line == nil || string(got) != "keys" {
			t.Errorf("%s%s: got %q, %v and the output %q, want the file as it was", setup, line, got, err, out)
		}
	}
}
