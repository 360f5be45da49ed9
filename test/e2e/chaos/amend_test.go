//go:build linux && (soak || upgrade)

package chaos

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/wire"
)

// approveAmendment submits the approvals of the first three of four members, each to its own node.
func (w *world) approveAmendment(t *testing.T, a network.Amendment) {
	t.Helper()

	var net wire.Network

	w.fetch(t, 0, "/api/network", &net)

	for n, node := range w.nodes[:3] {
		key, err := keys.LoadSolana(filepath.Join(w.home, "nodes", node.Name, "keys", "member.json"), nil)
		if err != nil {
			t.Fatal(err)
		}

		now := time.Now().Unix()
		approval := membership.Sign(key, net.Hash, membership.Approval{
			Epoch: net.Epoch, Change: membership.Change{Amend: &a}, Made: now, Expires: now + intentLife,
		})

		// The adoption can cut off the answer to the last approval.
		if _, err := w.clients[n].Approve(t.Context(), approval.Encode()); err != nil && n < 2 {
			t.Fatalf("the approval of %s: got %v, want it taken", node.Name, err)
		}
	}
}

// inEpoch waits until some nodes take part in an epoch.
func (w *world) inEpoch(t *testing.T, epoch uint32, nodes ...int) {
	t.Helper()
	eventually(t, backWait, func(ctx context.Context) string {
		for _, n := range nodes {
			if net, err := w.clients[n].Network(ctx); err != nil || net.Epoch != epoch {
				return fmt.Sprintf("%s is not in epoch %d; %s", w.nodes[n].Name, epoch, w.standing(ctx))
			}
		}

		return ""
	})
	w.whole(t, nodes)
}
