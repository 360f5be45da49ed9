// Package blocks is the embedded IPFS node as the other parts of a node use it: blocks by the CIDs of package ledger, pinned by
// owners, here and at remote pinning services. It imports storage, p2p for peer ids, and no other part of the node; each user declares the
// interface that it needs.
package blocks

import (
	"context"
	"fmt"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

// FetchTimeout bounds one fetch. It is longer than any view, so that it is the view that ends a round.
const FetchTimeout = 90 * time.Second

// An Admit function is asked about a block that a peer sent, before it is stored; an error refuses it and ends the fetch.
type Admit = func(c ledger.CID, size int) error

// A Store is the embedded IPFS node. It is safe for concurrent use.
type Store struct{ ipfs *storage.IPFS }

// New wraps an IPFS node.
func New(ipfs *storage.IPFS) *Store { return &Store{ipfs} }

// ToCID parses a binary CID.
func ToCID(c ledger.CID) (cid.Cid, error) {
	id, err := cid.Cast([]byte(c))
	if err != nil {
		return cid.Undef, fmt.Errorf("a CID of %d bytes: %w", len(c), err)
	}
	return id, nil
}

func toCIDs(list []ledger.CID) ([]cid.Cid, error) {
	out := make([]cid.Cid, len(list))
	for i, c := range list {
		var err error
		if out[i], err = ToCID(c); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Put stores a block, pinned by owner, and announces it to the network.
func (s *Store) Put(ctx context.Context, owner string, data []byte) (ledger.CID, error) {
	ids, err := s.ipfs.PutPinned(ctx, owner, data)
	if err != nil {
		return "", err
	}
	s.ipfs.Provide(ids...)
	return ledger.CID(ids[0].Bytes()), nil
}

// PutUnannounced does what Put does, but tells the DHT nothing. It is for bundles: every node stores each of them, and an announcement is a walk
// through the DHT. A node that has found a batch's root asks the same peer for its bundles.
//
// A small block reaches the disk with the store's next commit, and so no later than a vote for it.
func (s *Store) PutUnannounced(ctx context.Context, owner string, data []byte) (ledger.CID, error) {
	ids, err := s.ipfs.PutDeferred(ctx, owner, data)
	if err != nil {
		return "", err
	}
	return ledger.CID(ids[0].Bytes()), nil
}

// Get reads a block of this node's own.
func (s *Store) Get(ctx context.Context, c ledger.CID) ([]byte, error) {
	id, err := ToCID(c)
	if err != nil {
		return nil, err
	}
	return s.ipfs.Get(ctx, id)
}

// Fetch gets blocks from the local store or else from peers or gateways, asking the node of the member key from first. The node asks admit
// about each block that it fetches; nil admits all.
func (s *Store) Fetch(ctx context.Context, from intent.Key, admit Admit, list ...ledger.CID) ([][]byte, error) {
	o := storage.FetchOptions{Timeout: FetchTimeout}
	if admit != nil {
		o.Admit = func(id cid.Cid, size int) error { return admit(ledger.CID(id.Bytes()), size) }
	}
	return s.fetch(ctx, from, o, list)
}

// PeekFromPeers gets one block that a stranger names, and does not store it. It asks no gateway, because invented
// CIDs would use up the requests that a gateway allows.
func (s *Store) PeekFromPeers(ctx context.Context, from peer.ID, c ledger.CID) ([]byte, error) {
	id, err := ToCID(c)
	if err != nil {
		return nil, err
	}
	o := storage.FetchOptions{Timeout: FetchTimeout, PeersOnly: true, Peers: []peer.AddrInfo{{ID: from}}}
	return s.ipfs.Peek(ctx, id, o)
}

func (s *Store) fetch(ctx context.Context, from intent.Key, o storage.FetchOptions, list []ledger.CID) ([][]byte, error) {
	if len(list) == 0 {
		return nil, nil
	}
	ids, err := toCIDs(list)
	if err != nil {
		return nil, err
	}

	if id, err := p2p.PeerID(from[:]); err == nil {
		o.Peers = append(o.Peers, peer.AddrInfo{ID: id})
	}
	return s.ipfs.FetchMany(ctx, ids, o)
}

// DeleteUnpinned deletes blocks that are not pinned.
func (s *Store) DeleteUnpinned(ctx context.Context, list ...ledger.CID) error {
	ids, err := toCIDs(list)
	if err != nil {
		return err
	}
	return s.ipfs.DeleteUnpinned(ctx, ids...)
}

// Pin keeps blocks until every owner that pinned them has unpinned them.
func (s *Store) Pin(owner string, list ...ledger.CID) error {
	ids, err := toCIDs(list)
	if err != nil {
		return err
	}
	return s.ipfs.Pin(owner, ids...)
}

// Unpin ends the pins of an owner.
func (s *Store) Unpin(owner string, list ...ledger.CID) error {
	ids, err := toCIDs(list)
	if err != nil {
		return err
	}
	return s.ipfs.Unpin(owner, ids...)
}

// Pins visits the blocks that an owner pins, until fn returns false.
func (s *Store) Pins(owner string, fn func(ledger.CID) bool) error {
	return s.ipfs.PinsOf(owner, func(id cid.Cid) bool { return fn(ledger.CID(id.Bytes())) })
}
