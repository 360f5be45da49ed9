package httpclient

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// closed is a host and port at which nothing can listen.
const closed = "localhost:0"

// serve starts a server that answers with its name, and returns its host and port.
func serve(t *testing.T, name string, probeStatus, status int) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/livez" {
			w.WriteHeader(probeStatus)
		} else {
			http.Error(w, name, status)
		}
	}))
	t.Cleanup(s.Close)

	return strings.Replace(s.URL, "http://127.0.0.1", "localhost", 1)
}

func through(host string) ProxyFunc { return http.ProxyURL(&url.URL{Scheme: "http", Host: host}) }

// post returns who has answered, or else whether the request may have been sent.
func post(via http.RoundTripper, address string) string {
	answer, err := (&http.Client{Transport: via}).Post(address, "", strings.NewReader("a payment"))
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "dial" {
		return "not sent"
	}

	if err != nil {
		return "in doubt"
	}
	defer answer.Body.Close()

	name, _ := io.ReadAll(answer.Body)

	return strings.TrimSpace(string(name))
}

func TestTheRouteToANode(t *testing.T) {
	node := serve(t, "node", 200, 200)
	working := serve(t, "proxy", 200, 200)
	refusing := serve(t, "proxy", 403, 403)

	for name, c := range map[string]struct{ proxy, address, want string }{
		"both routes":              {working, "http://" + node, "proxy"},
		"only the proxy":           {working, "http://" + closed, "proxy"},
		"a proxy that refuses":     {refusing, "http://" + node, "node"},
		"a dead proxy":             {closed, "http://" + node, "node"},
		"a local address":          {working, strings.Replace(node, "localhost", "http://127.0.0.1", 1), "node"},
		"a password":               {working, "http://me:secret@" + node, "node"},
		"a password, and no route": {working, "http://me:secret@" + closed, "not sent"},
		"a refused tunnel":         {refusing, "https://" + closed, "not sent"},
		"no route":                 {closed, "https://" + closed, "not sent"},
		"a lost answer":            {serve(t, "proxy", 200, 504), "http://" + node, "in doubt"},
	} {
		if got := post(NewNodeTransport(&http.Transport{}, through(c.proxy)), c.address); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOtherCredentialsAvoidTheProxyWhereTheyCan(t *testing.T) {
	server := serve(t, "server", 200, 200)
	via := &http.Transport{Proxy: discreet(through(serve(t, "proxy", 200, 200)), isDirectlyReachable)}

	for address, want := range map[string]string{
		server: "proxy", "me:secret@" + server: "server", server + "?api-key=1": "server", "me:secret@" + closed: "proxy",
	} {
		if got := post(via, "http://"+address); got != want {
			t.Errorf("%s: got %q, want %q", address, got, want)
		}
	}
}

func TestCredentialsLeaveTheProxyForGoodOnceTheirHostWasUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		isUp := false
		choose := discreet(through("proxy"), func(context.Context, *url.URL) bool { return isUp })
		request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "http://rpc.test?api-key=1", nil)

		for minute, wantProxy := range []bool{true, false, false} {
			isUp = minute == 1

			if proxy, err := choose(request); err != nil || (proxy != nil) != wantProxy {
				t.Errorf("minute %d: got %v, %v, want the proxy: %v", minute, proxy, err, wantProxy)
			}

			<-time.After(trialEvery)
		}
	})
}
