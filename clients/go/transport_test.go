package client_test

import (
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// emptyWallets answers every request with an empty wallet.
type emptyWallets struct{}

func (emptyWallets) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(`{"height":1}`))}, nil
}

func TestANodeThatIsNamedTwiceCountsOnce(t *testing.T) {
	for second, want := range map[string]bool{
		"http://a.invalid": false, "http://a.invalid/": false, "A.invalid:80": false, "http://me@a.invalid": false,
		"http://b.invalid": true, "http://a.invalid:81": true, "http://a.invalid/two": true,
	} {
		c, err := client.New("http://a.invalid", second)
		if err != nil {
			t.Fatal(err)
		}

		if _, err := c.WithTransport(emptyWallets{}).AgreedWallet(t.Context(), intent.Key{}, 2); (err == nil) != want {
			t.Errorf("with %s: got %v, want an agreement of two: %t", second, err, want)
		}
	}
}

func TestTheClientImportsNoLibp2p(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", ".", "./draft").Output()
	if err != nil || strings.Contains(string(out), "github.com/libp2p/") {
		t.Errorf("got %v and the packages\n%s\nwant none of libp2p", err, out)
	}
}
