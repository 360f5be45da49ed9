//go:build linux

package netns

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

// How a node reports that others can connect to it, and the words of its health check.
const (
	direct  = "direct"
	relayed = "relayed"

	dialled = "direct; peers could dial /ip4/11.77."
	through = "only through relays, whose connections carry no gossip"
)

// behind are the hosts that join a public network, in pairs where two of a kind matter.
//
// Nodes test an address for each other, and a restricted router lets all of them in, since the node behind it has sent something to each. So that node
// reports a direct address, which is true for the nodes of its network and not for a stranger.
var behind = []struct {
	how          nat
	state, words string
}{{fullCone, direct, dialled}, {restricted, direct, dialled}, {home, relayed, through}, {home, relayed, through}, {symmetric, relayed, through}, {symmetric, relayed, through}}

// TestBehindRouters lets nodes join a public network with nothing but its file: six behind routers, and one that has version 6 of IP alone. Each is in step,
// settles a payment that it is handed, and reports how others can connect to it. Home routers let two nodes connect to each other directly, symmetric
// ones do not, and the nodes behind those say so.
func TestBehindRouters(t *testing.T) {
	const members = 4
	w := found(t, plan{members: members, payers: members + len(behind) + 1, public: true})
	for n, b := range behind {
		w.join(t, newHome(t, n, b.how))
	}
	modern := &host{name: "modern", addr6: "2a0b:77:99::1"}
	modern.plug(t, "modern")
	w.join(t, modern, "--p2p-listen", strings.Join(modern.listens(), ","), "--chain-rpc", fmt.Sprintf("http://[%s]:%d", hubAddr6, chainPort))

	w.payOnce(t)
	for n, b := range behind {
		w.reached(t, members+n, b.state, b.words)
	}
	w.reached(t, len(w.hosts)-1, direct, direct) // no address: few nodes of a small network have dialled enough of version 6 to test one
	home0, symmetric0 := members+2, members+4
	w.meet(t, home0, home0+1)
	w.miss(t, symmetric0, symmetric0+1)
	w.consult(t, symmetric0, through)
	w.agree(t)
}

// reached waits until a node reports how others can connect to it, and is healthy.
func (w *world) reached(t *testing.T, node int, state, words string) {
	t.Helper()
	eventually(t, func(ctx context.Context) string {
		p, err := w.clients[node].Peers(ctx)
		if err != nil {
			return err.Error()
		}
		h, err := w.clients[node].Health(ctx)
		if err != nil {
			return err.Error()
		}

		i := slices.IndexFunc(h.Checks, func(c client.Check) bool { return c.Name == "reachability" })
		if i < 0 {
			t.Fatalf("%s has no check of its reachability: %+v", w.hosts[node].name, h)
		}
		if c := h.Checks[i]; p.Reachability.State != state || c.Status != client.Healthy || !strings.HasPrefix(c.Detail, words) {
			return fmt.Sprintf("others can connect to %s: got %q and the check %+v, want %q and %q", w.hosts[node].name, p.Reachability.State, c, state, words)
		}
		return ""
	})
}

// peers returns what a node knows of its peers, and whether another is one of them: a relayed connection does not make it one.
func (w *world) peers(ctx context.Context, node, other int) (p *client.Peers, id string, connected bool, err error) {
	them, err := w.clients[other].Peers(ctx)
	if err != nil {
		return nil, "", false, err
	}
	p, err = w.clients[node].Peers(ctx)
	if err != nil {
		return nil, "", false, err
	}
	return p, them.ID, slices.ContainsFunc(p.Peers, func(q client.Peer) bool { return q.ID == them.ID }), nil
}

// meet waits until two nodes are connected directly.
func (w *world) meet(t *testing.T, a, b int) {
	t.Helper()
	eventually(t, func(ctx context.Context) string {
		p, _, connected, err := w.peers(ctx, a, b)
		if err != nil || !connected {
			return fmt.Sprintf("%s is not connected to %s directly (%v): %+v", w.hosts[a].name, w.hosts[b].name, err, p)
		}
		return ""
	})
}

// miss waits until a node reports that it is connected to another through relays only.
func (w *world) miss(t *testing.T, a, b int) {
	t.Helper()
	eventually(t, func(ctx context.Context) string {
		p, id, connected, err := w.peers(ctx, a, b)
		if connected {
			t.Fatalf("%s is connected to %s directly, which their routers do not allow: %+v", w.hosts[a].name, w.hosts[b].name, p)
		}
		if err != nil || !slices.Contains(p.Reachability.RelayedPeers, id) {
			return fmt.Sprintf("%s does not report that it reaches %s (%s) through relays only (%v): %+v", w.hosts[a].name, w.hosts[b].name, id, err, p)
		}
		return ""
	})
}

// consult runs paradox doctor on a host, and looks for words in what it prints.
func (w *world) consult(t *testing.T, node int, words string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), setupWait)
	defer cancel()
	h := w.hosts[node]
	cmd := exec.CommandContext(ctx, "ip", "netns", "exec", h.name, os.Getenv(binaryEnv), "doctor", "--home", w.node(node), "--api-listen", h.api())
	out, err := cmd.CombinedOutput() // the exit code counts other findings too, such as a clock that cannot be compared
	if !strings.Contains(string(out), words) {
		t.Errorf("paradox doctor at %s: got %v and %s, want %q in it", h.name, err, out, words)
	}
}
