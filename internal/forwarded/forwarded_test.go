package forwarded

import (
	"net/http"
	"strings"
	"testing"
)

func request(peer string, lines ...string) *http.Request {
	return &http.Request{RemoteAddr: peer, Header: http.Header{Header: lines}}
}

func trusting(t testing.TB) Proxies {
	t.Helper()
	p, err := Parse([]string{"127.0.0.1", "10.1.0.0/16", "2001:db8::1"})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestOnlyTrustedProxiesNameTheClient(t *testing.T) {
	const proxy = "127.0.0.1:9"
	for _, c := range []struct {
		name    string
		r       *http.Request
		want    string
		proxied bool
	}{
		{"a stranger's header", request("192.0.2.1:9", "198.51.100.1"), "192.0.2.1", false},
		{"the proxy's own request", request(proxy), "127.0.0.1", false},
		{"one proxy", request(proxy, "192.0.2.1"), "192.0.2.1", true},
		{"two proxies", request(proxy, "192.0.2.1, 10.1.2.3"), "192.0.2.1", true},
		{"a forged entry", request(proxy, "198.51.100.1, 192.0.2.1"), "192.0.2.1", true},
		{"a forged line", request(proxy, "198.51.100.1", "192.0.2.1"), "192.0.2.1", true},
		{"a forged proxy", request(proxy, "198.51.100.1, 10.1.2.3,192.0.2.1"), "192.0.2.1", true},
		{"an unreadable entry", request(proxy, "198.51.100.1, unknown"), "127.0.0.1", true},
		{"an empty entry", request(proxy, "198.51.100.1,"), "127.0.0.1", true},
		{"a port", request("[2001:db8::1]:9", "[2001:db8:1::2]:443"), "2001:db8:1::2", true},
		{"IPv4 in IPv6", request("[::ffff:127.0.0.1]:9", "::ffff:192.0.2.1"), "192.0.2.1", true},
		{"no IP address", request("@", "192.0.2.1"), "invalid IP", false},
	} {
		if got, proxied := trusting(t).Client(c.r); got.String() != c.want || proxied != c.proxied {
			t.Errorf("%s: got %s, proxied %t; want %s, %t", c.name, got, proxied, c.want, c.proxied)
		}
	}
}

func TestParseRefusesWhatIsNotAProxy(t *testing.T) {
	for text, want := range map[string]string{
		"proxy.example": "not a valid IP address", "127.0.0.1:80": "not a valid", "": "not a valid",
		"::ffff:10.0.0.0/104": "not a valid", "0.0.0.0/0": "covers every address", "::/0": "covers every address",
	} {
		if _, err := Parse([]string{text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", text, err, want)
		}
	}
}

func FuzzAClientCannotForgeItsAddress(f *testing.F) {
	for _, seed := range []string{"", "127.0.0.1", "10.1.2.3, ", ",,", "\"", "[::1]:80"} {
		f.Add(seed)
	}
	p := trusting(f)

	f.Fuzz(func(t *testing.T, forged string) {
		for _, lines := range [][]string{{forged + ", 192.0.2.1"}, {forged, "192.0.2.1"}} {
			if got, _ := p.Client(request("127.0.0.1:9", lines...)); got.String() != "192.0.2.1" {
				t.Errorf("%q: got %s, want 192.0.2.1", lines, got)
			}
		}
		if got, _ := p.Client(request("127.0.0.1:9", forged)); !got.IsValid() {
			t.Errorf("%q: got no address, want one", forged)
		}
	})
}
