package node

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// virtualLength is the number of steps of a seed.
const virtualLength = 20

// One in tokenSeeds seeds also sells tokens, which takes two windows of nonces.
const tokenSeeds = 28

// One in mintSeeds seeds also has a key pay in two mints, and keys pay fees up to their limits.
const mintSeeds = 10

// TestSequencesInVirtualTime runs the drawn sequences with the Go client and a whole node that is the only member.
// Connections are in memory and waiting is free, so sessions can also expire.
func TestSequencesInVirtualTime(t *testing.T) {
	needs.Time(t)

	for seed := range testseed.Range(t, 1, 30) {
		mode := sequenceModes[seed%uint64(len(sequenceModes))]

		t.Run(fmt.Sprint(seed, "-", mode), func(t *testing.T) {
			inVirtualTime(t, mode+sharesOf(seed), func(s *sequence) {
				s.prunes = seed%2 == 0
				s.run(rand.NewPCG(seed, 0))
			})
		})

		withSecondMint := func(name string, story func(*sequence)) {
			t.Run(fmt.Sprint(seed, "-", mode, "-", name), func(t *testing.T) {
				inVirtualTime(t, mode+withTokens+sharesOf(seed), func(s *sequence) {
					s.Rand = rand.New(rand.NewPCG(seed, 0))
					story(s)
				})
			})
		}

		if seed%tokenSeeds == 0 {
			withSecondMint("tokens", (*sequence).sellTokens)
		}

		if seed%mintSeeds == 0 {
			withSecondMint("mints", (*sequence).payInTwoMints)
			withSecondMint("fees", (*sequence).payToTheLimit)
		}
	}
}

// inBubble is synctest.Test for tests that open a store, and panics in a parallel test.
//
// A child process that another test starts inherits Badger's locks and keeps them until its exec. A store waits two
// seconds for such a lock, but in a bubble those pass at once.
func inBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	t.Chdir(".") // The testing package refuses this in a parallel test.

	synctest.Test(t, test)
}

func inVirtualTime(t *testing.T, mode string, test func(*sequence)) {
	t.Helper()

	var royalty uint64

	mode, hasShares := strings.CutSuffix(mode, withShares)
	if hasShares {
		royalty = sequenceRoyalty
	}

	inBubble(t, func(t *testing.T) {
		// A cluster makes a *testing.T parallel, which a bubble does not allow.
		c := newClusterWith(struct{ testing.TB }{t}, 1, paramsOf(mode, 1))
		c.memory = &memnet.Network{}

		test(sequenceWithRoyalty(t, c, newGoDevice, royalty))
	})
}

func (s *sequence) context() context.Context { return memnet.With(s.t.Context(), s.memory) }

func (s *sequence) isVirtual() bool { return s.memory != nil }

// virtualSteps are drawn in addition to sequenceSteps.
func virtualSteps() []sequenceStep {
	return []sequenceStep{
		{name: "outlive a session", weight: 4, do: (*sequence).outliveSession},
		{name: "outlive an offer", weight: 1, do: (*sequence).outliveOffer},
		{name: "outlive a sale", weight: 2, do: (*sequence).outliveSale},
		{name: "interrupt a closing", weight: 2, do: (*sequence).interruptClosing},
		{name: "interrupt a buy", weight: 2, do: (*sequence).interruptBuy},
		{name: "interrupt a payment", weight: 1, do: (*sequence).interruptPayment},
	}
}

// checkSessions checks that each key can spend just what its wallet has agreed to.
func (s *sequence) checkSessions() {
	for user, want := range s.model.left {
		w, err := s.readers[0].Wallet(s.context(), publicOf(walletKey(user)))
		s.check(err)

		var got uint64

		for _, session := range w.Sessions {
			if session.Expires > time.Now().Unix() {
				got += session.MaxVolume - *cmp.Or(session.ConfirmedUsed, &session.Used)
			}
		}

		if got != want {
			s.t.Fatalf("what the key of user %d has left: got %d, want %d", user, got, want)
		}
	}
}
