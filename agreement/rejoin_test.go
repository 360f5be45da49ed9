package agreement_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

func silent(c *agreement.Config) { c.Silent = true }

func rejoin(d *at.Driver, others map[intent.Key]agreement.Standing) error {
	effects, err := d.Machine.Rejoin(others)
	return errors.Join(err, agreement.Perform(d, effects))
}

func TestAMemberRejoinsOnlyOnProof(t *testing.T) {
	type standings = []agreement.Standing
	lost := agreement.Standing{}
	witness := func(view, prepared, locked uint32) agreement.Standing {
		return agreement.Standing{Voting: true, Witness: true, View: view, Prepared: prepared, Locked: locked}
	}
	idle := witness(0, 0, 0)

	for name, c := range map[string]struct {
		others standings
		want   error
		view   uint32
	}{
		"nothing has begun":         {standings{idle, idle, lost}, nil, 2},
		"a view has ended":          {standings{witness(1, 1, 0), witness(2, 1, 0), lost}, nil, 4},
		"the others are a quorum":   {standings{idle, idle, {Voting: true}}, agreement.ErrNotNeeded, 0},
		"one has a certificate":     {standings{idle, {Witness: true, Decided: true}, lost}, agreement.ErrNotNeeded, 0},
		"one does not answer":       {standings{idle, idle}, agreement.ErrUnanswered, 0},
		"three have lost":           {standings{idle, {Voting: true}, lost}, agreement.ErrFewLogs, 0},
		"one can still commit":      {standings{witness(1, 1, 0), idle, lost}, agreement.ErrViewIsOpen, 0},
		"one claims a distant view": {standings{witness(900, 0, 0), idle, lost}, agreement.ErrViewIsOpen, 0},
		"a lock is not shown":       {standings{witness(1, 1, 1), witness(1, 1, 0), lost}, agreement.ErrLockUnknown, 0},
	} {
		d, s := four(t, 3, silent)

		others := map[intent.Key]agreement.Standing{}
		for i, standing := range c.others {
			others[s[i].Key] = standing
		}
		if err := rejoin(d, others); !errors.Is(err, c.want) || len(d.Sent) > 0 {
			t.Errorf("%s: got %v and %d votes before the round began; want %v and none", name, err, len(d.Sent), c.want)
		}

		accept(t, d, s[0].Propose(0, s[0].Fresh(0, 1), nil))
		if c.want != nil && len(d.Sent) > 0 {
			t.Errorf("%s: got %d votes, want silence", name, len(d.Sent))
		}
		if c.want == nil && (len(d.Sent) != 1 || d.Count(agreement.RoundChange, c.view) != 1) {
			t.Errorf("%s: got the votes %+v, want only a round change to view %d", name, d.Sent, c.view)
		}
	}
}

func TestARejoinedMemberShowsTheLockOfAWitness(t *testing.T) {
	d, s := four(t, 3, silent)
	h := s[0].Fresh(0, 1)
	cert := at.Prepared(0, h.Digest(), s[0], s[1], s[3])
	accept(t, d, s[0].Change(1, h, cert), s[1].Change(1, nil, nil))
	err := rejoin(d, map[intent.Key]agreement.Standing{
		s[0].Key: {Voting: true, Witness: true, View: 1, Prepared: 1, Locked: 1},
		s[1].Key: {Voting: true, Witness: true, View: 1, Prepared: 1},
		s[2].Key: {},
	})
	if m := d.Last(agreement.RoundChange); err != nil || m == nil || m.View != 3 || m.Digest != h.Digest() {
		t.Fatalf("got %+v, %v; want a round change to view 3 with the lock", m, err)
	}

	accept(t, d, s[0].Change(3, h, cert)) // its proof has a lost vote of this member
	if standing := d.Machine.Standing(); len(d.Doubles) > 0 || !standing.Voting || standing.Witness {
		t.Errorf("got the conflicts %v and %+v; want none, and a member that votes and is not a witness", d.Doubles, standing)
	}
}

func TestAWitnessMakesWayOnlyForASilentThird(t *testing.T) {
	type standings = []agreement.Standing
	lost := agreement.Standing{}
	witness := func(view, prepared uint32) agreement.Standing {
		return agreement.Standing{Voting: true, Witness: true, View: view, Prepared: prepared}
	}

	for name, c := range map[string]struct {
		others standings
		want   uint32
	}{
		"a witness is far ahead":       {standings{witness(900, 0), lost, lost}, 1},
		"a witness has prepared":       {standings{witness(0, 1), lost, lost}, 1},
		"the witnesses are in step":    {standings{witness(0, 0), lost, lost}, 0},
		"a rejoined member is ahead":   {standings{{Voting: true, View: 2}, lost, lost}, 0},
		"those that vote are a quorum": {standings{witness(2, 1), witness(2, 1), lost}, 0},
		"one does not answer":          {standings{witness(2, 1), lost}, 0},
		"a silent one claims a view":   {standings{witness(0, 0), {Witness: true, View: 900}, lost}, 0},
	} {
		d, s := four(t, 3)

		others := map[intent.Key]agreement.Standing{}
		for i, standing := range c.others {
			others[s[i].Key] = standing
		}
		err := agreement.Perform(d, d.Machine.MakeWay(others))
		if got := d.Machine.Standing().View; err != nil || got != c.want || len(d.Sent) != int(c.want) {
			t.Errorf("%s: got view %d, %d votes and %v; want view %d", name, got, len(d.Sent), err, c.want)
		}
	}
}

// A forgetful committee exchanges messages in any order, and its members lose their vote logs.
type forgetful struct {
	t        *testing.T
	rng      *rand.Rand
	members  []*at.Driver
	lost     []bool
	messages []*agreement.Message // all that were ever sent
	decided  map[intent.Hash]bool
	headers  uint64
}

// collect answers a member's builds, and takes what it has sent and decided.
func (c *forgetful) collect(d *at.Driver) {
	for ; len(d.Builds) > 0; d.Builds = d.Builds[1:] {
		c.headers++
		d.Built(at.Signers(d.Config.Members)[d.Config.Self].Fresh(d.Builds[0].View, c.headers))
	}
	for _, decision := range d.Decisions {
		c.decided[decision.Header.Digest] = true
	}
	c.messages, d.Sent = append(c.messages, d.Sent...), nil
}

func (c *forgetful) lose(i int) {
	c.members[i], c.lost[i] = at.NewDriver(c.t, c.members[i].Config.Members, i, silent), true
	c.members[i].Start()
}

func (c *forgetful) rejoin(d *at.Driver) {
	others := map[intent.Key]agreement.Standing{}
	for i, other := range c.members {
		others[d.Config.Members[i].Key] = other.Machine.Standing()
	}
	_ = rejoin(d, others) // it asks again
}

func fire(d *at.Driver) {
	if slices.ContainsFunc(d.Timers, func(s agreement.SetTimer) bool { return s.Timer.Kind == agreement.ViewTimer }) {
		d.Fire()
	}
}

// step lets one member do one thing. Only the first few members lose their logs.
func (c *forgetful) step(losers int) {
	i := c.rng.IntN(len(c.members))
	d := c.members[i]
	switch n := c.rng.IntN(100); {
	case n < 3 && i < losers && !c.lost[i]:
		c.lose(i)
	case n < 6:
		fire(d)
	case n < 20:
		c.rejoin(d)
	case len(c.messages) > 0:
		_ = d.Receive(c.messages[len(c.messages)-1-c.rng.IntN(min(len(c.messages), 12))]) // most are known
	}
	c.collect(d)
}

// calm delivers everything and ends the views, until all have decided.
func (c *forgetful) calm() bool {
	for range 12 {
		for _, d := range c.members {
			c.rejoin(d)
			c.collect(d)
		}
		for n := 0; n < len(c.messages); n++ {
			for _, d := range c.members {
				_ = d.Receive(c.messages[n]) // most are known
				c.collect(d)
			}
		}
		if len(c.decided) > 0 {
			return true
		}

		for _, d := range c.members {
			fire(d)
			c.collect(d)
		}
	}
	return false
}

func TestLostVotesNeverSplitACommittee(t *testing.T) {
	needs.Time(t)

	for _, x := range []struct{ members, losers int }{{2, 1}, {3, 1}, {3, 2}, {4, 2}} {
		t.Run(fmt.Sprint(x.losers, "of", x.members), func(t *testing.T) {
			rejoined := 0
			for seed := range testseed.Range(t, 0, 300) {
				c := &forgetful{t: t, rng: rand.New(rand.NewPCG(seed, 0)), decided: map[intent.Hash]bool{}}
				members := at.Members(slices.Repeat([]uint16{1}, x.members)...)
				for i := range members {
					d := at.NewDriver(t, members, i)
					d.Start()
					c.members, c.lost = append(c.members, d), append(c.lost, false)
					c.collect(d)
				}

				for range 300 {
					c.step(x.losers)
				}
				if !c.calm() || len(c.decided) != 1 {
					t.Fatalf("seed %d: got %d decided headers, want 1", seed, len(c.decided))
				}
				if s := c.members[0].Machine.Standing(); s.Voting && !s.Witness {
					rejoined++
				}
			}

			if rejoined < 30 && testseed.Includes(t, 0, 300) {
				t.Errorf("got %d runs in which the first member rejoined, want at least 30", rejoined)
			}
		})
	}
}

// Of seven members, two are silent. One liar tells member 1 that it is silent too, and another claims a distant view.
// If member 1 ran ahead, the others could not decide with it, and after losing its log it would vote twice in a view.
func TestLiarsCannotSendAWitnessAheadOfTheOthers(t *testing.T) {
	for name, answering := range map[string]int{"all answer": 7, "the honest witnesses are cut off": 5} {
		c := &forgetful{t: t, lost: make([]bool, 7)}
		members := at.Members(slices.Repeat([]uint16{1}, 7)...)
		for i := range members {
			c.members = append(c.members, at.NewDriver(t, members, i))
			c.members[i].Start()
		}
		c.lose(0)
		c.lose(2)

		told := map[intent.Key]agreement.Standing{}
		for i, d := range c.members[:answering] {
			told[members[i].Key] = d.Machine.Standing()
		}

		told[members[3].Key] = agreement.Standing{}
		told[members[4].Key] = agreement.Standing{Voting: true, Witness: true, View: 900}
		delete(told, members[1].Key)

		before := c.members[1]
		for range 20 {
			if err := agreement.Perform(before, before.Machine.MakeWay(told)); err != nil {
				t.Fatal(err)
			}
		}
		if got := before.Machine.Standing().View; got > 1 {
			t.Errorf("%s: got view %d, want at most 1, as the honest witnesses are in view 0", name, got)
		}

		c.lose(1)
		c.rejoin(c.members[1])

		m := c.members[1].Last(agreement.RoundChange)
		if m == nil || before.Count(agreement.RoundChange, m.View) > 0 {
			t.Errorf("%s: got %+v after a rejoin, want a round change to a view without a lost one", name, m)
		}
	}
}

func TestAnOlderLockIsNotEnoughToRejoin(t *testing.T) {
	d, s := four(t, 3, silent)
	h := s[0].Fresh(0, 1)
	accept(t, d, s[0].Change(1, h, at.Prepared(0, h.Digest(), s[0], s[1], s[3])))

	err := rejoin(d, map[intent.Key]agreement.Standing{
		s[0].Key: {Voting: true, Witness: true, View: 2, Prepared: 2, Locked: 1},
		s[1].Key: {Voting: true, Witness: true, View: 2, Prepared: 2, Locked: 2},
		s[2].Key: {},
	})
	if !errors.Is(err, agreement.ErrLockUnknown) {
		t.Errorf("got %v, want %v", err, agreement.ErrLockUnknown)
	}
}
