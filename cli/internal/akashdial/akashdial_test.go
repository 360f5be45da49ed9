package akashdial

import (
	"strings"
	"testing"
)

func TestWhichAddressesMayBeDialled(t *testing.T) {
	for address, want := range map[string][2]bool{ // In practice, and at a real provider.
		"/ip4/127.0.0.1/tcp/4001":              {true, false},
		"/dns4/localhost/tcp/4001/tls/ws":      {true, false},
		"/ip4/198.51.100.7/tcp/4001":           {false, false},
		"/ip4/192.168.1.1/udp/4001/quic-v1":    {false, false},
		"/dns/provider.example.com/tcp/31234":  {false, true},
		"/dns4/127.0.0.1.example.com/tcp/1/ws": {false, true},
		"":                                     {false, false},
	} {
		if got := [2]bool{checkTarget(address, true) == nil, checkTarget(address, false) == nil}; got != want {
			t.Errorf("%s: got %v, want %v", address, got, want)
		}
	}
}

func TestPagesNeedAWebSocketThatBrowsersTrust(t *testing.T) {
	const secure = "/dns4/a.example.com/tcp/443/tls/ws"

	for _, c := range []struct {
		dial      Dial
		url, want string
	}{
		{Dial{Address: secure}, "https://a.example.com", ""},
		{Dial{Address: "/ip4/127.0.0.1/tcp/9/ws"}, "http://127.0.0.1:9", ""},
		{Dial{Address: secure}, "http://a.example.com", "no valid certificate"},
		{Dial{Address: "/dns4/a.example.com/tcp/80/ws"}, "http://a.example.com", "no valid certificate"},
		{Dial{Address: secure, Error: "refused"}, "https://a.example.com", "does not answer"},
		{Dial{Address: "/dns/a.example.com/tcp/443"}, "https://a.example.com", "--no-ip"},
	} {
		got := obstacleForPages([]Dial{c.dial}, []string{c.url})
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v behind %s: got %q, want %q", c.dial, c.url, got, c.want)
		}
	}
}
