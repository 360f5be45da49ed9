package consensus

import (
	"context"
	"crypto/ed25519"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

const (
	testWindow = 30 * time.Second
	testTick   = testWindow / 3
	testSlice  = network.MinSlice * time.Millisecond
)

// A slicer is a member of a network with a window. Its clock moves only when the test moves it, and
// the test speaks for the other members.
type slicer struct {
	*member
	rich, poor *consensustest.Wallet
	// micros is the clock, in unix microseconds.
	micros atomic.Int64
	// said has the member's messages. Only the engine's goroutine touches it.
	said []*agreement.Message
	// timing is that of the rounds after the next restart.
	timing agreement.Timing
}

// newSlicer starts a member. Alone it leads every round; among four it does not lead the first two views
// of height 1.
func newSlicer(t *testing.T, members int, change ...func(*network.File)) *slicer {
	t.Helper()
	t.Parallel()
	founded := time.Now().Unix()
	params := func(f *network.File) {
		f.Time, f.WithdrawDelay, f.DropTime = founded, 600, 600
		f.Params.SetWindow(testWindow, members)
		f.Params.CutMargin, f.Params.ViewTimeout, f.Params.ViewTimeoutMax = 0, network.MaxMillis, network.MaxMillis
		for _, fn := range change {
			fn(f)
		}
	}

	for ; members > 1; founded-- {
		f, _ := consensustest.NewNetwork(t, members, params)
		if !slices.Contains(leader.Draw{}.Order(1, ledger.FirstSeed(f.Hash()), f.Members)[:2], 0) {
			break
		}
	}

	s := &slicer{member: newMemberOf(t, members, params)}
	s.micros.Store(time.Now().Add(2 * time.Minute).UnixMicro()) // ahead of admission, so every bundle is old enough
	clock := func() time.Time { return time.UnixMicro(s.micros.Add(1)) }
	s.change(func() {
		s.Clock, s.Executor.Clock = clock, clock
		s.Broadcast = func(m *agreement.Message) { s.said = append(s.said, m) }
	})
	s.timing = height.TimingOf(&s.File.Params)
	s.restart()
	s.rich, s.poor = s.wallets()
	return s
}

// pass moves the clock, and lets the engine do what becomes due. It waits for the workers first, since
// a selection that spans the jump would count as slow, and would put off the next one.
func (s *slicer) pass(d time.Duration) {
	s.rest()
	s.micros.Add(d.Microseconds())
	s.rest()
}

// rest waits until no worker of the round runs, and the engine has done what is due.
func (s *slicer) rest() {
	s.t.Helper()
	s.wait("the engine rests", func() (rests bool) {
		s.do(func() {
			s.step()
			rests = s.machine.Status().InRound && !s.isWorking()
		})
		return rests
	})
}

func (s *slicer) union() *ledger.Union { return s.Status.Status().Union }

func (s *slicer) payment(amount uint64) intent.ID { return s.take(s.pay(s.rich, s.poor, amount)) }

func (s *slicer) confirmed(id intent.ID) {
	s.t.Helper()
	s.wait("the intent is confirmed", func() bool { return s.union().Confirmation(id) != nil })
}

// signed signs an intent of the rich wallet with its next nonce.
func (s *slicer) signed(i intent.Intent) *intent.Signed {
	s.rich.Nonce++
	i.From, i.Nonce, i.Created = s.rich.Public, s.rich.Nonce, time.Now().Unix()
	i.Expires = i.Created + 1200
	return consensustest.Sign(s.t, s.net, s.rich.Key, i)
}

// leading returns the keys of the member that leads a view of the current round.
func (s *slicer) leading(view uint32) (m consensustest.Member) {
	s.do(func() {
		s.step()
		round := s.machine.Status()
		order := leader.Draw{}.Order(round.Round.Height, round.State.Seed(), round.Members)
		first := slices.Index(order, network.IndexOf(round.Members, round.Leader))
		m = s.keys[order[(first+(len(order)-1)*int(round.View)+int(view))%len(order)]]
	})
	return m
}

// slice returns the slice that the leader of view 0 would build from this member's pool. Unless it
// selects, it is the last and adds nothing.
func (s *slicer) slice(selects bool) *ledger.Slice { return s.sliceBy(s.leading(0), selects) }

func (s *slicer) sliceBy(leader consensustest.Member, selects bool) *ledger.Slice {
	s.t.Helper()
	status := s.Status.Status()
	op := status.Opening
	if !selects {
		op = status.Union.Opening()
	}
	top, err := status.Union.Top(op, s.Executor.DueTime())
	s.must(err)

	p, _, err := s.Executor.BuildSlice(batch.SliceRequest{
		Union: status.Union, Top: top, Self: consensustest.Public(leader.Key), Selects: selects, Closes: !selects,
	})
	s.must(err)
	return p.Union.Newest()
}

// hear gives the member a vote of another.
func (s *slicer) hear(key ed25519.PrivateKey, m *agreement.Message) {
	m.From = consensustest.Public(key)
	m.Sig = intent.Signature(ed25519.Sign(key, m.SigningBytes(s.Network)))
	s.do(func() { s.receive(Arrival{Message: m, At: s.Clock().UnixMilli()}) })
	s.rest()
}

// propose proposes a body in view 0, and reports whether the member prepares it.
func (s *slicer) propose(inst ledger.Instance, digest intent.Hash, body []byte) bool {
	vote := agreement.Vote{Kind: agreement.Propose, Instance: inst, Digest: digest}
	s.hear(s.leading(0).Key, &agreement.Message{Vote: vote, Body: body})
	return s.prepared(digest)
}

func (s *slicer) offer(x *ledger.Slice) bool { return s.propose(x.Instance, x.Digest(), x.Body()) }

func (s *slicer) prepared(digest intent.Hash) (yes bool) {
	s.do(func() {
		yes = slices.ContainsFunc(s.said, func(m *agreement.Message) bool {
			return m.Kind == agreement.Prepare && m.Digest == digest
		})
	})
	return yes
}

// certificate returns the commits of the other three members.
func (s *slicer) certificate(x *ledger.Slice) *ledger.Certificate {
	c := &ledger.Certificate{Body: x.Body(), View: x.View}
	for _, m := range s.keys[1:] {
		sig := ed25519.Sign(m.Key, ledger.CommitMessage(s.Network, x.Instance, x.View, x.Digest()))
		c.Signatures = append(c.Signatures, ledger.MemberSignature{
			Member: consensustest.Public(m.Key), Sig: intent.Signature(sig),
		})
	}
	return c
}

// certify shows the member that the others have decided a slice.
func (s *slicer) certify(x *ledger.Slice) {
	s.t.Helper()
	s.do(func() { s.receive(Arrival{Message: agreement.NewDecided(x.Instance, x.Digest(), s.certificate(x))}) })
	s.wait("the slice is adopted", func() bool { return s.union().Next() != x.Instance })
	s.rest()
}

// confirm makes the others confirm a payment.
func (s *slicer) confirm(amount uint64) intent.ID {
	id := s.payment(amount)
	s.certify(s.slice(true))
	return id
}

func (s *slicer) want(what string, got, want bool) {
	s.t.Helper()
	if got != want {
		s.t.Fatalf("%s: got %t, want %t", what, got, want)
	}
}

func TestPaymentsAreConfirmedAtOnceAndSettleTogether(t *testing.T) {
	s := newSlicer(t, 1)
	back := s.take(s.pay(s.poor, s.rich, 500))
	s.wait("the payee is parked", func() bool { return len(s.Pool.Proposable(math.MaxInt64)) == 0 })
	first := s.payment(1000)
	s.confirmed(first)
	if e, _ := s.Pool.Get(first); e.ReservedBy != 1 || e.Accepted() {
		t.Fatalf("the confirmed intent: got %+v, want it reserved and not accepted", e)
	}
	if _, err := s.union().Confirmation(first).Verify(s.File); err != nil {
		t.Fatal(err)
	}

	s.pass(testSlice)
	s.confirmed(back)
	s.pass(testWindow - 2*time.Second)
	s.want("closed before it is due", s.union().Closed(), false)
	due := s.union().Time()
	s.pass(2 * time.Second)
	s.settled(first)

	if got := s.Status.Status().State; got.Height() != 1 || got.Time() != due || s.Pool.Stats().Intents != 0 {
		t.Fatalf("got height %d at %d, want both payments in height 1 at %d", got.Height(), got.Time(), due)
	}
	if c, err := s.Records.Slice(ledger.Instance{Height: 1, Slice: 1}); c != nil || err != nil {
		t.Fatalf("a slice of the settled height: got %+v, %v, want none", c, err)
	}
}

func TestALeaderKeepsThePaceOfSlices(t *testing.T) {
	s := newSlicer(t, 1)
	s.confirmed(s.payment(1))
	second := s.payment(2)
	s.rest()
	s.want("confirmed within slice_ms", s.union().Has(second), false)
	s.pass(testSlice)
	s.confirmed(second)
}

func TestAMemberKeepsThePaceOfSlices(t *testing.T) {
	s := newSlicer(t, 4)
	s.payment(1)
	first := s.slice(true)
	s.want("the first slice is prepared", s.offer(first), true)
	s.certify(first)

	s.payment(2)
	second := s.slice(true)
	s.want("the second is prepared at once", s.offer(second), false)
	s.pass(testSlice / 2)
	s.want("the second is prepared after half of slice_ms", s.prepared(second.Digest()), true)
}

func TestTheFirstSliceMakesTheHeightDueOneWindowLater(t *testing.T) {
	for off, want := range map[int64]bool{-5: false, 0: true, 5: false} {
		t.Run(time.Duration(off*1e9).String(), func(t *testing.T) {
			s := newSlicer(t, 4)
			s.payment(1)
			first := s.slice(true)
			first.Time += off
			s.want("prepared", s.offer(first), want)
		})
	}
}

func TestAnIntentThatExpiresWithinTheWindowIsNotTaken(t *testing.T) {
	s := newSlicer(t, 1)
	short := s.take(s.rich.Pay(t, s.net, s.poor.Public, 1, s.Executor.DueTime()-5-time.Now().Unix()))
	s.confirmed(s.payment(2))
	s.pass(time.Second)
	if e, _ := s.Pool.Get(short); s.union().Has(short) || e.Code != intent.Expired {
		t.Fatalf("got %+v, want it pending as %s", e, intent.Expired)
	}
}

func TestAnOverdueHeightOnlyCloses(t *testing.T) {
	t.Run("intents", func(t *testing.T) {
		s := newSlicer(t, 4)
		s.confirm(1)
		s.payment(2)
		s.pass(testWindow + 4*time.Second)
		s.want("a slice with intents is prepared", s.offer(s.slice(true)), false)
	})
	t.Run("the last slice", func(t *testing.T) {
		s := newSlicer(t, 4)
		s.confirm(1)
		s.pass(testWindow + 4*time.Second)
		s.want("the last slice is prepared", s.offer(s.slice(false)), true)
	})
}

func TestALeaderCannotCloseAHeightEarly(t *testing.T) {
	s := newSlicer(t, 4)
	s.confirm(1)
	last := s.slice(false)
	s.want("prepared at once", s.offer(last), false)
	s.pass(testTick)
	s.want("prepared after the tick", s.prepared(last.Digest()), true)
}

func TestAFullHeightClosesAtOnce(t *testing.T) {
	small := func(f *network.File) { f.Params.MaxIntents = 2 }
	t.Run("the leader", func(t *testing.T) {
		s := newSlicer(t, 1, small)
		s.settled(s.take(s.pay(s.rich, s.poor, 1), s.pay(s.rich, s.poor, 2)))
	})
	t.Run("a member", func(t *testing.T) {
		s := newSlicer(t, 4, small)
		s.confirm(1)
		s.want("a last slice at half of a limit is prepared", s.offer(s.slice(false)), true)
	})
}

func TestASessionAndItsRevocationCloseTheirHeightsAfterTheTick(t *testing.T) {
	s := newSlicer(t, 1)
	key := consensustest.NewWallet(9)
	session := s.take(s.signed(intent.Intent{
		Kind: intent.Session, To: &key.Public, Mint: &s.net.Mints[0].Mint, MaxVolume: 100, Actions: []intent.Action{"pay"},
	}))
	s.confirmed(session)
	s.pass(testTick / 2)
	s.want("closed before the tick", s.union().Closed(), false)
	s.pass(testTick / 2)
	s.settled(session)

	now := time.Now().Unix()
	paid := s.take(consensustest.Sign(t, s.net, key.Key, intent.Intent{
		Kind: intent.Pay, From: s.rich.Public, Signer: &key.Public, To: &s.poor.Public, Mint: &s.net.Mints[0].Mint,
		Amount: 1, Fee: intent.Fee(1, s.net.FeeBps), Nonce: 1, Created: now, Expires: now + 600,
	}))
	s.confirmed(paid)
	revoke := s.take(s.signed(intent.Intent{Kind: intent.Revoke, To: &key.Public}))
	s.pass(testSlice)
	s.want("the revoke is in the height of the key's payment", s.union().Has(revoke), false)
	s.pass(testTick)
	s.settled(paid)
	s.confirmed(revoke)
}

func TestAHeaderMustTakeTheConfirmedIntents(t *testing.T) {
	for name, c := range map[string]struct {
		fits, closed, want bool
	}{
		"the union":             {true, true, true},
		"another batch":         {false, true, false},
		"before the last slice": {true, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)

			s.confirm(1)
			last := s.slice(false)
			union, err := s.union().Extend(s.union().Opening(), last, nil)
			s.must(err)
			if c.closed {
				s.certify(last)
			}

			first := s.leading(0)
			q := batch.BuildRequest{Opening: union.Opening(), Prover: first.VRF, Self: consensustest.Public(first.Key)}
			p, err := s.Executor.Seal(t.Context(), q, union)
			if !c.fits {
				s.payment(2)
				p, _, err = s.Executor.Build(t.Context(), q)
			}
			s.must(err)
			s.want("the header is prepared", s.propose(p.Header.Instance, p.Digest, p.Body), c.want)
		})
	}
}

func TestARequestMakesAnEmptyHeightAfterOneThatClosedEarly(t *testing.T) {
	s := newSlicer(t, 1, func(f *network.File) { f.Params.MaxIntents = 1 })
	s.settled(s.payment(1))
	due := s.Status.Status().State.Time()
	s.do(func() { s.Engine.settled.decided = time.Time{} })
	s.restart()
	s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
	s.wait("it sees the request", func() bool { return s.Status.Status().Opening.Cut() == s.vault.Cut() })

	s.pass(testTick)
	s.wait("the request is acknowledged", func() bool { return s.Status.Status().Height == 2 })
	if got := s.Status.Status().State.Time(); got != due {
		t.Fatalf("the empty height has time %d, want %d of the height before", got, due)
	}
}

func TestNothingIsConfirmedCloseToAForcedWithdrawal(t *testing.T) {
	for name, spoil := range map[string]func(*slicer){
		"an old view": func(s *slicer) { s.vault.SetTime(s.Clock().Unix() - 300) },
		"an old request": func(s *slicer) {
			s.vault.RequestItem(consensustest.Public(consensustest.NewKey("item", 0)), s.rich.Public)
			s.vault.Pass(300 * consensustest.SlotsPerSecond)
			s.wait("it sees the request", func() bool { return s.Status.Status().Opening.Cut() == s.vault.Cut() })
		},
	} {
		t.Run(name+" of a member", func(t *testing.T) {
			s := newSlicer(t, 4)
			s.payment(1)
			first := s.slice(true)
			spoil(s)
			s.want("prepared", s.offer(first), false)
		})

		t.Run(name+" of the leader", func(t *testing.T) {
			s := newSlicer(t, 1)
			spoil(s)
			id := s.payment(1)
			s.pass(testSlice)
			s.want("confirmed", s.union().Has(id), false)
		})
	}
}

func TestAHeightClosesWhileTheVaultCannotBeFollowed(t *testing.T) {
	t.Run("the leader", func(t *testing.T) {
		s := newSlicer(t, 1)
		id := s.payment(1)
		s.confirmed(id)
		s.vault.SetErr(context.DeadlineExceeded)
		s.pass(testWindow)
		s.settled(id)
	})

	t.Run("a member", func(t *testing.T) {
		s := newSlicer(t, 4)
		s.confirm(1)
		s.vault.SetErr(context.DeadlineExceeded)
		s.pass(testWindow)
		last := s.slice(false)
		s.want("the last slice is prepared", s.offer(last), true)
		s.certify(last)

		first := s.leading(0)
		q := batch.BuildRequest{Prover: first.VRF, Self: consensustest.Public(first.Key)}
		p, err := s.Executor.Seal(t.Context(), q, s.union())
		s.must(err)
		s.want("the header is prepared", s.propose(p.Header.Instance, p.Digest, p.Body), true)
	})
}

func TestTheCutOfAHeightHasItsSettledEventAndLaterDeposits(t *testing.T) {
	s := newSlicer(t, 1, func(f *network.File) { f.Params.CutMargin = network.MaxCutMargin })
	s.vault.Pass(network.MaxCutMargin)
	first := s.payment(1)
	s.confirmed(first)
	s.pass(testWindow)
	s.settled(first)

	var open bool
	s.do(func() { open = s.proposable() != nil })
	s.want("it can select within the cut margin of the settled event", open, true)
	second := s.payment(2)
	s.confirmed(second)

	newcomer := s.vault.Wallet(2, 1000)
	s.vault.Pass(network.MaxCutMargin)
	s.wait("it sees the deposit", func() bool { return s.Status.Status().Opening.Cut() == s.vault.Cut() })
	third := s.take(s.pay(newcomer, s.poor, 3))
	s.pass(testSlice)
	s.confirmed(third)
	s.want("in the same height", s.union().Has(second), true)
}

func TestTheLeaderOfASliceLeadsTheNext(t *testing.T) {
	s := newSlicer(t, 4)
	first, second := s.leading(0), s.leading(1)
	s.payment(1)
	x := s.slice(true)
	x.View, x.Leader = 1, consensustest.Public(second.Key)
	s.certify(x)
	s.want("the second member leads the next slice", s.leading(0).Key.Equal(second.Key), true)

	s.certify(s.slice(false))
	s.want("the first member leads the header", s.leading(0).Key.Equal(first.Key), true)
}

func TestAChangeOfGenerationVoidsTheWindow(t *testing.T) {
	s := newSlicer(t, 4)
	heights, stop := s.HeightEvents.Subscribe()
	defer stop()
	id := s.confirm(1)
	s.vault.Drop(1, intent.Hash{1})

	for _, want := range []HeightEventKind{Confirmed, Voided} {
		if got := <-heights; got.Kind != want || !got.Union.Has(id) {
			t.Fatalf("got event %+v, want %v with the payment", got, want)
		}
	}
	if e, _ := s.Pool.Get(id); e.ReservedBy != 0 || e.Code != intent.Undone {
		t.Fatalf("got %+v, want it free and %s", e, intent.Undone)
	}
	s.rest()
	s.want("still confirmed", s.union().Has(id), false)
}

// restart makes the engine lose what it has in memory of the height, as a restart does.
func (s *slicer) restart() { s.whileOff(func() { s.Pool.Release(s.Engine.settled.Height() + 1) }) }

// whileOff runs fn between a stop and a start of the engine.
func (s *slicer) whileOff(fn func()) {
	s.do(func() {
		s.perform(s.machine.Stop())
		cfg := s.Config.forMachine()
		cfg.Timing = s.timing
		s.machine = height.New(cfg)
		s.pins.held, s.voids.from = map[ledger.CID]bool{}, 0
		fn()
		s.follow()
	})
}

func TestARestartedMemberReplaysItsSlicesAndKeepsItsVote(t *testing.T) {
	s := newSlicer(t, 4)
	first, second := s.confirm(1), s.confirm(2)
	s.payment(3)
	third := s.slice(true)
	s.want("the third slice is prepared", s.offer(third), true)

	s.restart()
	s.wait("it is back at the third slice", func() (back bool) {
		s.do(func() { back = s.machine.Status().Round == third.Instance })
		return back
	})
	s.confirmed(first)
	s.confirmed(second)

	s.pass(testSlice)
	s.payment(4)
	s.want("a rival of the third slice is prepared", s.offer(s.slice(true)), false)
}

func TestAMemberWhoseLogIsAheadFetchesItsSlicesWithoutVoting(t *testing.T) {
	s := newSlicer(t, 4)
	id := s.payment(1)
	first := s.slice(true)
	s.certify(first)
	s.payment(2)
	s.want("the second slice is prepared", s.offer(s.slice(true)), true)

	s.must(s.Records.DeleteSlices(1, 1))
	var answer []*ledger.Certificate
	var mu sync.Mutex
	s.do(func() {
		s.Slices = func(_ context.Context, _ ledger.Instance, take func([]*ledger.Certificate) bool) error {
			mu.Lock()
			defer mu.Unlock()
			take(answer)
			return nil
		}
	})
	s.timing.Rebroadcast = time.Second
	s.restart()
	s.pass(testSlice)
	s.want("a rival of the first slice is prepared", s.offer(s.slice(true)), false)

	mu.Lock()
	answer = append(answer, s.certificate(first))
	mu.Unlock()
	s.pass(time.Second)
	s.confirmed(id)
}

func TestAMemberFetchesASliceThatItHasMissed(t *testing.T) {
	for name, notice := range map[string]func(s *slicer, missed *ledger.Slice){
		"when it hears a later one": func(s *slicer, missed *ledger.Slice) {
			later := missed.Instance
			later.Slice++
			s.hear(s.keys[1].Key, &agreement.Message{Vote: agreement.Vote{Kind: agreement.Prepare, Instance: later}})
			s.pass(testSlice)
		},
		"when it repeats its votes": func(s *slicer, missed *ledger.Slice) {
			s.offer(missed)

			s.pass(time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			s.timing.Rebroadcast = time.Second
			s.do(func() {
				s.Slices = func(_ context.Context, _ ledger.Instance, take func([]*ledger.Certificate) bool) error {
					take(nil)
					return nil
				}
			})
			s.restart()
			s.rest() // it has asked once, as every start does
			id := s.payment(1)
			missed := s.slice(true)

			forged := s.certificate(missed)
			forged.Signatures = forged.Signatures[:2]
			s.do(func() {
				s.Slices = func(_ context.Context, _ ledger.Instance, take func([]*ledger.Certificate) bool) error {
					_ = take([]*ledger.Certificate{forged}) || take([]*ledger.Certificate{s.certificate(missed)})
					return nil
				}
			})

			notice(s, missed)
			s.want("confirmed", s.union().Has(id), true)
		})
	}
}
