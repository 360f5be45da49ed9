package storage

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"github.com/ipfs/boxo/bitswap/message"
	pb "github.com/ipfs/boxo/bitswap/message/pb"
	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"
)

// A bitswap session asks every peer for a block, and then cancels with each. If all nodes fetch the
// root of every batch that way, the messages grow with the square of their number. So a fetch first
// asks only the peer that it was told of, in bitswap's own messages.

const (
	// directTimeout is how long a peer that was asked alone may stay silent before all others are asked.
	directTimeout = time.Second
	// silentFor is how long a peer that stayed silent is not asked alone again.
	silentFor = 30 * time.Second
	// maxSilent bounds the peers whose silence is remembered.
	maxSilent = 64
	// maxDirect bounds the blocks that a peer is asked for alone, and so the answers held in memory.
	maxDirect = 64
)

// A bitswapSender sends single bitswap messages.
type bitswapSender interface {
	SendMessage(context.Context, peer.ID, message.BitSwapMessage) error
}

// directRequests asks single peers for blocks. It is bitswap's tracer, which is how it sees the answers.
type directRequests struct {
	sender bitswapSender

	mu     sync.Mutex
	open   []*directRequest // at most maxFetches
	silent *simplelru.LRU[peer.ID, time.Time]
}

// A directRequest is an open request to one peer.
type directRequest struct {
	peer       peer.ID
	unanswered map[cid.Cid]bool
	answers    chan blocks.Block // has capacity for all; nil stands for a block that the peer lacks
}

func newDirectRequests(sender bitswapSender) *directRequests {
	silent, _ := simplelru.NewLRU[peer.ID, time.Time](maxSilent, nil) // it fails for sizes below one only
	return &directRequests{sender: sender, silent: silent}
}

// ask requests blocks from one peer, and calls take for each that it sends. It returns when the peer has
// answered for all of them or is silent for directTimeout. The only errors are those of take.
func (d *directRequests) ask(ctx context.Context, p peer.ID, ids []cid.Cid, take func(blocks.Block) error) error {
	r := &directRequest{peer: p, unanswered: map[cid.Cid]bool{}, answers: make(chan blocks.Block, len(ids))}
	wants := message.New(false)
	for _, id := range ids {
		r.unanswered[id] = true
		wants.AddEntry(id, 1, pb.Message_Wantlist_Block, true)
	}
	if !d.begin(r) {
		return nil
	}
	defer d.end(r)

	wait, cancel := context.WithTimeout(ctx, directTimeout)
	defer cancel()
	sent := d.sender.SendMessage(wait, p, wants) == nil

	for left := len(ids); sent && left > 0; left-- {
		select {
		case b := <-r.answers:
			if b == nil {
				continue
			}
			if err := take(b); err != nil {
				return err
			}
		case <-wait.Done():
			sent = false
		}
	}

	if !sent && ctx.Err() == nil {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.silent.Add(p, time.Now())
	}
	return nil
}

// begin opens a request, unless its peer was silent a short time ago.
func (d *directRequests) begin(r *directRequest) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if at, ok := d.silent.Peek(r.peer); ok && time.Since(at) < silentFor {
		return false
	}
	d.open = append(d.open, r)
	return true
}

func (d *directRequests) end(r *directRequest) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open = slices.DeleteFunc(d.open, func(open *directRequest) bool { return open == r })
}

// MessageReceived passes a peer's answers to the open requests. Bitswap computes the CID of a received
// block from its data, so a block that is passed on is the one that was asked for.
func (d *directRequests) MessageReceived(from peer.ID, m message.BitSwapMessage) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, r := range d.open {
		if r.peer != from {
			continue
		}
		for _, b := range m.Blocks() {
			r.answer(b.Cid(), b)
		}
		for _, id := range m.DontHaves() {
			r.answer(id, nil)
		}
	}
}

// MessageSent completes bitswap's tracer.
func (*directRequests) MessageSent(peer.ID, message.BitSwapMessage) {}

func (r *directRequest) answer(id cid.Cid, b blocks.Block) {
	if r.unanswered[id] {
		delete(r.unanswered, id)
		r.answers <- b
	}
}
