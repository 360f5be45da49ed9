package snapshot

import (
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// A running node can replace its settled state by a newer one. The new state is imported beside the old one, into the other of two buckets,
// and a single write then makes it the node's.

// A Staged state is a snapshot that is imported and verified, and not yet the node's state.
type Staged struct {
	Info
	store  *storage.Store
	states *storage.Bucket
	epochs ledger.Epochs
	cert   *ledger.Certificate
}

// Stage imports a snapshot beside the settled state. It replaces what an earlier call has staged.
func Stage(store *storage.Store, f *network.File, r io.Reader) (*Staged, error) {
	return StageWithin(store, f, r, math.MaxUint64)
}

// ErrNoRoom means that a state takes more of the disk than it may.
var ErrNoRoom = errors.New("the state does not fit on the disk")

// keyOverhead is about what the database stores with a key, beside its value: the bucket, a version and lengths.
const keyOverhead = 32

// StageWithin is Stage for a state that may take at most room bytes. It counts what is stored, which with the
// derived keys can be several times what is read.
func StageWithin(store *storage.Store, f *network.File, r io.Reader, room uint64) (*Staged, error) {
	spare, err := spareBucket(store)
	if err != nil {
		return nil, err
	}
	if err := clearState(store, spare); err != nil {
		return nil, fmt.Errorf("clearing an earlier state: %w", err)
	}
	s, err := read(f, r, &bounded{filling: filling{store, spare}, room: room})
	if err != nil {
		return nil, errors.Join(err, clearState(store, spare))
	}
	s.store, s.states = store, spare
	return s, nil
}

// bounded is a filling that refuses the write which would exceed its room.
type bounded struct {
	filling
	room, used uint64
}

func (b *bounded) Apply(list []ledger.Change) error {
	for _, c := range list {
		b.used += uint64(len(c.Key) + len(c.Value) + keyOverhead)
	}
	if b.used > b.room {
		return fmt.Errorf("%w: it may take %d bytes", ErrNoRoom, b.room)
	}
	return b.filling.Apply(list)
}

// State returns the staged state.
func (s *Staged) State(f *network.File) (*ledger.State, error) { return ledger.Load(f, s.states) }

// Epochs returns the snapshot's changes of members. Only their signatures are verified.
func (s *Staged) Epochs() ledger.Epochs { return s.epochs }

// Commit makes the staged state the node's, durably. It returns the bucket of the state and the certificate of its height. The caller must
// write the old state no more.
func (s *Staged) Commit() (*storage.Bucket, *ledger.Certificate, error) {
	_, recs, err := OpenState(s.store)
	if err != nil {
		return nil, nil, err
	}
	if err := recs.FinishImport(s.epochs, s.cert, s.states.Name()); err != nil {
		return nil, nil, fmt.Errorf("taking over the state of height %d: %w", s.Height, err)
	}
	return s.states, s.cert, nil
}

// Settled returns the settled state of a node. Only its engine may change it meanwhile.
func Settled(store *storage.Store, f *network.File) (*ledger.State, error) {
	states, _, err := OpenState(store)
	if err != nil {
		return nil, err
	}
	state, err := ledger.Load(f, states)
	if err != nil {
		return nil, fmt.Errorf("loading the settled state: %w", err)
	}
	return state, nil
}

// DeleteUnusedState deletes a state that was replaced, or staged and not taken. No part of the node may read it any more.
func DeleteUnusedState(store *storage.Store) error {
	spare, err := spareBucket(store)
	if err != nil {
		return err
	}
	return clearState(store, spare)
}

// spareBucket returns the bucket that does not hold the settled state.
func spareBucket(store *storage.Store) (*storage.Bucket, error) {
	states, _, err := OpenState(store)
	if err != nil {
		return nil, err
	}
	name := stateBucket
	if states.Name() == stateBucket {
		name = secondBucket
	}
	return openStates(store, name)
}
