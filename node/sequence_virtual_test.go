package node

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
)

var sequenceCount = flag.Uint64("sequences", 30, "how many seeds TestSequencesInVirtualTime runs, from -sequence on")

// TestSequencesInVirtualTime runs the drawn sequences with the Go client and a whole node that is the only member.
// Connections are in memory and waiting is free, so sessions can also expire.
func TestSequencesInVirtualTime(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	for seed := *sequenceSeed; seed < *sequenceSeed+*sequenceCount; seed++ {
		mode := sequenceModes[seed%uint64(len(sequenceModes))]

		t.Run(fmt.Sprint(seed, "-", mode), func(t *testing.T) {
			inVirtualTime(t, mode, func(s *sequence) { s.run(rand.NewPCG(seed, 0)) })
		})
	}
}

func inVirtualTime(t *testing.T, mode string, test func(*sequence)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		// A cluster makes a *testing.T parallel, which a bubble does not allow.
		c := newClusterWith(struct{ testing.TB }{t}, 1, paramsOf(mode, 1))
		c.memory = &memnet.Network{}

		test(sequenceOn(t, c, newGoDevice))
	})
}

func (s *sequence) context() context.Context { return memnet.With(s.t.Context(), s.memory) }

// outliveSession lets a key bid under a session that then expires, and opens the next one.
func (s *sequence) outliveSession() {
	if s.memory == nil {
		return // It would take a minute of real time.
	}

	user := s.stranger()
	lifetime := 30 + s.Int64N(30)

	s.revoke(user)
	s.nextSecond()
	s.settles(user, order{Do: "open", Amount: sessionLimit, Lifetime: lifetime})
	s.nextSecond()

	b := &bid{bidder: user, byKey: true, price: 1 + s.Uint64N(sessionLimit)}
	s.place(b)

	for range lifetime {
		s.nextSecond()
	}

	s.model.revoke(user)
	s.spend(user)
	s.open(user, 1)
	s.force(b)
}
