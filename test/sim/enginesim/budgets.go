package enginesim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// UseBudget is one draw of an owner who has given a key a standing session with a period of a minute, or of that key.
// None of their intents must settle. The oracle only checks those that do.
const UseBudget ActKind = "use of a standing session"

// The situations of a run with a standing session.
const (
	RenewedPayment     = "payment that only a renewal has made room for"
	Replacement        = "settled replacement"
	ReplacedWhilePaid  = "replacement beside a payment of its key"
	LoweredBelowSpent  = "limit below what is spent"
	VoidBudgetPayment  = "payment under a standing session that settled after a void"
	DelegatedOver      = "standing session that a delegation has ended"
	AdoptedBudget      = "standing session in a network that has adopted them"
	LiarsBudgetIntents = "slice with unchecked intents of a standing session"
)

// BudgetSituations returns the situations that sixty seeds of GenerateBudgeting reach.
func BudgetSituations() []string {
	return []string{
		RenewedPayment, Replacement, ReplacedWhilePaid, LoweredBelowSpent, VoidBudgetPayment, DelegatedOver,
		AdoptedBudget,
	}
}

const (
	// budgetStream separates these choices from the other choices of a seed.
	budgetStream = 17
	// budgetSpan is long enough for a few heights on each side of a renewal.
	budgetSpan = 14 * time.Second
	// budgetLead is how long the session has to settle before the faults begin.
	budgetLead = 3 * time.Second
	// periodSeconds is the length of the only period that is drawn.
	periodSeconds = 60
)

// GenerateBudgeting adds a standing session to a scenario of Generate. Of three seeds, one has a height that the vault
// may roll back, and one a clock that jumps. One network in three adopts standing sessions during the run.
func GenerateBudgeting(seed uint64) Scenario {
	d := dice{Rand: rand.New(rand.NewPCG(seed, budgetStream))}
	faults := [][]ActKind{{Crowd}, {StepClock, LeapClock}, {Pay}}[seed%3]
	isWanted := func(a Act) bool { return slices.Contains(faults, a.Kind) }

	s := Generate(d.Uint64(), 0)
	for s.isTimed() || !slices.ContainsFunc(s.Acts, isWanted) {
		s = Generate(d.Uint64(), 0)
	}

	for k := range s.Acts {
		s.Acts[k].At += budgetLead
	}

	s.Standing = !d.oneIn(3)
	if !s.Standing {
		s.Acts = append(s.Acts, Act{Kind: Amend, Who: 1})
	}

	s.Acts = append(s.Acts, Act{Kind: UseBudget})
	for range 30 + d.IntN(20) {
		s.Acts = append(s.Acts, Act{Kind: UseBudget, At: d.between(0, budgetSpan)})
	}

	slices.SortStableFunc(s.Acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })

	return s
}

// A budget is the owner and the key of a standing session, with all that they have signed.
type budget struct {
	owner *wallet
	key   *sessionKey
	// terms has the openings and replacements, and orders also the payments and revokes.
	terms, orders []*order
}

// useBudget does one act of the first wallet or of its key. The first act opens the session.
func (u *wallets) useBudget() {
	if u.budget == nil {
		u.budget = &budget{owner: u.all[0], key: &sessionKey{keyPair: newKeyPair("standing session")}}
		u.submit(u.signTerms(0))

		return
	}

	d := u.w.dice
	b := u.budget
	live := u.w.oracle.sessions[b.key.public]

	switch draw := d.IntN(48); {
	case draw == 0:
		u.submit(b.keep(u.sign(b.owner, intent.Intent{Kind: intent.Revoke, To: &b.key.public})))
	case draw == 1:
		u.delegate(b.owner, ledger.Delegation{
			Key: b.key.public, Actions: pick(d, 0, ledger.ActionBits([]intent.Action{"pay"})), Volume: sessionVolume,
			End: startTime + lifetime,
		})
	case draw == 2:
		u.submit(u.signTerms(0))
	case draw == 3:
		u.signTerms(pick(d, b.terms...).Nonce) // Only a liar or a retry brings it to a node.
	case draw < 11 && live != nil && live.terms != nil:
		u.submit(u.signTerms(live.terms.Nonce))
	default:
		u.submit(u.spendBudget())
	}
}

func (b *budget) keep(o *order) *order {
	b.orders = append(b.orders, o)

	return optional(o)
}

// signTerms signs an opening whose first period is nearly over, or a replacement.
func (u *wallets) signTerms(replaces uint64) *order {
	d := u.w.dice
	b := u.budget

	i := u.session(b.key)
	i.MaxVolume = pick[uint64](d, sessionVolume/3, sessionVolume, sessionVolume, 2*sessionVolume)
	i.Period = intent.Minute
	i.Payees = pick(d, nil, []intent.Key{u.all[1].public}, []intent.Key{u.all[1].public})
	i.Ends = startTime + 2*lifetime
	i.Replaces = replaces

	if replaces == 0 {
		i.Created = u.w.time().Unix() - periodSeconds + 5 + d.Int64N(7)
	}

	o := b.keep(u.sign(b.owner, i))
	b.terms = append(b.terms, o)

	return o
}

// spendBudget signs a payment of the key, mostly to its payee.
func (u *wallets) spendBudget() *order {
	d := u.w.dice
	b := u.budget
	amount := pick[uint64](d, 1, sessionVolume/4, sessionVolume/2, sessionVolume/2)

	return b.keep(u.payByKey(b.key, u.payment(b.owner, u.all[pick(d, 1, 1, 1, 1, 2)], amount)))
}

func (u *wallets) delegate(x *wallet, d ledger.Delegation) {
	c := u.w.cluster
	c.waiting = append(c.waiting, c.addr.Delegate(solana.PublicKey(x.public), u.w.file.Mints[0].Mint, x.entry, d))
}

// withBudgetIntents returns a liar's selection, or one with a few signatures of the standing session that have not
// settled, whether they are valid or not. The liar has also stolen the key.
func (f *forgery) withBudgetIntents(selection *ledger.Selection) *ledger.Selection {
	u := f.w.wallets
	if u.budget == nil || len(selection.Intents) == 0 || f.w.oneIn(3) {
		return selection
	}

	f.w.reach(LiarsBudgetIntents)

	list := []*order{u.spendBudget()}

	for range f.w.IntN(3) {
		if o := pick(f.w.dice, u.budget.orders...); o.settledIn == 0 && !slices.Contains(list, o) {
			list = append(list, o)
		}
	}

	return f.selectionOf(list[f.w.IntN(len(list)):]...)
}
