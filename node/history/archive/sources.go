package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/backoff"
)

// A state is proved only by its last byte, and anyone can send well-formed elements without end. So strangers are
// asked last, and a download ends as soon as a peer of a better rank begins to send.

const (
	// reliefPause lies between two attempts to get the state from a peer of a better rank while another sends.
	reliefPause = 2 * time.Second
	// firstTurn is how long a stranger may send in the first pass over the peers. Each further pass multiplies
	// that by turnGrowth, so an endless state costs about as much time as the true one.
	firstTurn  = 15 * time.Second
	turnGrowth = 4
)

// ErrNoState means that no peer gave a state that is new enough.
var ErrNoState = errors.New("no peer gives a newer state")

// State passes the settled states of peers to take, one after the other, until it takes one. It asks those that
// have settled at least a height, members first.
func (d *Finder) State(ctx context.Context, height uint64, take func(io.Reader) error) error {
	d.refresh(ctx)

	return d.stateUntil(ctx, height, time.Time{}, take)
}

// refresh asks the connected peers what they keep. What they have told can be a minute old.
func (d *Finder) refresh(ctx context.Context) { d.add(d.askAll(ctx, d.connected())) }

// stateUntil is State for the peers as they are known, with a deadline for strangers. The zero time means none.
func (d *Finder) stateUntil(ctx context.Context, height uint64, deadline time.Time, take func(io.Reader) error) error {
	for turn := cmp.Or(d.turn, firstTurn); ; turn = min(turn*turnGrowth, snapshotTime) {
		s := &stateSearch{finder: d, height: height, deadline: deadline, turn: turn, take: take}
		if err := s.run(ctx); err == nil || !s.cutShort || turn == snapshotTime || ctx.Err() != nil {
			return err
		}

		// A peer answers that it is busy until it has noticed the end of its last turn.
		if err := backoff.Sleep(ctx, reliefPause); err != nil {
			return err
		}

		d.refresh(ctx)
	}
}

// run asks the known peers, one after the other, until the state of one is taken.
func (s *stateSearch) run(ctx context.Context) error {
	d := s.finder
	s.failures = fmt.Errorf("%w of height %d or above", ErrNoState, s.height)

	var strangers []peer.ID

	for _, p := range d.known() {
		switch {
		case p.Height < s.height:
		case d.rank(p.ID) == rankStranger:
			strangers = slices.Insert(strangers, rand.IntN(len(strangers)+1), p.ID)
		case s.untilRelieved(ctx, p.ID):
			return nil
		}
	}

	for _, id := range strangers {
		if s.untilRelieved(ctx, id) {
			return nil
		}
	}

	return errors.Join(s.failures, ctx.Err())
}

// A stateSearch is one pass over the peers. Its methods that return a bool report whether a state was taken.
type stateSearch struct {
	finder   *Finder
	height   uint64
	deadline time.Time
	turn     time.Duration
	take     func(io.Reader) error

	failures error
	// refused has the peers that have sent a state which was not taken.
	refused []peer.ID
	// cutShort is set if a stranger was still sending at the end of its turn.
	cutShort bool
}

// An offer is a download that a peer has begun to send.
type offer struct {
	from peer.ID
	body io.ReadCloser
}

func (s *stateSearch) from(ctx context.Context, id peer.ID) bool {
	body, err := s.finder.Host.Download(ctx, id, snapshotProtocol())
	if err != nil {
		s.failures = errors.Join(s.failures, err)

		return false
	}

	return s.read(offer{id, body})
}

func (s *stateSearch) read(o offer) bool {
	err := errors.Join(s.take(o.body), o.body.Close())
	if err != nil {
		s.failures = errors.Join(s.failures, fmt.Errorf("peer %s: %w", o.from, err))
		s.refused = append(s.refused, o.from)
	}

	return err == nil
}

// untilRelieved downloads a peer's state, unless one of a better rank offers its own meanwhile.
func (s *stateSearch) untilRelieved(ctx context.Context, id peer.ID) bool {
	rank := s.finder.rank(id)

	limit := s.limitOf(rank)
	if limit <= 0 {
		return false
	}

	sending, interrupt := context.WithTimeout(ctx, limit)
	defer interrupt()

	relieving, stop := context.WithCancel(ctx)
	defer stop()

	relief := make(chan *offer, 1)
	refused := slices.Clone(s.refused)

	go func() {
		defer interrupt()

		relief <- s.awaitRelief(relieving, sending, rank, refused)
	}()

	taken := s.from(sending, id)
	if taken {
		stop() // This also ends an offer that has just been made.
	}

	if rank == rankStranger && errors.Is(sending.Err(), context.DeadlineExceeded) {
		s.cutShort = true
	}

	interrupt()

	o := <-relief

	return taken || (o != nil && s.read(*o))
}

// limitOf returns how long a peer of a rank may send.
func (s *stateSearch) limitOf(rank int) time.Duration {
	switch {
	case rank != rankStranger:
		return snapshotTime
	case s.deadline.IsZero():
		return s.turn
	default:
		return min(s.turn, time.Until(s.deadline))
	}
}

// awaitRelief returns the first offer of a peer of a better rank that is not among the refused ones, or nil
// when sending ends. The offer ends with ctx.
func (s *stateSearch) awaitRelief(ctx, sending context.Context, rank int, refused []peer.ID) *offer {
	d := s.finder

	for backoff.Sleep(sending, reliefPause) == nil {
		better := slices.DeleteFunc(d.connected(), func(id peer.ID) bool {
			return d.rank(id) >= rank || slices.Contains(refused, id)
		})

		for _, p := range d.askAll(sending, better) {
			if p.Height < s.height || sending.Err() != nil {
				continue
			}

			if body, err := d.Host.Download(ctx, p.ID, snapshotProtocol()); err == nil {
				return &offer{p.ID, body}
			}
		}
	}

	return nil
}
