package akash

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

func TestANodeIsAskedWhileItsProviderIsSilent(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Silence(akashtest.Cheap)

	r, err := w.impatient(w.file())
	if err != nil || r.Health.Condition != Healthy {
		t.Fatalf("got %+v, %v, want a healthy node", r.Health, err)
	}

	if got := r.State.AddressWarnings(r.Deployment.ActiveLease().Status); !slices.Contains(got, silentProvider) {
		t.Errorf("got the warnings %q, want one about the provider", got)
	}

	for _, answer := range []akashtest.Fault{akashtest.Says(http.StatusBadGateway, ""), health("unhealthy", "peers", "")} {
		w.server.On(http.MethodGet, "/health", answer)

		_, err = w.impatient(w.file())
		wantError(t, err, ErrNotReady, "Keep it")

		if strings.Contains(err.Error(), "akash close") || strings.Contains(err.Error(), "not started") {
			t.Errorf("got %v, want no claim about the container and no offer to close", err)
		}
	}
}

func TestSilenceDoesNotConfirmAnUpgrade(t *testing.T) {
	w := newWorld(t)
	w.reporting(1, 1, 5)
	w.must()
	w.server.Silence(akashtest.Cheap)

	next := w.withImage("registry.example.com/paradox:2")
	_, err := w.impatient(next)
	wantError(t, err, ErrNotReady, "is silent", "has not confirmed")

	w.server.Silence()
	w.reporting(1, 1, 4) // With the update, it is generation 5 again.

	_, err = w.impatient(next)
	wantError(t, err, ErrNotReady, "an earlier file")
}

func TestSilenceDoesNotSkipTheChecksOfATestnet(t *testing.T) {
	w := newWorld(t)
	d := w.deployer("another file")
	d.CheckTestnet = func(_, _ []string, _ []byte) error { return errNo }
	testnet := Service{Args: []string{"testnet"}}
	lot := &DeploymentInfo{Leases: []Lease{{State: stateActive}}}

	if err := d.checkTestnet(t.Context(), &State{SDL: w.file()}, lot, testnet, testnet); !errors.Is(err, errNo) {
		t.Errorf("got %v, want %v", err, errNo)
	}
}

func TestAnEarlierRecordNamesItsIngress(t *testing.T) {
	want := []string{"node.provider.example", "127.0.0.1:8099"}
	home := t.TempDir()
	stored := &State{Stage: stageCreating, Announce: append(webSockets(want), "/dns4/provider.example/tcp/31234")}

	if err := stored.save(home); err != nil {
		t.Fatal(err)
	}

	s, err := LoadState(home)
	if err != nil {
		t.Fatal(err)
	}

	if got := s.ingress(nil); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
