package enginesim

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// Keys of Result.Reached that only premises have.
const (
	OldRequest       = "request that has waited for half of the delay"
	RivalNonce       = "settled intent whose nonce another has too"
	NonceOfOtherKey  = "settled cancel with the nonce of another key's waiting intent"
	OverspentSession = "waiting payment beyond what its session has left"
	RepeatedSession  = "settled session beside a second one for its key"
	RefusedRevoke    = "refused revoke"
	VoidSession      = "void of a session or of its key's intent"
	LostVotes        = "member that has lost votes"
	RestoredVotes    = "standing that must account for votes"
	FundedLater      = "pooled payment that a deposit has covered"
	Unexecuted       = "decision that waits for its execution"
)

// A Premise is what a run must reach before an invariant can fail in it.
type Premise struct {
	Invariant string
	// Situations are keys of Result.Reached. Each counts by itself.
	Situations []string
}

// LeastPerMille is the share of the seeds in which each situation of a premise must be reached.
const LeastPerMille = 10

// Premises returns those of the invariants that not every vote or height exercises.
func Premises() []Premise {
	of := func(invariant string, situations ...string) Premise {
		return Premise{Invariant: invariant, Situations: situations}
	}

	return []Premise{
		of("nodes decide alike", Equivocate.String(), LaterView),
		of("no time is far ahead", WrongTime.String(), string(LeapClock)),
		of("only its owner spends a balance", Steal.String()),
		of("only its owner sells an item", Sale),
		of("a nonce counts once", RivalNonce),
		of("a key stays within its session", OverspentSession, RepeatedSession, Revocation, PromptPayment),
		of("a revoke is admitted and holds", EarlyRevoke, RefusedRevoke, SliceWithRevoke),
		of("a calm height has its first payments", CalmPayment),
		of("a confirmation holds or is reported void", Void, VoidSession, ForcedWithdrawal),
		of("an old request stops confirmations", OldRequest),
		of("what is dropped cannot settle", DroppedIntent, NonceOfOtherKey),
		of("a member keeps to its votes", LostVotes, RestoredVotes, Rejoin),
		of("a covered payment is proposed", FundedLater),
		of("a decision is executed", Unexecuted),
		of("only the guilty are accused", Evidence, ForgedEvidence),
		of("a height keeps the bound on pages", FullOfPages),
		of("a watcher publishes the truth", chainsim.FalseAccount, chainsim.FalseMoment, chainsim.SharedProvider),
	}
}

// countWaiting notes the premises that the acknowledged intents show which a settled height leaves behind.
func (c *oracle) countWaiting(d *decision) {
	for _, o := range c.w.wallets.orders {
		if o.settledIn != 0 || !o.acknowledged {
			continue
		}

		count := func(what string, match func(settled *order) bool) {
			if slices.ContainsFunc(d.orders, func(s *order) bool { return s.From == o.From && match(s) }) {
				c.w.reach(what)
			}
		}
		session := c.sessions[o.SigningKey()]

		count(RivalNonce, func(s *order) bool { return s.Nonce == o.Nonce && s.SigningKey() == o.SigningKey() })
		count(NonceOfOtherKey, func(s *order) bool { return s.Kind == intent.Cancel && s.Nonce == o.Nonce && !c.isDead(o) })
		count(RepeatedSession, func(s *order) bool { return s.Kind == intent.Session && o.opens(*s.To) })
		count(OverspentSession, func(*order) bool { return session != nil && o.spends() > session.left })
	}
}
