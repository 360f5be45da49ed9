package akash

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

func TestANodeWithoutAnAddressAnnouncesItsIngress(t *testing.T) {
	at := &LeaseStatus{
		Services: map[string]ServiceStatus{"node": {URIs: []string{"a.ingress.example.com", "b/tcp/1,/dns/c.d"}}},
		Ports:    map[string][]ForwardedPort{"node": {{"example.com", 4001, 30000, "TCP"}}},
	}
	want := []string{"/dns/example.com/tcp/30000", "/dns4/a.ingress.example.com/tcp/443/tls/ws"}

	if got := Announce(Node{}.SDL(), at); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := Announce(Node{Env: []string{onePortEnv + "=false"}}.SDL(), at); !slices.Equal(got, want[:1]) {
		t.Errorf("without a WebSocket: got %q, want %q", got, want[:1])
	}
}

func TestATestnetWithoutItsAddressUsesTheForwardedPorts(t *testing.T) {
	text, err := Node{IP: true}.TestnetSDL().YAML()
	if err != nil {
		t.Fatal(err)
	}

	s := &State{SDL: string(text)}
	at := &LeaseStatus{
		Services: map[string]ServiceStatus{"node": {Ready: 1}},
		Ports:    map[string][]ForwardedPort{}, IPs: map[string][]LeasedIP{},
	}

	for _, step := range []struct {
		host     string
		warnings int
	}{{"/dns/example.com/", 1}, {"/ip4/198.51.100.7/", 0}} {
		for port := uint16(peerPort); port < peerPort+testnetNodes; port++ {
			if step.warnings > 0 {
				at.Ports["node"] = append(at.Ports["node"], ForwardedPort{"example.com", port, port, "TCP"})
			} else {
				at.IPs["node"] = append(at.IPs["node"], LeasedIP{"198.51.100.7", port, port, "TCP"})
			}
		}

		if got := strings.Join(s.Unannounced(at), ","); strings.Count(got, step.host) != testnetNodes {
			t.Errorf("got %s, want each node at %s", got, step.host)
		}
		if got := s.AddressWarnings(at); len(got) != step.warnings {
			t.Errorf("at %s: got the warnings %q, want %d", step.host, got, step.warnings)
		}
	}
}

func TestTheRecordNamesTheProviderThatHasTheLease(t *testing.T) {
	w := newWorld(t)
	w.server.On(http.MethodPost, "/v1/leases", func(_ http.ResponseWriter, r *http.Request) bool {
		earlier := LeaseID{DSeq: "1001", GSeq: 1, OSeq: 1, Provider: akashtest.Dear}
		_, err := w.client.Lease(r.Context(), "", earlier)

		return err != nil
	})

	if got := w.must().Lease.Provider; got != akashtest.Dear {
		t.Errorf("got %s, want %s", got, akashtest.Dear)
	}
}
