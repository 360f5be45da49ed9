package ledger

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

// standingBooks follow one key with a period of a minute. They know only docs/spec/standing.md.
type standingBooks struct {
	terms *intent.Intent // nil: the key has no session
	start int64
	spent map[int64]uint64 // by period
	seen  map[intent.ID]bool
}

func (b *standingBooks) open(i *intent.Intent) {
	b.terms = i
	b.start = i.Created
	b.spent = map[int64]uint64{}
}

// book enters a settled height, and returns the first rule that it breaks.
func (b *standingBooks) book(in *Input, isPrompt bool) error {
	of := map[intent.Kind][]*intent.Intent{}

	for _, x := range in.Intents {
		if b.seen[x.ID] {
			return fmt.Errorf("%s settles twice", x.ID)
		}

		b.seen[x.ID] = true
		of[x.Signed.Kind] = append(of[x.Signed.Kind], &x.Signed.Intent)
	}

	if len(of[intent.Session]) > 1 {
		return errors.New("a batch changes the session twice")
	}

	if len(of[intent.Revoke]) > 0 {
		b.terms = nil
		isPrompt = false
	}

	if list := of[intent.Session]; isPrompt && b.terms == nil && len(list) > 0 && list[0].Replaces == 0 {
		b.open(list[0])
		of[intent.Session] = nil
	}

	for _, i := range of[intent.Pay] {
		if err := b.pay(i, in.Time); err != nil {
			return err
		}
	}

	for _, i := range of[intent.Session] {
		switch {
		case i.Replaces == 0 && b.terms == nil:
			b.open(i)
		case b.terms != nil && i.Replaces == b.terms.Nonce:
			b.terms = i
		default:
			return fmt.Errorf("session %d, which replaces %d, follows %+v", i.Nonce, i.Replaces, b.terms)
		}
	}

	return nil
}

func (b *standingBooks) pay(i *intent.Intent, at int64) error {
	if b.terms == nil || !slices.Contains(b.terms.Payees, *i.To) {
		return fmt.Errorf("the key pays %s under %+v", i.To, b.terms)
	}

	period := (at - b.start) / 60

	b.spent[period] += i.Amount + i.Fee
	if b.spent[period] > b.terms.MaxVolume {
		return fmt.Errorf("period %d has spent %d, want at most %d", period, b.spent[period], b.terms.MaxVolume)
	}

	return nil
}

// left returns what the key can spend at a time.
func (b *standingBooks) left(at int64) uint64 {
	return b.terms.MaxVolume - min(b.terms.MaxVolume, b.spent[(at-b.start)/60])
}

// A standingPlay draws payments, replacements and revokes of one key. It keeps every signature that has not settled.
type standingPlay struct {
	*world
	*rand.Rand

	owner, key intent.Key
	payees     []intent.Key
	pool       []BatchIntent
	terms      []uint64 // the nonces of all terms that the owner has signed
}

func (p *standingPlay) payee() intent.Key { return p.payees[p.IntN(5)/4] }

func (p *standingPlay) signTerms(replaces uint64) {
	b := p.budget(p.owner, p.key, 1+p.Uint64N(20), intent.Minute, replaces, p.payee())
	p.pool = append(p.pool, b)
	p.terms = append(p.terms, b.Signed.Nonce)
}

func (p *standingPlay) sign(books *standingBooks) {
	switch x := p.IntN(24); {
	case x < 4 && books.terms != nil:
		p.signTerms(books.terms.Nonce)
	case x < 6:
		p.signTerms(p.terms[p.IntN(len(p.terms))])
	case x == 6:
		p.pool = append(p.pool, p.revoke(p.owner, p.key))
		p.signTerms(0)
	case x == 7:
		p.signTerms(0)
	}

	p.pool = append(p.pool, p.payBy(p.owner, p.key, p.payee(), 1+p.Uint64N(6)))
}

// slice adds the slice of an honest leader, or any intents that the members accept.
func (p *standingPlay) slice(g *growth) {
	if p.IntN(3) > 0 {
		g.lead(p.pool...)
		return
	}

	for range 4 {
		x := p.pool[p.IntN(len(p.pool))]
		if g.union.Has(x.ID) {
			continue
		}

		if u, err := g.extend(g.opening(), g.forced(g.opening(), x)); err == nil {
			g.union = u
		}
	}
}

func TestNoPeriodExceedsItsLimitUnderDrawnSlices(t *testing.T) {
	for seed := range testseed.Range(t, 1, 30) {
		isPrompt := seed%2 == 1
		w, owner, b, c := windowWorld(t, func(p *network.Params) { p.PromptSessions = int64(seed % 2) })
		w.fund(owner, 0, 1<<40)
		w.adopt(network.Amendment{Version: network.StandingVersion})

		p := &standingPlay{
			world: w, Rand: rand.New(rand.NewPCG(seed, 0)), owner: owner, key: keyOf("session", 0), payees: []intent.Key{b, c},
		}
		p.signTerms(0)

		books := &standingBooks{seen: map[intent.ID]bool{}}
		for range 25 {
			p.height(books, isPrompt)
		}
	}
}

// height plays a height, which can become void, and compares the ledger with the books.
func (p *standingPlay) height(books *standingBooks, isPrompt bool) {
	g := p.grow()
	g.due += p.Int64N(50)

	for range 1 + p.IntN(3) {
		p.sign(books)
		p.slice(g)
	}

	if len(g.union.Intents()) == 0 || p.IntN(6) == 0 {
		return
	}

	res, in := g.execute()
	p.settle(res, in)
	p.must(books.book(in, isPrompt))
	p.pool = slices.DeleteFunc(p.pool, func(x BatchIntent) bool { return g.union.Has(x.ID) })

	if books.terms == nil {
		p.wantSessions(p.owner, 0)
		return
	}

	s := p.wantSessions(p.owner, 1)[0]
	for _, at := range []int64{in.Time, in.Time + 30} {
		if got, want := s.Left(at), books.left(at); got != want {
			p.t.Fatalf("at %d the session %+v has %d left, want %d", at, s, got, want)
		}
	}
}
