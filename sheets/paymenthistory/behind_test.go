package paymenthistory

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/wire"
)

// markingNodes are distant nodes of which some are behind. The one named "marking" shows that only on its histories,
// and the one named "lagging" also in its status.
type markingNodes struct{ distantNodes }

func (nodes markingNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := nodes.distantNodes.RoundTrip(r)
	if err != nil || r.URL.Host == "current" {
		return answer, err
	}

	answer.Header.Set(wire.HeaderBehind, "1")

	if r.URL.Host == "lagging" && strings.HasSuffix(r.URL.Path, "/status") {
		answer.Body = io.NopCloser(strings.NewReader(`{"synced": false}`))
	}

	return answer, nil
}

// A node that is behind lacks a recent payout from elsewhere, and also the nonce that would betray it.
func TestAnAccountRulesNothingOutAtANodeThatIsBehind(t *testing.T) {
	for name, c := range map[string]struct {
		nodes []string
		// want is the reason why payments may be hidden, or empty.
		want string
	}{
		"a node in step":               {[]string{"current"}, ""},
		"only a node that is behind":   {[]string{"marking"}, wire.BehindNotice},
		"the client turns to a second": {[]string{"lagging", "current"}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes := distantNodes{"current": {}, "marking": {}, "lagging": {}}
			s := nodes.sources(t, c.nodes[0], c.nodes[1:]...)
			s.Node = s.Node.WithTransport(markingNodes{nodes})

			f, err := s.Account(t.Context(), nil, time.Minute)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}

			if f.Blind != (c.want != "") || f.Incomplete != c.want {
				t.Errorf("%s: got blind %t because %q, want the reason %q", name, f.Blind, f.Incomplete, c.want)
			}
		})
	}
}
