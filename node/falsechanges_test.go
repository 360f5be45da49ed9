package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/gossip"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// The history of outvotedFounder has one change of members.
const (
	changeHeight = 2
	stateHeight  = 3
)

// outvotedFounder returns a history in which the founder has admitted a heavier member, and so is a past quorum.
func (c *cluster) outvotedFounder() *archived {
	c.t.Helper()

	payer := c.wallet(0, openingFunds)
	payee := c.wallet(1, 0)
	h := c.past(changeHeight-1, payer, payee)

	c.newcomer()

	second := c.file.Members[0]
	second.Name = "second"
	second.Key = publicOf(c.keys[1].Member)
	second.VRF = c.keys[1].VRF.Public()
	second.Weight *= 3

	h.change(append(slices.Clone(c.file.Members), second), c.pay(payer, payee, 10))
	h.grow(c.pay(payer, payee, 10))

	return h
}

// falseChange returns the history's change of members after alter, as the founder alone signs it.
func (h *archived) falseChange(alter func(*ledger.Header)) ledger.Epochs {
	h.c.t.Helper()

	change, err := ledger.ParseHeader(h.epochs[0].Body)
	h.must(err)
	alter(change)

	founder := h.c.keys[0].Member
	sig := ed25519.Sign(founder, ledger.CommitMessage(h.c.net.Hash, change.Instance, 0, change.Digest()))

	return ledger.Epochs{{
		Body:       change.Body(),
		Signatures: []ledger.MemberSignature{{Member: publicOf(founder), Sig: intent.Signature(sig)}},
	}}
}

// alterations are what a past quorum can do to a change while its members stay the true ones.
func alterations() map[string]func(*ledger.Header) {
	return map[string]func(*ledger.Header){
		"a later time":      func(h *ledger.Header) { h.Time += 1 << 30 },
		"an earlier height": func(h *ledger.Header) { h.Height-- },
		"a later height":    func(h *ledger.Header) { h.Height += 1 << 30 },
		"a later cut":       func(h *ledger.Header) { h.Cut.Number += 1 << 30 },
	}
}

func snapshotProtocol() p2p.Protocol {
	return p2p.Protocol{Name: "snapshot/1", MaxResponse: 1 << 30, Timeout: 1 << 50}
}

// offerState starts a peer that claims to keep only very late heights, and answers snapshot/1 with write.
func (c *cluster) offerState(key ed25519.PrivateKey, write func(context.Context, io.Writer) error) *p2p.Host {
	c.t.Helper()

	host, err := p2p.New(c.t.Context(), p2p.Config{
		Key: key, Prefix: c.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"},
	})
	if err != nil {
		c.t.Fatal(err)
	}

	c.t.Cleanup(func() { _ = host.Close() })
	host.HandleDownload(snapshotProtocol(), write)
	host.Handle(p2p.Protocol{Name: "history/1"}, func(context.Context, peer.ID, []byte) ([]byte, error) {
		return canonical.Encode(archive.Info{First: 1 << 19, Height: 1 << 20})
	})

	return host
}

// sending returns the handler that sends a file.
func sending(file []byte) func(context.Context, io.Writer) error {
	return func(_ context.Context, w io.Writer) error {
		_, err := w.Write(file)

		return err
	}
}

// stateFrom downloads a node's snapshot.
func stateFrom(ctx context.Context, client *p2p.Host, from peer.ID) ([]byte, error) {
	r, err := client.Download(ctx, from, snapshotProtocol())
	if err != nil {
		return nil, err
	}

	file, err := io.ReadAll(r)

	return file, errors.Join(err, r.Close())
}

// servedAt returns the first certificate that a node sends from a height on, or nil.
func (h *archived) servedAt(client *p2p.Host, n *running, height uint64) []byte {
	h.c.t.Helper()

	request, err := canonical.Encode(gossip.SyncRequest{From: height, Max: 1})
	h.must(err)

	body, err := client.Request(h.c.t.Context(), n.host.ID(), gossip.SyncProtocol(), request)
	h.must(err)

	var answer gossip.SyncResponse

	h.must(canonical.Decode(body, &answer, canonical.Limits{Nested: 4, List: 64, Pairs: 16}))

	return slices.Concat(answer.Certificates...)
}

// wantWithheld checks that a node gives the change at a height neither to wallets nor to peers.
func (h *archived) wantWithheld(n *running, height uint64) {
	t := h.c.t
	t.Helper()

	if _, err := n.backend.Network(t.Context()); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("the committee: got %v, want %v", err, wire.ErrNotReady)
	}

	client := h.c.offerState(seedKey("client", 0), sending(nil))
	mustConnect(t, client, n.host.Info())

	if got := h.servedAt(client, n, height); got != nil {
		t.Errorf("sync/1: got the certificate %x, want none", got)
	}

	var refusal *p2p.Refusal
	if _, err := stateFrom(t.Context(), client, n.host.ID()); !errors.As(err, &refusal) {
		t.Errorf("snapshot/1: got %v, want a refusal", err)
	}
}

// wantTrueChange waits until a node serves its changes, and checks that they are the history's.
func (h *archived) wantTrueChange(n *running) {
	t := h.c.t
	t.Helper()

	var shown *wire.Network

	h.c.wait("the node shows its committee", func() bool {
		var err error

		shown, err = n.backend.Network(t.Context())

		return err == nil
	})

	if len(shown.Epochs) != 1 || !bytes.Equal(shown.Epochs[0].HeaderBody, h.epochs[0].Body) {
		t.Fatalf("the committee: got the changes %+v, want the vault's one", shown.Epochs)
	}

	client := h.c.offerState(seedKey("client", 1), sending(nil))
	mustConnect(t, client, n.host.Info())

	want := h.epochs[0].Encode()
	if got := h.servedAt(client, n, changeHeight); !bytes.Equal(got, want) {
		t.Errorf("sync/1: got the certificate %x, want %x", got, want)
	}

	if got, err := stateFrom(t.Context(), client, n.host.ID()); err != nil || !bytes.Equal(got, h.snapshot()) {
		t.Errorf("snapshot/1: got %d bytes, %v, want the true snapshot", len(got), err)
	}
}

// The founder offers the true state with a false change. The node refuses it, and takes a stranger's true one.
func TestAPastQuorumsFalseChangeIsNotTaken(t *testing.T) {
	t.Parallel()

	for name, alter := range alterations() {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1)
			h := c.outvotedFounder()
			founder := c.offerState(c.keys[0].Member, sending(h.snapshotWith(h.falseChange(alter))))
			c.peers = founder.Addrs()
			c.observer()

			n := c.nodes[2]

			c.wait("the founder is connected", func() bool { return len(n.host.Peers()) > 0 && n.host.Peers()[0].Version > 0 })
			mustConnect(t, c.offerState(seedKey("honest", 0), sending(h.snapshot())), n.host.Info())
			c.agreed(stateHeight)

			if got, err := n.records.Epochs(1, stateHeight); err != nil || !bytes.Equal(got[0].Body, h.epochs[0].Body) {
				t.Fatalf("got the stored changes %x, %v, want the vault's one", got, err)
			}

			h.wantTrueChange(n)
		})
	}
}

// importWith fills the home of a node with the history's state and other changes, as any release has stored them.
func (h *archived) importWith(i int, changes ledger.Epochs) {
	h.c.t.Helper()

	_, err := snapshot.ImportDir(h.c.dataDir(i), h.c.file, bytes.NewReader(h.snapshot()))
	h.must(err)

	store, err := storage.Open(h.c.dataDir(i), storage.Options{})
	h.must(err)

	_, recs, err := snapshot.OpenState(store)
	h.must(err)

	change, err := ledger.ParseHeader(changes[0].Body)
	h.must(err)
	h.must(recs.DeleteCertificate(changeHeight))
	h.must(recs.PutCertificate(change.Height, &changes[0]))
	h.must(store.Close())
}

func TestAStoredFalseChangeIsWithheldAndReplaced(t *testing.T) {
	t.Parallel()

	for name, alter := range alterations() {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, 1)
			h := c.outvotedFounder()
			forged := h.falseChange(alter)
			header, err := ledger.ParseHeader(forged[0].Body)
			h.must(err)

			c.newcomer()
			h.importWith(2, forged)

			var lies atomic.Int64

			h.archive(0, false, func(context.Context, uint64) [][]byte {
				lies.Add(1)

				return [][]byte{forged[0].Encode()}
			})
			c.start(2)
			c.seen()

			n := c.nodes[2]
			h.wantWithheld(n, header.Height)
			c.wait("a peer has repeated the false change", func() bool { return lies.Load() > 1 })

			h.archive(1, false, h.honest)
			h.wantTrueChange(n)
			c.wait("only the true change is stored", func() bool {
				stored, err := n.records.StoredChanges(t.Context())

				return err == nil && len(stored) == 1 && stored[changeHeight] != nil
			})
		})
	}
}

// A lateView is the vault as a node sees it whose log begins at a state.
type lateView struct {
	*consensustest.View

	start atomic.Uint64
}

func (v *lateView) Events(after, to uint64) ([]ledger.Event, error) {
	if after < v.start.Load() {
		return nil, chain.ErrEarlierEvents
	}

	return v.View.Events(after, to)
}

func TestAChangeWaitsForTheEventThatProvesIt(t *testing.T) {
	c := newCluster(t, 1)
	h := c.outvotedFounder()
	c.newcomer()
	h.importWith(2, h.epochs)

	view := &lateView{View: c.vault.View()}
	view.start.Store(h.state.Cut().Number)

	cfg := c.config(2, true)
	cfg.vault = func() (vaultView, settler) { return view, view }
	h.must(c.startConfig(2, cfg))
	c.seen()
	h.wantWithheld(c.nodes[2], changeHeight)

	view.start.Store(0)
	h.wantTrueChange(c.nodes[2])
}

func TestASnapshotWithAChangeAboveItsHeightIsRefused(t *testing.T) {
	c := newCluster(t, 1)
	h := c.outvotedFounder()
	file := h.snapshotWith(h.falseChange(func(h *ledger.Header) { h.Height = stateHeight }))

	if _, err := snapshot.ImportDir(c.dataDir(1), c.file, bytes.NewReader(file)); !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("got %v, want %v", err, ledger.ErrSnapshot)
	}
}
