package node

import (
	"bytes"
	"errors"
	"os"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// A revokedKey is a network on which a wallet has revoked a key. Before that it signed two more sessions: spare for
// that key, and valid for another.
type revokedKey struct {
	*cluster

	spare, valid *intent.Signed
}

func newRevokedKey(c *cluster) *revokedKey {
	for i := range c.nodes {
		c.start(i)
	}

	ann := c.wallet(0, 1000)
	session := func(key int) *intent.Signed {
		return c.sign(ann, intent.Intent{
			Kind: intent.Session, To: new(publicOf(seedKey("session", key))), Mint: &c.file.Mints[0].Mint,
			MaxVolume: 25, Actions: []intent.Action{"pay"},
		})
	}

	c.seen()
	c.settled(c.take(0, session(0)))

	r := &revokedKey{cluster: c, spare: session(0), valid: session(1)}
	c.settled(c.take(0, c.sign(ann, intent.Intent{Kind: intent.Revoke, To: r.spare.To})))

	return r
}

func (r *revokedKey) must(err error) {
	r.t.Helper()

	if err != nil {
		r.t.Fatal(err)
	}
}

// restore replaces a node's home by its snapshot.
func (r *revokedKey) restore(node int) {
	r.halt(node)

	var state bytes.Buffer

	home := r.config(node, false).Settings
	_, err := snapshot.ExportDir(home.DataDir(), r.file, &state)
	r.must(errors.Join(err, os.RemoveAll(home.Home)))

	_, err = snapshot.ImportDir(r.dataDir(node), r.file, &state)
	r.must(err)
}

func (r *revokedKey) isMissingCutoffs() bool {
	missing, err := r.nodes[0].records.MissingCutoffs()
	r.must(err)

	return missing.Height != 0
}

// wantOnlyTheValidSession submits both sessions in one bundle.
func (r *revokedKey) wantOnlyTheValidSession() {
	r.t.Helper()
	r.seen()

	ids := r.take(0, r.spare, r.valid)
	r.settled(ids[1:])
	r.wait("the cutoffs are recovered", func() bool { return !r.isMissingCutoffs() })

	got, err := r.nodes[0].backend.Intent(r.t.Context(), ids[0])
	if err != nil || got.Pending == nil || !got.Pending.Stalled {
		r.t.Errorf("the spare session: got %+v, %v, want it stalled", got, err)
	}
}

// The write of a height precedes its status, and the pool loses its intents last. A sale supersedes its own ask, so in
// that moment the buy would be reported as ask_taken.
func TestAnIntentWhoseHeightIsBeingWrittenIsNotStalled(t *testing.T) {
	r := newRevokedKey(newCluster(t, 1))
	r.wantOnlyTheValidSession()

	id, err := r.spare.ID(r.net)
	r.must(err)

	n := r.nodes[0]
	write := n.store.Batch()
	r.must(n.records.SetOutcome(write, id, records.IntentOutcome{State: outcome.Settled, Height: 4}))
	r.must(write.Commit(storage.Buffered))

	got, err := n.backend.Intent(t.Context(), id)
	r.must(err)

	if got.Pending != nil && got.Pending.Stalled {
		t.Errorf("got %+v, want it not stalled", got.Pending)
	}
}

func TestAMoveCarriesTheCutoffs(t *testing.T) {
	for name, isStopped := range map[string]bool{"stopped": true, "running": false} {
		t.Run(name, func(t *testing.T) {
			r := newRevokedKey(newCluster(t, 1))
			home := r.config(0, false).Settings
			home.Admin.Listen = r.nodes[0].admin.Addr().String()
			r.writeKeys(0, home.KeyDir())

			if isStopped {
				r.halt(0)
			}

			var file bytes.Buffer

			pass := func(string) (string, error) { return "some words", nil }

			r.must(move.Out(t.Context(), home, r.file, move.Sealing{Passphrase: "some words", Work: 4}, &file))
			r.halt(0)
			r.must(errors.Join(move.Check(bytes.NewReader(file.Bytes()), pass), os.RemoveAll(home.Home)))

			_, _, err := move.Options{WithoutHistory: true}.In(home, r.file, &file, pass)
			r.must(errors.Join(err, r.startConfig(0, r.config(0, false))))

			if r.isMissingCutoffs() {
				t.Error("got missing cutoffs, want none")
			}

			r.wantOnlyTheValidSession()
		})
	}
}

func TestAMemberGetsTheCutoffsOfItsSnapshotFromAnother(t *testing.T) {
	r := newRevokedKey(newCluster(t, 2))
	r.restore(0)
	r.start(0)
	r.wantOnlyTheValidSession()
}

// aloneAfterARevoke runs a test with one member in virtual time, with a window and without.
func aloneAfterARevoke(t *testing.T, test func(*revokedKey)) {
	needs.Time(t)

	for _, mode := range []string{"plain", "prompt"} {
		inBubble(t, func(t *testing.T) {
			c := newClusterWith(struct{ testing.TB }{t}, 1, paramsOf(mode, 1))
			c.memory = &memnet.Network{}
			test(newRevokedKey(c))
		})
	}
}

func TestTheOnlyMemberGetsTheCutoffsFromBesideItsSnapshot(t *testing.T) {
	aloneAfterARevoke(t, func(r *revokedKey) {
		var file bytes.Buffer

		r.halt(0)

		home := r.config(0, false).Settings
		r.must(move.WriteCutoffs(r.t.Context(), home, r.file, &file))
		r.restore(0)
		r.must(move.ImportCutoffs(home, r.file, &file))
		r.start(0)
		r.wantOnlyTheValidSession()
	})
}

func TestWhatNobodyCanJudgeWaitsOnlyForObservers(t *testing.T) {
	aloneAfterARevoke(t, func(r *revokedKey) {
		r.restore(0)
		r.start(0)

		payment := r.pay(r.wallet(1, 1000), r.wallet(2, 0), 5)
		r.seen()

		began := time.Now()
		ids := r.take(0, r.valid, payment)
		r.settled(ids[1:])

		if r.nodes[0].records.HasOutcome(ids[0]) {
			r.t.Error("got the old session settled with the payment, want it deferred")
		}

		r.settled(ids)

		if got := time.Since(began); got > time.Minute {
			r.t.Errorf("got the session settled after %s of virtual time, want at most a minute", got)
		}
	})
}
