package storage

import (
	"bytes"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ipfs/boxo/bitswap/message"
	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"
)

func TestOthersAreAskedOnlyForWhatTheHintedPeerLacks(t *testing.T) {
	ctx := testContext(t)
	here, hinted, other := newHost(t), newHost(t), newHost(t)
	own, leader, bystander := newIPFS(t, here, nil), newIPFS(t, hinted, nil), newIPFS(t, other, nil)
	check(t, here.Connect(ctx, info(hinted)))
	check(t, here.Connect(ctx, info(other)))
	root, bundle := bytestring(200, 1), bytestring(200, 2)
	_, err := leader.PutPinned(ctx, "test", root)
	check(t, err)
	_, err = bystander.PutPinned(ctx, "test", root, bundle)
	check(t, err)

	o := FetchOptions{Peers: []peer.AddrInfo{{ID: hinted.ID()}}}
	for _, c := range []struct {
		data  []byte
		asked bool
	}{{root, false}, {bundle, true}} {
		got, err := own.Fetch(ctx, CIDOf(c.data), o)
		if err != nil || !bytes.Equal(got, c.data) {
			t.Fatalf("got %d bytes, %v, want the block", len(got), err)
		}
		stat, err := bystander.bitswap.Stat()
		check(t, err)
		if asked := stat.MessagesReceived > 0; asked != c.asked {
			t.Errorf("the other peer was asked: got %t, want %t", asked, c.asked)
		}
	}
}

type senderFunc func(peer.ID)

func (f senderFunc) SendMessage(_ context.Context, p peer.ID, _ message.BitSwapMessage) error {
	f(p)
	return nil
}

func TestASilentPeerIsAwaitedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDirectRequests(senderFunc(func(peer.ID) {}))
		wait := func(p peer.ID) time.Duration {
			began := time.Now()
			check(t, d.ask(t.Context(), p, []cid.Cid{CIDOf(nil)}, nil))
			return time.Since(began)
		}

		first, second, other := wait("frozen"), wait("frozen"), wait("other")
		<-time.After(silentFor)
		got := [...]time.Duration{first, second, other, wait("frozen")}
		if want := [...]time.Duration{directTimeout, 0, directTimeout, directTimeout}; got != want {
			t.Errorf("got waits of %v, want %v", got, want)
		}
	})
}

func TestOnlyTheAskedPeersAnswersCountAndEachOnce(t *testing.T) {
	wanted, unwanted := blocks.NewBlock([]byte("wanted")), blocks.NewBlock([]byte("unwanted"))
	var d *directRequests
	d = newDirectRequests(senderFunc(func(p peer.ID) {
		denial, answer := message.New(false), message.New(false)
		denial.AddDontHave(wanted.Cid())
		answer.AddBlock(wanted)
		answer.AddBlock(unwanted)
		d.MessageReceived("stranger", denial)
		d.MessageReceived(p, answer)
		d.MessageReceived(p, answer)
	}))

	var got []string
	check(t, d.ask(t.Context(), "leader", []cid.Cid{wanted.Cid()}, func(b blocks.Block) error {
		got = append(got, string(b.RawData()))
		return nil
	}))
	if len(got) != 1 || got[0] != "wanted" || len(d.open) != 0 {
		t.Errorf("got the blocks %q and %d open requests, want the wanted one and none", got, len(d.open))
	}
}

func TestABlockAndItsPinAreOneCommit(t *testing.T) {
	f := newIPFS(t, newHost(t), nil)
	before := f.cfg.Store.db.MaxVersion()
	_, err := f.PutPinned(testContext(t), "test", bytestring(200, 1))
	check(t, err)
	if got := f.cfg.Store.db.MaxVersion() - before; got != 1 {
		t.Errorf("got %d commits, want 1", got)
	}
}
