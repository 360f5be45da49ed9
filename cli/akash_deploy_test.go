package cli

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

// A tenant is the shell of a user who has a Console account.
func tenant(t *testing.T) (*shell, *akashtest.Console) {
	t.Helper()
	server := akashtest.New()
	t.Cleanup(server.Close)
	s := newShell(t)
	s.env = []string{"PARADOX_AKASH_API=" + server.URL, "PARADOX_AKASH_KEY=" + akashtest.Key}
	return s, server
}

const deployFile = "../deploy.sdl.yaml"

func deployArgs(more ...string) []string {
	return append([]string{"akash", "deploy", deployFile, "--window", "1ns", "--wait", "1ns"}, more...)
}

func TestAkashFromDeployToClose(t *testing.T) {
	s, server := tenant(t)
	s.expect(2, "paradox akash deploy", "akash", "status")
	s.expect(2, "nothing was signed or sent; review what it would do, and pass --yes",
		deployArgs()...) // there is no terminal to ask on
	if server.Calls("POST") != 0 {
		t.Fatal("it did not ask")
	}

	s.expect(2, "give the amount in US dollars", deployArgs("--yes", "--deposit", "0")...)
	s.expect(2, "leave --dseq out to have one made", deployArgs("--yes", "--dseq", "7")...)
	s.expect(0, "Deployment 1001 runs.", deployArgs("--yes")...)
	s.expect(2, "this home's deployment is 1001", deployArgs("--yes", "--dseq", "7")...)
	s.expect(2, "1001 is leased from "+akashtest.Cheap, deployArgs("--yes", "--provider", akashtest.Dear)...)
	_, _, told := s.run(deployArgs("--yes")...)
	if strings.Contains(told, "Leases from") {
		t.Errorf("it asks again for what is there: %s", told)
	}
	out := s.expect(0, "1001, active", "akash", "status")
	for _, want := range []string{"18.5 uact a block, $7.95 a month", "$5.00, which is 19.1 days", "1 of 1", "healthy, height 7, 4 peers", "/ip4/198.51.100.7/udp/4001/quic-v1/p2p/" + akashtest.NodePeer} {
		if !strings.Contains(out, want) {
			t.Errorf("got status\n%s\nwant %q in it", out, want)
		}
	}

	var v struct {
		DSeq, Provider string
		Month          float64 `json:"usd_a_month"`
		Announce       []string
		Node           struct{ Bootstrap []string }
	}
	if err := json.Unmarshal([]byte(s.expect(0, "dseq", "--json", "akash", "status")), &v); err != nil {
		t.Fatal(err)
	}
	if v.DSeq != "1001" || v.Provider != akashtest.Cheap || v.Month < 7.9 || v.Month > 8 {
		t.Errorf("got deployment %s at %s for $%v a month, want 1001 at %s for $7.9 to $8", v.DSeq, v.Provider, v.Month, akashtest.Cheap)
	}
	if len(v.Announce) != 2 || len(v.Node.Bootstrap) != 2 {
		t.Errorf("announces %q, to dial at %q, want 2 addresses each", v.Announce, v.Node.Bootstrap)
	}

	server.Saying()
	s.expect(1, "the node may be starting", "akash", "logs")
	server.Saying(`{"name":"node-0","message":"a line \u001b[2Jof the node"}`)
	s.expect(0, "a line [2Jof the node", "akash", "logs")
	s.expect(0, `{"line":"a line [2Jof the node","service":"node-0"}`, "--json", "akash", "logs", "--tail", "1")
	s.expect(2, "give a number of lines", "akash", "logs", "--tail=-1")
	s.expect(2, "pass --yes", "akash", "close")
	s.expect(0, "is closed", "akash", "close", "--yes")
	s.expect(2, "paradox akash deploy", "akash", "logs")
	if all := server.Deployments(); len(all) != 1 || all[0].State != "closed" {
		t.Errorf("got deployments %+v, want one, closed", all)
	}
}

// The bids are shown, and taking one can be declined.
func TestAkashAsksBeforeItSpends(t *testing.T) {
	s, server := tenant(t)
	s.secret = func(string) (string, error) { return "", nil } // there is a terminal
	s.in = "n\n"
	s.expect(1, "not confirmed", deployArgs()...)
	if server.Calls("POST") != 0 {
		t.Error("a deployment without leave")
	}

	s.in = "y\n" // and nothing to the second question
	_, _, told := s.run(deployArgs()...)
	for _, want := range []string{
		"credits pay", "cannot change later", "ends after 24 hours", "some $7.96 a month", "at most $16.",
		akashtest.Dear, "$13.1", "Leases from " + akashtest.Cheap + " for $7.95 a month",
	} {
		if !strings.Contains(told, want) {
			t.Errorf("the operator was told\n%s\nwant %q in it", told, want)
		}
	}

	if all := server.Deployments(); len(all) != 1 || all[0].Lease != "" {
		t.Errorf("got deployments %+v, want one without a lease", all)
	}
	s.in = "y\n"
	s.expect(0, "runs", deployArgs("--provider", akashtest.Dear)...)
	if all := server.Deployments(); len(all) != 1 || all[0].Lease != akashtest.Dear {
		t.Errorf("got deployments %+v, want one with a lease of %s", all, akashtest.Dear)
	}
}

// TestAkashDryRun: each step is told before it is done, and nothing is asked of the account but to be read.
func TestAkashDryRun(t *testing.T) {
	s, server := tenant(t)
	changes := func() int {
		return server.Calls("POST") - server.Calls("POST /v1/deployments/validate") - server.Calls("POST /v1/bid-screening") -
			server.Calls("POST /v1/create-jwt-token")
	}
	posts := func(want int) {
		t.Helper()
		if got := changes(); got != want {
			t.Errorf("%d requests that change something, want %d", got, want)
		}
	}
	out := s.expect(0, "credits pay", deployArgs("--dry-run")...)
	if !strings.Contains(out, "nothing has changed") {
		t.Errorf("got %s, want a word that nothing has changed", out)
	}
	s.expect(0, `"step":"create"`, append([]string{"--json"}, deployArgs("--dry-run")...)...)
	posts(0)

	s.secret, s.in = func(string) (string, error) { return "", nil }, "y\n" // leave to make it, and not to take a bid
	s.expect(1, "not confirmed", deployArgs()...)
	s.expect(0, "Leases from "+akashtest.Cheap, deployArgs("--dry-run")...)
	s.in = "n\n"
	s.expect(1, "1001, which no provider runs yet", "akash", "close")
	posts(1)

	s.expect(0, "runs", deployArgs("--yes")...)
	made := changes()
	s.expect(0, "has its lease and this file", deployArgs("--dry-run")...)
	posts(made)

	s.env = []string{"PARADOX_AKASH_API=" + server.URL, "PARADOX_AKASH_KEY=another"}
	s.expect(2, "look at the key", deployArgs("--dry-run")...)
}

// TestAkashHasBadMoments: an API that turns requests away, drops them or fails for a moment delays a deployment and does not end it.
func TestAkashHasBadMoments(t *testing.T) {
	t.Parallel()

	s, server := tenant(t)
	server.On("POST", "/v1/deployments", akashtest.Says(http.StatusTooManyRequests, "", "Retry-After", "1"))
	server.On("GET", "/v1/bids", akashtest.Drop)
	server.On("POST", "/v1/leases", akashtest.Says(http.StatusBadGateway, "<html>"))
	s.expect(0, "Deployment 1001 runs.", deployArgs("--yes")...)
	if all := server.Deployments(); len(all) != 1 || all[0].Lease != akashtest.Cheap {
		t.Errorf("got %+v, want one deployment, leased from %s", all, akashtest.Cheap)
	}
}

func TestAkashExitCodes(t *testing.T) {
	s, server := tenant(t)
	s.expect(2, "`paradox akash sdl > no-such` writes one", "akash", "deploy", "no-such")
	s.expect(2, "this is not a deployment file: line 3: name does not belong there", "akash", "deploy", s.networkFile())
	server.On(http.MethodPost, "/v1/deployments", akashtest.Says(http.StatusPaymentRequired, `{"error":"PaymentRequiredError","message":"Insufficient balance"}`))
	s.expect(1, "Insufficient balance", deployArgs("--yes")...)
	server.Bidding()
	s.expect(1, "no provider offers", deployArgs("--yes")...)
	server.Bidding(akashtest.Bid{Provider: akashtest.Cheap, State: "open", Denom: "uact", Amount: "1"})
	server.Running(nil)

	s.expect(4, "the provider is silent", deployArgs("--yes")...)
	s.expect(4, "the provider is silent", "akash", "status")
	server.Change(func(all []*akashtest.Deployment) { all[0].LeaseState = "closed" })
	s.expect(4, "lease_closed_provider", "akash", "status")
	s.env = []string{"PARADOX_AKASH_API=" + server.URL, "PARADOX_AKASH_KEY=another"}
	s.expect(2, "look at the key", "akash", "status")
	s.env = []string{"PARADOX_AKASH_API=" + server.URL}
	s.expect(2, "PARADOX_AKASH_KEY", "akash", "status")
	s.env = []string{"PARADOX_AKASH_API=http://example.com", "PARADOX_AKASH_KEY=secret-123"}
	s.expect(2, "akash.api", "akash", "status")
}

// The key comes from a file that is its owner's alone, and is nowhere in what is said or kept.
func TestAkashKey(t *testing.T) {
	s, server := tenant(t)
	path := filepath.Join(s.home, "akash.key")
	if err := os.WriteFile(path, []byte(akashtest.Key+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	s.env = []string{"PARADOX_AKASH_API=" + server.URL, "PARADOX_AKASH_KEY_FILE=" + path}
	s.expect(2, "chmod 600", deployArgs("--yes")...)
	if err := os.Chmod(path, 0o600); err != nil {
		t.Fatal(err)
	}

	var all strings.Builder
	for _, args := range [][]string{
		deployArgs("--yes"), {"akash", "status"}, {"akash", "logs"}, {"config"}, {"akash", "sdl", "--secrets"},
	} {
		code, out, err := s.run(args...)
		if code != 0 {
			t.Errorf("%v: got exit %d, want 0:\n%s%s", args, code, out, err)
		}
		all.WriteString(out + err)
	}

	state, err := os.ReadFile(filepath.Join(s.home, ".paradox", "akash.json"))
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(all.String()+string(state), akashtest.Key) {
		t.Error("the key is shown or kept")
	}
	if strings.Contains(all.String(), "=ac-secret") {
		t.Error("the account's settings are taken for the node's")
	}
}

func TestAkashStatusFailsUnlessTheNodeWorks(t *testing.T) {
	s, server := tenant(t)
	s.expect(0, "Akash ignores --deposit", deployArgs("--yes", "--deposit", "50")...)
	server.Change(func(all []*akashtest.Deployment) { all[0].Overdrawn = 0.25 })
	s.expect(4, "overdrawn   by $0.25", "akash", "status")

	const report = `{"status":"unhealthy","checks":[{"name":"peers","status":"unhealthy","detail":"no peers"}]}`
	server.On(http.MethodGet, "/health", akashtest.Says(http.StatusServiceUnavailable, report))
	s.expect(4, "peers: no peers", "akash", "status")
	server.On(http.MethodGet, "/health", akashtest.Says(http.StatusBadGateway, "<html>"))
	s.expect(4, "The lease still costs money", "akash", "status")

	server.Running(map[string]any{"services": map[string]any{"node": map[string]any{"available": 1, "total": 1}}})
	s.expect(4, "running     0 of 1", "akash", "status")
}

func TestAkashPaysNothingForAFileThatCannotStart(t *testing.T) {
	s, server := tenant(t)
	text, err := os.ReadFile(deployFile)
	must(t, err)
	file := filepath.Join(s.home, "typo.yaml")
	must(t, os.WriteFile(file, []byte(strings.Replace(string(text), "- --init", "- --inti", 1)), 0o600))

	s.expect(2, "--inti", "akash", "deploy", file, "--yes", "--window", "1ns")
	if n := server.Calls(""); n != 0 {
		t.Errorf("got %d requests, want none", n)
	}
}

func TestAkashChecksTheImageBeforeItUpdates(t *testing.T) {
	t.Parallel()

	s, _ := tenant(t)
	text, err := os.ReadFile(deployFile)
	must(t, err)
	upgrade := func(image string, more ...string) []string {
		file := filepath.Join(s.home, "node.yaml")
		changed := strings.Replace(string(text), "ghcr.io/phantom-paradox/paradox:0.13.0", image, 1)
		must(t, os.WriteFile(file, []byte(changed), 0o600))

		return append([]string{"akash", "deploy", file}, more...)
	}

	s.expect(0, "runs", deployArgs("--yes")...)
	missing := registrytest.New(t).Host + "/paradox:2"
	s.expect(2, "its registry does not have it", upgrade(missing, "--yes")...)
	s.expect(0, "runs", upgrade(missing, "--yes", "--skip-image-check")...)
}

func TestAkashKeepsAMembersHome(t *testing.T) {
	s, server := tenant(t)
	text, err := os.ReadFile(deployFile)
	must(t, err)
	file := filepath.Join(s.home, "node.yaml")
	must(t, os.WriteFile(file, []byte(strings.Replace(string(text), "/data/paradox", "/data/node", 1)), 0o600))

	s.expect(0, "runs", deployArgs("--yes")...)
	server.On(http.MethodGet, "/api/status", akashtest.Says(http.StatusOK, `{"voting":"voting"}`))
	s.expect(2, "--init would make new keys", "akash", "deploy", file, "--yes")
}
