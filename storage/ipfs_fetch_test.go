package storage

import (
	"context"
	"errors"
	"testing"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
)

// A lateParent is a context that ends as soon as it has a child, and does not tell the child. It holds the moment in
// which a context has cancelled only some of its children.
type lateParent struct {
	context.Context

	end func()
}

// Value hides the embedded context, with which a child would register directly.
func (lateParent) Value(any) any { return nil }

func (p lateParent) AfterFunc(func()) func() bool {
	p.end()
	return func() bool { return true }
}

func TestAFetchThatItsCallerEndsDoesNotReportAMissingBlock(t *testing.T) {
	f := newIPFS(t, newHost(t), nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	fromPeers := make(chan blocks.Block)
	close(fromPeers)

	missing := map[cid.Cid]bool{CIDOf([]byte("withheld")): true}

	err := f.receive(lateParent{Context: ctx, end: cancel}, missing, fromPeers, f.gateways, FetchOptions{})
	if !errors.Is(err, context.Canceled) || errors.Is(err, ErrNotFound) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
