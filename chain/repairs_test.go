package chain_test

import (
	"cmp"
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
)

// repairTime is virtual, and has room for thousands of polls.
const repairTime = 3 * time.Second

// A repairStory harms a watcher that has no peers, and whose endpoint prunes. So a repair that goes wrong cannot fall
// back on reading everything again.
type repairStory struct {
	*world

	t      *testing.T
	random *rand.Rand
	// truth is a watcher without faults, and honest is its store.
	truth  *watch.Watcher
	honest *memStore
}

func TestDrawnRepairsNeedOnlyRecentTransactions(t *testing.T) {
	testseed.Each(t, 0, 4, func(t *testing.T, seed uint64) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) {
			s := &repairStory{world: newWorld(t, 4, 2), t: t, random: rand.New(rand.NewPCG(seed, 0)), honest: &memStore{}}
			s.truth = s.watcher(s.honest)
			s.run(s.truth.Run)
			s.seen(s.truth, 5)

			harms := []func(){s.loseEvent, s.garbleCertificate}
			for _, k := range s.random.Perm(len(harms)) {
				harms[k]()
			}
		})
	})
}

// requestSome makes a few events.
func (s *repairStory) requestSome() {
	for range 1 + s.random.IntN(3) {
		s.request(s.truth)
	}
}

func (s *repairStory) nextHeight(pieces int) settle.Job {
	v, err := s.vaultNow()
	must(s.t, err)

	previous := cmp.Or(v.LastDigest, s.file.Hash())
	chunks := s.transferInPieces(firstWallet, firstWallet+1, pieces)

	return s.job(ledger.Instance{Height: v.Height + 1}, previous, headOf(s.truth), chunks, len(v.Members))
}

// land settles a height, and returns the slot in which that has ended.
func (s *repairStory) land(job settle.Job) (slot uint64) {
	z := s.settler(&memStore{}, s.truth)
	must(s.t, z.Submit(job))

	defer s.run(z.Run)()

	s.until(s.truth, "the height is settled", func() bool {
		e, ok := s.truth.Settled(job.Header.Height)
		slot = e.Slot

		return ok
	})

	return slot
}

// loseEvent damages the log after the node's settled state. The endpoint begins around the last height's slot.
func (s *repairStory) loseEvent() {
	slot := s.land(s.nextHeight([]int{1, 1, pieces}[s.random.IntN(3)]))
	s.requestSome()

	settledCut := headOf(s.truth).Number
	s.requestSome()

	store := copyOf(s.t, s.honest)
	lost := settledCut + 1 + s.random.Uint64N(headOf(s.truth).Number-settledCut)
	must(s.t, store.Write([]ledger.Change{{Key: binary.BigEndian.AppendUint64([]byte("w/e"), lost)}}))

	p := s.proxy(rpctest.Faults{Pruned: slot - s.random.Uint64N(2)})
	x := s.watcherWith(watch.Config{Store: store, Sources: s.sources(p), SettledCut: settledCut})
	must(s.t, s.follow(x, s.truth))
}

// garbleCertificate lets events pass a certificate that cannot be read. Once it can, the older transactions are gone.
func (s *repairStory) garbleCertificate() {
	s.requestSome()

	kept := s.net.Slot()
	job := s.nextHeight(pieces)
	p := s.proxy(rpctest.Faults{Garbled: map[solana.Signature]bool{s.firstTransaction(s.truth, job): true}})

	x := s.watcherWith(watch.Config{Store: &memStore{}, Sources: s.sources(p), RetryPause: time.Millisecond})
	defer s.run(x.Run)()

	s.requestSome()
	s.seen(x, headOf(s.truth).Number)

	steps := []func(){func() { s.land(job) }, func() { p.Set(rpctest.Faults{Pruned: kept}) }}
	for _, k := range s.random.Perm(len(steps)) {
		steps[k]()
	}

	began := time.Now()
	s.poll("it is repaired", func() bool { return headOf(x) == headOf(s.truth) || time.Since(began) > repairTime })

	if want := headOf(s.truth); headOf(x) != want {
		s.t.Fatalf("got event %d and %v, want event %d", headOf(x).Number, x.Err(), want.Number)
	}

	must(s.t, sameEvents(x, s.truth))
}
