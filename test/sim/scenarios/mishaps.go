package scenarios

import (
	"crypto/ed25519"
	"slices"
	"strconv"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func (l *life) drawMoods() {
	var moods []any

	// Half of the time, no node takes a payment as it should.
	choices := []mood{down, full, deaf, mute, fading, guarded}
	if l.oneIn(2) {
		choices = append(choices, well, well, well, well, slow, waking, lagging, stuck)
	}

	for k, n := range l.nodes {
		switch {
		case l.isWitness(k):
			n.become(pick(l, well, waking, waking))
		case k == 0 && l.hasLiar && !l.oneIn(4):
			n.become(lying)
			n.isSly = l.oneIn(2)
			n.forges = l.oneIn(4)
			n.lie = pick(l, client.Result{Code: intent.Expired}, client.Result{Code: intent.NonceUsed},
				client.Result{Code: intent.Equivocation}, client.Result{State: client.Dropped},
				client.Result{State: client.Dropped}, client.Result{State: client.Settled})
		case n.frozen == nil || l.oneIn(3):
			n.become(pick(l, choices...))
		}

		moods = append(moods, n.mood)
	}

	l.t.Log(moods...)
}

func (l *life) drawMishap() {
	choices := []func(){
		l.waitForHours, l.waitForHours, l.listLater, l.drain, l.fund, l.prune, l.lag, l.restart, l.resumeChain,
		l.changeMembers, l.payElsewhere, l.listElsewhere, l.haltChain, l.haltChain,
	}

	// docs/spec/answers.md lists what a liar gains from a second session key.
	if l.hasLiar {
		choices = append(choices, l.release, l.release, l.release)
	} else if l.wish == Job && !l.hasLostOutbox {
		choices = append(choices, l.replaceKey, l.replaceKey)
	}

	if l.mayLoseOutbox() {
		choices = append(choices, l.loseOutbox, l.loseOutbox, l.loseOutbox)
	}

	pick(l, choices...)()
}

// pass lets the network come to rest, and some time pass.
func (l *life) pass(d time.Duration) {
	for _, step := range []time.Duration{time.Second, time.Second, time.Second, d} {
		l.whileNodesAnswer(func() { time.Sleep(step) }) // The time is virtual.
		l.tick()
	}
}

// waitForHours lets payments expire.
func (l *life) waitForHours() {
	l.t.Log("an hour passes")
	l.pass(time.Hour)
}

// signElsewhere signs an intent without the user's outbox.
func (l *life) signElsewhere(
	key ed25519.PrivateKey, build func(*draft.Builder) (*intent.Intent, error),
) *intent.Signed {
	from := public(key)
	b := &draft.Builder{From: from, Signer: from, Nonce: l.nonces(from, from).Next, Now: time.Now()}

	return must(intent.Sign(key, l.net, *must(build(b))))
}

// elsewhere also submits it.
func (l *life) elsewhere(key ed25519.PrivateKey, build func(*draft.Builder) (*intent.Intent, error)) intent.ID {
	s := l.signElsewhere(key, build)

	l.t.Logf("elsewhere: %s of %d with nonce %d, by the wallet: %t", s.Kind, s.Amount, s.Nonce, key.Equal(l.wallet))
	l.submit(s)
	l.pass(0)

	return must(s.ID(l.net))
}

func (l *life) transfer(from, to ed25519.PrivateKey, amount string) intent.ID {
	return l.elsewhere(from, func(b *draft.Builder) (*intent.Intent, error) {
		return b.Pay(l.net, amount, Money, public(to).String())
	})
}

func (l *life) fund() { l.transfer(l.bank, l.wallet, "500") }

func (l *life) payElsewhere() { l.transfer(l.wallet, l.bank, "0.01") }

// drain leaves the wallet too little for its payment.
func (l *life) drain() {
	account, _, _ := l.opening.Account(public(l.wallet), l.net.Mints[0].Mint) // The state is in memory.
	isIdle := len(l.pooled(public(l.wallet), public(l.wallet))) == 0

	if whole := account.Balance * 999 / 1000 / unit; whole > 1 && isIdle {
		l.transfer(l.wallet, l.bank, strconv.FormatUint(whole-1, 10))
	}
}

func (l *life) listElsewhere() {
	l.hasListedElsewhere = true
	l.elsewhere(l.wallet, func(b *draft.Builder) (*intent.Intent, error) {
		b.Memo = "elsewhere"
		return b.Ask(l.net, Goods, "2", "7", Money, "")
	})
}

// listLater makes the home's one offer, when that can take the nonce of an expired payment.
func (l *life) listLater() {
	if l.wish == Offer || l.hasListed {
		return
	}

	l.waitForHours()

	l.hasListed = l.runProgram(l.Current, l.aside(Offer)).End == Taken
}

// aside returns a call of the home for another wish, which meets no mishap.
func (l *life) aside(wish Wish) Call {
	c := l.callFor(wish, intent.ID{})
	c.Key = l.wallet
	c.Reference = l.newReference()
	c.Renew = false
	c.Sharer = nil
	c.Nodes = []string{l.archive.address}

	return c
}

func (l *life) prune() {
	l.t.Log("nodes prune")
	l.hasPruned = true

	for _, n := range l.nodes {
		if !l.oneIn(3) {
			n.prune(l.oneIn(2))
		}
	}
}

func (l *life) lag() { pick(l, l.nodes...).become(pick(l, lagging, stuck)) }

// changeMembers lets a height replace the only member.
func (l *life) changeMembers() {
	if l.accepted == nil {
		l.t.Log("the members change")
		l.nextMember = consensustest.NewKey("successor", len(l.committee.epochs))
		l.transfer(l.payee, l.bank, "0.01")
	}
}

// haltChain leaves the payment of another device accepted.
func (l *life) haltChain() {
	l.t.Log("the chain halts")
	l.isHalted = true
	l.payElsewhere()
}

// resumeChain undoes the height at which the chain has halted. A liar leads the next, and takes only what it has heard.
func (l *life) resumeChain() {
	if !l.isHalted {
		return
	}

	l.t.Log("the height is undone")
	l.undoHeight()

	if l.hasLiar {
		l.entries = slices.DeleteFunc(l.entries, func(e entry) bool {
			return e.isPooled() && e.Signed.Kind == intent.Pay && *e.Signed.To == public(l.bank)
		})
	}

	l.release()
}

// release lets a liar submit all signatures that have left the wallet, the oldest first.
func (l *life) release() {
	if l.hasLiar {
		l.t.Log("the liar submits")

		for _, s := range l.heard {
			l.submit(s)
		}
	}

	l.pass(0)
}

func (l *life) restart() {
	for _, resume := range l.Resumers {
		l.runProgram(resume, l.callFor(Resume, intent.ID{}))
	}
}

func (l *life) openSession() {
	l.elsewhere(l.wallet, func(b *draft.Builder) (*intent.Intent, error) {
		b.Lifetime = pick(l, 50*time.Minute, longSession)
		return b.Session(l.net, public(l.call.Key).String(), "100", Money, []string{"pay"})
	})
}

// replaceKey revokes the job's session key, and gives it another.
func (l *life) replaceKey() {
	l.elsewhere(l.wallet, func(b *draft.Builder) (*intent.Intent, error) {
		return b.Revoke(l.net, public(l.call.Key).String())
	})

	l.hasReplacedKey = true
	l.call.Key = l.sessionKeys[1]
	l.openSession()
}
