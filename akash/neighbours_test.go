package akash

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

// neighbour returns the deployer of another home in the same account.
func (w *world) neighbour(keys string) *Deployer {
	d := w.deployer(strings.Replace(w.file(), "--init", keys, 1))
	d.Home = w.TempDir()

	return d
}

func TestAMoveSkipsTheOldProvider(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Silence(akashtest.Dear)
	d := w.neighbour("--await-keys")
	d.Wait = 1
	_, _, err := d.Run(t.Context())
	wantError(t, err, ErrNoOffer)

	w.server.Silence()
	d.Wait = 0
	if s, _, err := d.Run(t.Context()); err != nil || s.Lease.Provider != akashtest.Dear {
		t.Fatalf("got %+v, %v, want a lease of %s", s.Lease, err, akashtest.Dear)
	}

	// Every bidder now runs a node, and the cheaper one is ending its lease.
	w.server.Change(func(all []*akashtest.Deployment) { all[0].LeaseState = "reclaiming" })
	if s, _, err := w.neighbour("--await-keys").Run(t.Context()); err != nil || s.Lease.Provider != akashtest.Dear {
		t.Errorf("got %+v, %v, want a lease of %s", s.Lease, err, akashtest.Dear)
	}
}

func TestASecondNodeAtOneProviderGetsAnAddress(t *testing.T) {
	w := newWorld(t)
	w.must()
	for _, keys := range []string{"--init", "--await-keys"} {
		d := w.neighbour(keys)
		d.Provider = akashtest.Cheap
		for range 2 {
			if s, _, err := d.Run(t.Context()); err != nil || len(s.Announce) != 2 {
				t.Fatalf("%s: got the addresses %q, %v, want 2", keys, s.Announce, err)
			}
		}
	}

	if got := w.server.Calls("PATCH"); got != 3 {
		t.Errorf("got %d patches, want one for each deployment", got)
	}
}
