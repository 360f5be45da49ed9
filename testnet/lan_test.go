package testnet

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
)

func TestOnlyPrivateAddressesAreServed(t *testing.T) {
	addresses := func(texts ...string) (out []net.Addr) {
		for _, text := range texts {
			out = append(out, &net.IPNet{IP: net.ParseIP(text), Mask: net.CIDRMask(120, 128)})
		}
		return out
	}
	others := addresses("127.0.0.1", "203.0.113.5", "169.254.1.1", "fd00::1", "2001:db8::1")

	got, err := privateAddresses(append(addresses("192.168.1.7", "10.0.0.2", "192.168.1.7"), others...))
	if want := "[192.168.1.7 10.0.0.2]"; err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}

	_, err = privateAddresses(others)
	if e, ok := errors.AsType[*OptionError](err); !ok || e.Flag != "--lan" {
		t.Errorf("without a private address: got %v, want an error of --lan", err)
	}
}

func TestADeviceFollowsAStreamUntilTheTestnetStops(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		fmt.Fprintln(w, r.Host, r.URL, r.Header.Get("X-Forwarded-For"))
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	defer node.Close()
	at := netip.MustParseAddrPort(node.Listener.Addr().String())

	s, err := serveLAN(t.Context(), at, []netip.Addr{at.Addr()}, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()

	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.addresses[0]+"/api/events?a=b", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("X-Forwarded-For", "192.0.2.1") // A device cannot choose its own address.
	answer, err := node.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()

	stream := bufio.NewReader(answer.Body)
	want := strings.TrimPrefix(s.addresses[0], "http://") + " /api/events?a=b 127.0.0.1\n"
	if got, err := stream.ReadString('\n'); got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}

	s.close()
	if got, err := stream.ReadString('\n'); err == nil {
		t.Errorf("after the stop: got %q, want the end of the stream", got)
	}
	if _, err := serveLAN(t.Context(), at, []netip.Addr{at.Addr()}, at.Port()); err == nil {
		t.Error("at a port that is taken: got no error, want one")
	}
}
