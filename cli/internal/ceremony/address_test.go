package ceremony

import "testing"

func TestAddressesOfFounders(t *testing.T) {
	for text, want := range map[string]Address{
		"node.example.org":             {"/dns/node.example.org/tcp/4001", "/ip4/0.0.0.0/tcp/4001"},
		"203.0.113.7:5000":             {"/ip4/203.0.113.7/tcp/5000", "/ip4/0.0.0.0/tcp/5000"},
		"2001:db8::1":                  {"/ip6/2001:db8::1/tcp/4001", "/ip6/::/tcp/4001"},
		"[2001:db8::1]:5000":           {"/ip6/2001:db8::1/tcp/5000", "/ip6/::/tcp/5000"},
		"127.0.0.2":                    {"/ip4/127.0.0.2/tcp/4001", "/ip4/127.0.0.2/tcp/4001"},
		"localhost:5000":               {"/dns/localhost/tcp/5000", "/ip4/127.0.0.1/tcp/5000"},
		"/ip4/203.0.113.7/tcp/7/p2p/x": {"/ip4/203.0.113.7/tcp/7", "/ip4/0.0.0.0/tcp/7"},
	} {
		if got, err := ParseAddress(text); err != nil || got != want {
			t.Errorf("%s: got %v, %v, want %v", text, got, err, want)
		}
	}

	for _, text := range []string{"", "0.0.0.0", "a:0", "a:70000", "a;b", "a$(b)c", "http://a", "/ip4/1.2.3.4/udp/1"} {
		if got, err := ParseAddress(text); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}
