package agreement

import (
	"bytes"
	"errors"

	"github.com/phantom-paradox/paradox/intent"
)

// Evidence is two votes of one member that no honest member casts together: the same kind and view with different
// signed bytes, or a commit and a later round change that hides the lock it made.
type Evidence struct{ A, B Vote }

// NewEvidence returns the evidence of two votes in its one order.
func NewEvidence(a, b *Vote) Evidence {
	e := Evidence{A: *a, B: *b}
	if !e.Sorted() {
		e.A, e.B = e.B, e.A
	}
	return e
}

// Sorted reports whether the votes stand in the order of their encodings. Gossip refuses evidence in the other order: it proves nothing
// more.
func (e *Evidence) Sorted() bool {
	a, b := Message{Vote: e.A}, Message{Vote: e.B}
	return bytes.Compare(a.Encode(), b.Encode()) < 0
}

// Verify reports whether the two votes are signed and contradict each other.
func (e *Evidence) Verify(net intent.Hash, verify func(intent.Key, []byte, intent.Signature) bool) error {
	if !e.contradicts() {
		return errors.New("agreement: the votes do not contradict each other")
	}
	for _, v := range []*Vote{&e.A, &e.B} {
		if !verify(v.From, v.SigningBytes(net), v.Sig) {
			return errors.New("agreement: a vote in the evidence is not signed by its member")
		}
	}
	return nil
}

func (e *Evidence) contradicts() bool {
	a, b := &e.A, &e.B
	if a.From != b.From || a.Instance != b.Instance {
		return false
	}
	if a.Kind == b.Kind && a.View == b.View {
		return a.Kind >= Propose && a.Kind <= RoundChange && !sameContent(a, b)
	}
	if a.Kind == RoundChange {
		a, b = b, a
	}
	return hidesLock(a, b)
}

// hidesLock: the commit came first, since no honest member votes below its view, so the round change had to show a lock
// at least as high.
func hidesLock(commit, change *Vote) bool {
	return commit.Kind == Commit && change.Kind == RoundChange && change.View > commit.View &&
		(!change.Locked || change.LockView < commit.View || change.LockView == commit.View && change.Digest != commit.Digest)
}

// sameContent reports whether two votes sign the same bytes. Anyone can change what is outside of them.
func sameContent(a, b *Vote) bool {
	var anyNetwork intent.Hash
	return bytes.Equal(a.SigningBytes(anyNetwork), b.SigningBytes(anyNetwork))
}
