//go:build linux

package cli

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/network"
)

// offline has the settings that keep the node of a test from the router and from time servers.
var offline = []string{"PARADOX_CLOCK_NTP=,", "PARADOX_P2P_PUBLIC=false"}

var joinLines = regexp.MustCompile(`\n  node +(.*)\n  Akash +(.*)\n  wallet +(.*)\n`)

// friendPays is typed by a friend whose node runs.
const friendPays = `for key in anna ben; do
	paradox wallet new --key $key.json
	paradox wallet fund --key $key.json
	paradox wallet deposit 5 TUSD --key $key.json --yes
done
until paradox status; do sleep 1; done
ben=$(paradox wallet address --key ben.json)
until paradox pay 1.5 TUSD $ben --key anna.json --wait settled --yes; do sleep 1; done
`

// newFriend returns a reader with a home and ports of its own.
func newFriend(t *testing.T, env ...string) *reader {
	t.Helper()
	return newReader(t, append(append(env, offline...), "PARADOX_HOME="+filepath.Join(t.TempDir(), "home"),
		"PARADOX_API_LISTEN="+freeAddress(t), "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0")...)
}

// opens runs a command in a terminal of its own, until it has said a text.
func (r *reader) opens(command, says string) *process {
	r.t.Helper()
	p := begin(r.t, r.shell(context.WithoutCancel(r.t.Context()), "exec "+command))
	r.terminals = append(r.terminals, p)
	p.until(says)
	return p
}

// asks has bob ask to become a member with the command of a family, and returns the key for the host.
func (r *reader) asks(family string) string {
	r.t.Helper()
	r.types("paradox " + family + " ask bob")
	return regexp.MustCompile(`testnet admit (\w+)`).FindStringSubmatch(r.said.String())[1]
}

func (r *reader) hasSaid(texts ...string) {
	r.t.Helper()

	for _, want := range texts {
		if !strings.Contains(r.said.String(), want) {
			r.t.Errorf("got\n%s\nwant %q in it", r.said.String(), want)
		}
	}
}

func getBody(t *testing.T, url string) []byte {
	t.Helper()

	answer, err := http.Get(url)
	must(t, err)
	defer answer.Body.Close()

	body, err := io.ReadAll(answer.Body)
	must(t, err)
	return body
}

// TestAFriendJoinsAPublicTestnet uses the host's address alone. Nothing else listens at that address of the
// loopback, so the friend's node works only if all that it learns is public.
func TestAFriendJoinsAPublicTestnet(t *testing.T) {
	t.Parallel()

	_, port, _ := net.SplitHostPort(freeAddress(t))
	first, _ := strconv.Atoi(port)
	url := "http://127.0.60.1:" + port
	up := "paradox testnet up --public 127.0.60.1 --home demo --members 2 --pace quick --port " + port +
		" --name garden --faucet-units 70"

	host := newReader(t)
	launcher := host.opens(up, "the network stays up")
	lines := joinLines.FindStringSubmatch(launcher.said.String())
	launcher.until(port + " for HTTP and " + strconv.Itoa(first+1) + ", " + strconv.Itoa(first+2) + " for peers")
	launcher.until("warning: without --window")
	launcher.until("all intents have ended: 0 intents")

	var status client.Status

	must(t, json.Unmarshal(getBody(t, url+"/api/status"), &status))
	if want := (client.StatusJoin{Node: lines[1], Akash: lines[2], Wallet: url + "/wallet"}); *status.Join != want {
		t.Errorf("the status has %+v, want %+v", status.Join, want)
	}

	served := getBody(t, url+"/network.json")
	f, err := network.Parse(served)
	if err != nil || len(f.Bootstrap) != 3 || strings.Contains(string(served), "127.0.0.1") {
		t.Errorf("got %v and\n%s\nwant a network file with public addresses only", err, served)
	}

	friend := newFriend(t)
	node := friend.opens(lines[1], "the HTTP API and the status page")
	friend.types(friendPays + "paradox status --json")
	friend.hasSaid("1 SOL", "is settled", `"voting":"observer"`)
	if strings.Contains(friend.said.String(), `"join"`) {
		t.Errorf("got\n%s\nwant no join lines at the friend's node", friend.said.String())
	}

	own := regexp.MustCompile(`status page" address=(\S+)`).FindStringSubmatch(node.said.String())[1]
	for path, want := range map[string]string{"/network.json": url + "/rpc", "/api/faucet": `"TUSD":"70"`} {
		if got := string(getBody(t, own+path)); !strings.Contains(got, want) || !strings.Contains(got, `"garden"`) {
			t.Errorf("the friend's %s: got %s, want %s of garden", path, got, want)
		}
	}

	key := friend.asks("testnet")
	launcher.until("paradox testnet admit " + key)
	host.types("paradox testnet admit --home demo\nparadox testnet admit bob --home demo || echo exit $?")
	host.hasSaid("1 request to become a member", key, "exit 2")
	friend.types("paradox network members")
	friend.hasSaid("epoch 0: 2 members")

	host.types("paradox testnet admit " + key + " --home demo\nparadox testnet admit --home demo")
	host.hasSaid("bob is one of 3 members", "0 requests")
	friend.types(`until paradox status --json | grep '"voting":"voting"'; do sleep 1; done`)

	launcher.stop()
	must(t, os.Chmod(filepath.Join(host.dir, "demo", "wallets", "payer.json"), 0o660)) // as Kubernetes does
	again := joinLines.FindStringSubmatch(host.opens(up, "the network stays up").said.String())
	if again[0] != lines[0] {
		t.Errorf("after a restart: got %s, want %s", again[0], lines[0])
	}

	friend.types("paradox pay 1 TUSD $(paradox wallet address --key ben.json) --key anna.json --wait settled --yes")
	node.stop()
}

func TestThePortsOfAPublicTestnetDoNotMove(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.60.2:0")
	must(t, err)
	defer taken.Close()

	s := newShell(t)
	port := strconv.Itoa(taken.Addr().(*net.TCPAddr).Port)
	s.expect(exitInUse, "--port chooses", "testnet", "up", "--public", "127.0.60.2", "--port", port, "--home", s.home)
	s.expect(exitUsage, "add --public", "testnet", "up", "--port", port)
}

func TestATestnetAndItsFriendRunOnAkash(t *testing.T) {
	t.Parallel()

	address := freeAddress(t)
	account := []string{"PARADOX_AKASH_API=http://" + address, "PARADOX_AKASH_KEY=practice-key"}
	host := newReader(t, append(account, "PARADOX_HOME="+t.TempDir(), "TMPDIR="+t.TempDir())...)
	host.opens("paradox akash practice --listen "+address, "answers at")

	host.types(`paradox akash sdl --testnet > testnet.yaml
paradox akash validate testnet.yaml
sed 's/- up$/- chain/' testnet.yaml > broken.yaml
paradox akash validate broken.yaml || echo exit $?
paradox akash deploy testnet.yaml --window 1ns --yes`)
	host.hasSaid("exit 2", "Deployment 1001 runs.", "Others join")

	lines := joinLines.FindStringSubmatch(host.said.String())
	friend := newReader(t, append(account, "PARADOX_HOME="+t.TempDir())...)
	friend.types(lines[2] + " --window 1ns --yes")
	friend.hasSaid("Deployment 1002 runs.")
	friend.types("until paradox akash status | grep '4 peers'; do sleep 1; done")

	host.types("paradox testnet admit " + friend.asks("akash") + "\nparadox akash deploy testnet.yaml --yes")
	host.types(`paradox akash remove bob
paradox akash sdl --testnet --window 7s > window.yaml
paradox akash deploy window.yaml --dry-run || echo dry run $?
paradox akash deploy window.yaml --yes || echo update $?
paradox testnet amend --test-mint EURC --max-items 2000`)
	host.hasSaid("max_items from 1024 to 2000", "mint EURC at")
	host.hasSaid("bob is one of 5 members", "the testnet has 4 members", "founded without one", "dry run 2", "update 2")
	if strings.Contains(host.said.String(), "other addresses") {
		t.Errorf("got\n%s\nwant no warning of the addresses", host.said.String())
	}
	if got := strings.Count(host.said.String(), "Restarting"); got != 1 {
		t.Errorf("got %d restarts, want one, for the addresses:\n%s", got, host.said.String())
	}
}
