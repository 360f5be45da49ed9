//go:build image

package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/akash/practice"
	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

// ingressLine matches the line of akash status with the address of the ingress's WebSocket.
var ingressLine = regexp.MustCompile(`(?m)^bootstrap +(\S+/ws/p2p/\S+)`)

// hostOfOne starts a testnet with one member, and returns its address and its network file.
func hostOfOne(t *testing.T) (url string, f *network.File) {
	t.Helper()

	launcher := newReader(t).opens("paradox testnet up --home demo --members 1 --observers 0 --intents 0", " --hash ")
	url = regexp.MustCompile(`--network (\S+) --hash`).FindStringSubmatch(launcher.said.String())[1]

	f, err := network.Parse(getBody(t, url+"/network.json"))
	must(t, err)

	return url, f
}

// joinThroughIngress runs a friend's node that knows only the ingress in the output of akash status, until it is in
// sync. It returns the friend's network file.
func joinThroughIngress(t *testing.T, f network.File, status string) string {
	t.Helper()

	found := ingressLine.FindStringSubmatch(status)
	if found == nil {
		t.Fatalf("got\n%s\nwant a bootstrap line with a WebSocket", status)
	}

	f.Bootstrap = found[1:]
	path := filepath.Join(t.TempDir(), "network.json")
	must(t, os.WriteFile(path, f.JSON(), 0o600))

	friend := newFriend(t, "PARADOX_NETWORK="+path)
	node := friend.opens("paradox run --init", "the HTTP API")
	friend.types("until paradox status && paradox health; do sleep 1; done")
	node.stop()

	return path
}

// TestFromACloneToANodeOnAkash types the README's three commands in a clone of the last commit.
func TestFromACloneToANodeOnAkash(t *testing.T) {
	const version = "0.0.0-pulled"

	root, err := filepath.Abs("..")
	must(t, err)

	address := freeAddress(t)
	r := newReader(t, "ROOT="+root, "IMAGE="+registrytest.New(t).Host+"/you/paradox:1", "VERSION="+version,
		"REGISTRY_USER="+registrytest.Username, "REGISTRY_TOKEN="+registrytest.Password,
		"PARADOX_HOME="+t.TempDir(), "PARADOX_AKASH_API=http://"+address, "PARADOX_AKASH_KEY="+practice.Key)

	building, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()

	out, err := r.shell(building, `git clone -q "$ROOT" clone && make -C clone push IMAGE="$IMAGE"`).CombinedOutput()
	t.Logf("%s", out)
	must(t, err)

	url, f := hostOfOne(t)
	r.opens("paradox akash practice --pull --listen "+address, "answers at")
	r.types(fmt.Sprintf(`paradox akash sdl --no-ip --image "$IMAGE" --network %s --hash %s > node.yaml
paradox akash deploy node.yaml --window 1ns --yes`, url, f.Hash()))
	t.Log(r.said.String())
	r.hasSaid("/ws: the node answers", "pages       can connect")

	ingress := regexp.MustCompile(`(?m)^api +http(\S+)`).FindStringSubmatch(r.said.String())[1]
	if got := string(getBody(t, "http"+ingress+"/api/status")); !strings.Contains(got, version) {
		t.Errorf("got the status %s, want that of version %s", got, version)
	}

	r.types(`node "$ROOT/clients/js/test/ingress-page.js" ` + joinThroughIngress(t, *f, r.said.String()))
	r.hasSaid("the page has connected by ws" + ingress + "/\n")
}

// TestDrawnCoursesWithRealNodesOnAkash has a friend join each node that a command calls healthy.
func TestDrawnCoursesWithRealNodesOnAkash(t *testing.T) {
	url, f := hostOfOne(t)

	testseed.Each(t, 1, 6, func(t *testing.T, seed uint64) {
		server := akashtest.NewWithNodes(self(t), t.TempDir(), slices.Concat(offline, []string{asParadox + "=1"}))
		t.Cleanup(server.Close)

		s := newShell(t)
		s.env = []string{"PARADOX_AKASH_API=" + server.URL, "PARADOX_AKASH_KEY=" + practice.Key}
		s.akashPause = 300 * time.Millisecond

		d := &drawnTenant{
			shell: s, server: server, wait: "20s",
			flags: []string{"--no-ip", "--network=" + url, "--hash=" + f.Hash().String()},
			join:  func(said string) { joinThroughIngress(t, *f, said) },
		}
		d.duty = func() { // The command must end, whether the provider has run it or not.
			const line = "network successor - --url https://example.org/next.json"

			_, err := s.inProvidersShell(filepath.Join(s.home, ".paradox"), f.JSON(), line)
			t.Logf("%s: %v", line, err)

			if err == nil || errors.Is(err, context.DeadlineExceeded) || strings.Contains(err.Error(), "silent for") {
				t.Fatalf("paradox %s: got %v, want it to refuse the network's own file", line, err)
			}
		}
		d.live(seed, 4)
	})
}
