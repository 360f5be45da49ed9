//go:build compat

package compat

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/testnet"
)

// A webhookProgress has two payments to the wallet that the moved member watches.
type webhookProgress struct {
	// URL is the service's address in the member's settings.
	URL string `json:"url"`
	// Delivered was reported before the move. The service has refused the call about Undelivered.
	Delivered   string `json:"delivered"`
	Undelivered string `json:"undelivered"`
}

// A webhookService keeps the calls that it gets.
type webhookService struct {
	url string

	mu     sync.Mutex
	calls  strings.Builder
	isDown bool
}

func newWebhookService(t *testing.T) *webhookService {
	s := &webhookService{}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()

		if _, err := io.Copy(&s.calls, r.Body); err != nil || s.isDown {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)

	s.url = server.URL

	return s
}

func (s *webhookService) hasSeen(id string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	return strings.Contains(s.calls.String(), id)
}

func (s *webhookService) goDown() {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.isDown = true
}

// addWebhook lets the member that will move report the payments of the wallet watched.json.
func (f *fixture) addWebhook(t *testing.T, release tree) *webhookService {
	service := newWebhookService(t)
	name := movedMember + "/config.toml"

	f.write(t, name, fmt.Sprintf("%s\n[webhook]\nurl = %q\nsecret = %q\nwallets = [%q]\n", f.read(t, name), service.url,
		"whsec_"+strings.Repeat("dGVzdCEh", 4), f.field(t, release, "wallet new --key watched.json", "wallet")))

	return service
}

// storeWebhookProgress lets the service take the call about one payment, and refuse that about the next.
func (f *fixture) storeWebhookProgress(t *testing.T, release tree, net *process, service *webhookService) {
	watched := f.address(t, release, "watched")
	f.paradox(t, release, "wallet open "+watched+" TUSD --yes"+wallet)

	pay := func(amount string) string {
		id := f.field(t, release, "intent pay "+amount+" TUSD "+watched+" --yes --wait settled"+wallet, "id")
		net.until(t, "a call about "+id, func() bool { return service.hasSeen(id) })

		return id
	}

	f.Webhook = &webhookProgress{URL: service.url, Delivered: pay("1")}

	service.goDown()

	f.Webhook.Undelivered = pay("2")
}

// openMovedMember runs the moved member without its peers, so that its history can come only from its move file. It
// must serve that history, and go on with its calls where they have stopped.
func (f *fixture) openMovedMember(t *testing.T, current tree) {
	if f.Webhook == nil {
		return
	}

	service := newWebhookService(t)
	name := movedMember + "/config.toml"
	f.write(t, name, strings.ReplaceAll(string(f.read(t, name)), f.Webhook.URL, service.url))

	chain := start(t, current, f.dir, "testnet chain --home net")
	chain.until(t, "the chain", func() bool { return strings.Contains(chain.said(), "no node runs") })

	ports, err := testnet.FreePorts(t.Context(), 1)
	must(t, err)

	address := fmt.Sprint("127.0.0.1:", ports[0])
	line := "run --home " + movedMember + " --api-listen " + address + " --p2p-listen /ip4/127.0.0.1/tcp/0"
	node := start(t, current, f.dir, line)
	node.api = "http://" + address

	node.await(t, "/api/intents/"+f.Webhook.Delivered, settled)
	node.await(t, "/api/wallets/"+f.address(t, current, "watched")+"/history", f.Webhook.Delivered)
	node.until(t, "the call that was refused", func() bool { return service.hasSeen(f.Webhook.Undelivered) })

	if service.hasSeen(f.Webhook.Delivered) {
		t.Errorf("got a second call about %s, want only later ones", f.Webhook.Delivered)
	}

	node.stop(t)
	chain.stop(t)
}
