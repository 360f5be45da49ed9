package doctor

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
)

func TestAnEndpointsRefusalIsPutIntoWords(t *testing.T) {
	for _, c := range []struct {
		status     int
		body, want string
	}{
		{429, `{"jsonrpc":"2.0","error":{"code":-32429,"message":"used up"}}`, "rate limit: answer -32429: used up"},
		{429, "slow down", "rate limit: it answers with status 429, too many requests"},
		{401, `{"jsonrpc":"2.0","error":{"code":-32401,"message":"no key"}}`, "answer -32401: no key"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(c.status)
			io.WriteString(w, c.body)
		}))

		v := &visit{c: &config.Config{Chain: config.Chain{RPC: []string{server.URL}}}}
		if got := v.rpc(t.Context())[0].Detail; !strings.HasSuffix(got, c.want) {
			t.Errorf("got %q, want it to end in %q", got, c.want)
		}
		server.Close()
	}
}
