package succession

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/storage"
)

// maxAhead is how far an operator's clock may be ahead of a node's, in seconds.
const maxAhead = 60

// Reasons for refusing a statement.
var (
	ErrStranger = errors.New("it is of no member")
	ErrKnown    = errors.New("it is known, or a newer one of this member is")
	ErrTime     = errors.New("its time is ahead of this node's clock")
)

// An Announcement is a successor that a quorum of the weight has named.
type Announcement struct {
	Successor  Successor
	Statements []*Statement // which prove it
	Weight     uint32       // of the members that made them
}

// Announced returns what verified statements announce to these members, at most one of each member. It returns nil if no quorum names the same successor.
func Announced(list []*Statement, members []network.Member) *Announcement {
	found := map[Successor]*Announcement{}
	for _, s := range list {
		i := network.IndexOf(members, s.From)
		if i < 0 || s.Successor == (Successor{}) {
			continue
		}
		a := found[s.Successor]
		if a == nil {
			a = &Announcement{Successor: s.Successor}
			found[s.Successor] = a
		}

		if slices.ContainsFunc(a.Statements, func(o *Statement) bool { return o.From == s.From }) {
			continue
		}
		a.Statements, a.Weight = append(a.Statements, s), a.Weight+uint32(members[i].Weight)
		if network.IsQuorum(a.Weight, members) {
			return a
		}
	}
	return nil
}

// bucketName is the bucket of the statements. It is part of the format of a data directory.
const bucketName = "successor"

// Statements holds the newest statement of each member, on disk. It is safe for concurrent use.
type Statements struct {
	net    intent.Hash
	bucket *storage.Bucket

	mu   sync.Mutex
	held map[intent.Key]*Statement
}

// Open opens the statements of a data directory.
func Open(store *storage.Store, net intent.Hash) (*Statements, error) {
	bucket, err := store.Bucket(bucketName)
	if err != nil {
		return nil, fmt.Errorf("opening the statements on a successor: %w", err)
	}
	s := &Statements{net: net, bucket: bucket, held: map[intent.Key]*Statement{}}

	var bad error
	err = bucket.Iterate(nil, func(_, v []byte) bool {
		var x *Statement
		if x, bad = Parse(v); bad == nil {
			s.held[x.From] = x
		}
		return bad == nil
	})
	if err := errors.Join(err, bad); err != nil {
		return nil, fmt.Errorf("reading the statements on a successor: %w", err)
	}
	return s, nil
}

// Add keeps a statement, durably, if a member has signed it and it is newer than the member's last. It forgets those of keys that are no members any more, so
// that no more are held than there are members.
func (s *Statements) Add(x *Statement, members []network.Member, clock int64) error {
	if network.IndexOf(members, x.From) < 0 {
		return fmt.Errorf("succession: %w: %s", ErrStranger, x.From)
	}
	if x.Made > clock+maxAhead {
		return fmt.Errorf("succession: %w by %d s", ErrTime, x.Made-clock)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.held[x.From]; old != nil && old.Made >= x.Made {
		return fmt.Errorf("succession: %w", ErrKnown)
	}
	if err := x.Verify(s.net); err != nil {
		return err
	}
	if err := s.bucket.Set(x.From[:], x.Encode(), storage.Durable); err != nil {
		return fmt.Errorf("keeping a statement on the successor: %w", err)
	}
	s.held[x.From] = x

	for key := range s.held {
		if network.IndexOf(members, key) >= 0 {
			continue
		}
		if err := s.bucket.Delete(key[:], storage.Buffered); err != nil {
			return fmt.Errorf("forgetting a statement on the successor: %w", err)
		}
		delete(s.held, key)
	}
	return nil
}

// All returns the statements of these members, sorted by key.
func (s *Statements) All(members []network.Member) []*Statement {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []*Statement
	for key, x := range s.held {
		if network.IndexOf(members, key) >= 0 {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(a, b *Statement) int { return bytes.Compare(a.From[:], b.From[:]) })
	return out
}
