package chainsim

import (
	"crypto/ed25519"
	"crypto/sha256"
	"math/rand/v2"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/ledger"
)

// An Env is what the parts need of the simulator around them.
type Env struct {
	*rand.Rand

	// After schedules a function.
	After func(d time.Duration, do func())
	// Reach counts a situation.
	Reach func(what string)
}

func (e *Env) oneIn(n int) bool { return e.IntN(n) == 0 }

func (e *Env) between(least, most time.Duration) time.Duration {
	return least + time.Duration(e.Int64N(int64(most-least)+1))
}

func pick[T any](e *Env, from ...T) T { return from[e.IntN(len(from))] }

// must panics if something fails that the simulator has set up to work.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// sure is must for a function with a result.
func sure[T any](value T, err error) T {
	must(err)

	return value
}

// Key returns the key of a name.
func Key(name string) solana.PrivateKey {
	seed := sha256.Sum256([]byte(name))

	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

// A Store is a chain.Store in memory. It outlasts a process.
type Store struct {
	ledger.MemStore

	// Fails returns the error of the next write, or nil. It is optional.
	Fails func() error
}

// Write implements chain.Store.
func (s *Store) Write(changes []ledger.Change) error {
	if s.Fails != nil {
		if err := s.Fails(); err != nil {
			return err
		}
	}

	return s.Apply(changes)
}
