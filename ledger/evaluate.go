package ledger

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/netting"
)

// A batchEvaluation evaluates a set of intents as one batch. Execute requires that all of it stands; Select keeps what stands
// and reports the reasons of the rest. Both run the same steps, and evaluating again what stands changes nothing, so
// Execute accepts what Select keeps.
type batchEvaluation struct {
	*checker
	seed    *intent.Hash // ranks what conflicts; nil: by id
	ids     []intent.ID
	intents []*intent.Intent
	lookups []lookup
	asks    map[intent.ID]int32

	// Results for the set that was evaluated last.
	refused     []*intent.Error          // nil: it stands (an ask also needs a buy: see bought)
	bought      []int32                  // of an ask: the buy that stands, or -1
	moves       []int32                  // the pays and buys that stand
	outcome     *netting.NumberedOutcome // netting's result for moves
	sellerShort map[int32]bool           // the buys whose seller lacked the goods, also in an earlier set
	ranks       map[int32]intent.Hash
	wantedOnce  []uint64 // per window, the nonces that a candidate wants: bit i is floor+1+i
	wantedTwice []uint64 // those that more than one candidate wants

	// nextHeight has the candidates that the slices confirmed so far keep out of this height.
	nextHeight map[int32]bool
	// apart is true for the candidates of a selection that the union or a cutoff refuses, whatever moves are pooled.
	apart []bool

	engine      netting.Engine
	numbered    netting.Numbered
	itemNumbers map[string]uint32 // unique items by name: their numbers in numbered
	itemNames   []string
}

// newBatchEvaluation checks each intent by itself, against the opening and the time. fixed holds the refusals, by index;
// no set of other intents can change them.
func newBatchEvaluation(o *Opening, now int64, seed *intent.Hash, ids []intent.ID, intents []*intent.Intent) (ev *batchEvaluation, fixed []*intent.Error) {
	ev = &batchEvaluation{
		checker: newChecker(o, now, len(ids)), seed: seed, ids: ids, intents: intents,
		lookups: make([]lookup, len(ids)), asks: make(map[intent.ID]int32), ranks: make(map[int32]intent.Hash),
		refused: make([]*intent.Error, len(ids)), bought: make([]int32, len(ids)), sellerShort: make(map[int32]bool),
	}
	if seed == nil { // a batch, of which every session opens; a selection may leave one out
		ev.prompt = ev.promptSessions(intents)
	}

	fixed = make([]*intent.Error, len(ids))
	for n, i := range intents {
		if fixed[n] = ev.checkAccess(i, &ev.lookups[n]); fixed[n] == nil {
			fixed[n] = ev.checkState(i, &ev.lookups[n], 0)
		}
		if i.Kind == intent.Ask {
			ev.asks[ids[n]] = int32(n)
		}
	}

	for n, i := range intents {
		if i.Kind == intent.Buy && fixed[n] == nil {
			fixed[n] = ev.matchAsk(int32(n), fixed)
		}
	}
	return ev, fixed
}

// matchAsk finds a buy's ask among the intents and checks the pair.
func (ev *batchEvaluation) matchAsk(n int32, fixed []*intent.Error) *intent.Error {
	buy, f := ev.intents[n], &ev.lookups[n]
	a, ok := ev.asks[*buy.Ask]
	if !ok {
		return refuse(intent.UnknownAsk, "ask", "no ask %s is here", *buy.Ask)
	}
	if fixed[a] != nil {
		return askRefusal(fixed[a])
	}
	f.ask = a
	return ev.checkPair(buy, f, ev.intents[a])
}

// A nonceSlot is one nonce of one window. At most one intent can take it.
type nonceSlot struct {
	window int32
	nonce  uint64
}

func (ev *batchEvaluation) slotOf(n int32) nonceSlot {
	return nonceSlot{ev.lookups[n].window, ev.intents[n].Nonce}
}

// evaluate evaluates the candidates of set as one batch. set holds indices of candidates that passed by themselves.
func (ev *batchEvaluation) evaluate(set []int32) error {
	for _, n := range set {
		ev.refused[n], ev.bought[n] = nil, -1
	}
	ev.countNonces(set)
	taken := make(map[nonceSlot]int32) // the slots that more than one candidate wants
	rest := ev.claimFirst(set, taken)
	ev.claimRest(rest, taken)
	ev.evaluateSessions(set)
	ev.evaluateIssues(set)
	if ev.err != nil {
		return ev.err
	}
	ev.netMoves(set)
	return nil
}

// stands reports whether a candidate of the set that was evaluated last is part of the batch.
func (ev *batchEvaluation) stands(n int32) bool {
	return ev.refused[n] == nil && (ev.intents[n].Kind != intent.Ask || ev.bought[n] >= 0)
}

// claimFirst lets cancels, then revokes, claim their nonces, and refuses what a revoked key signs. It returns the other
// candidates.
func (ev *batchEvaluation) claimFirst(set []int32, taken map[nonceSlot]int32) []int32 {
	var cancels, revokes []int32
	rest := make([]int32, 0, len(set))
	for _, n := range set {
		switch ev.intents[n].Kind {
		case intent.Cancel:
			cancels = append(cancels, n)
		case intent.Revoke:
			revokes = append(revokes, n)
		default:
			rest = append(rest, n)
		}
	}

	for _, group := range [][]int32{cancels, revokes} {
		ev.byRank(group)
		for _, n := range group {
			ev.claim(n, taken)
		}
	}

	revoked := make(map[windowKey]bool)
	for _, n := range revokes {
		if ev.refused[n] == nil {
			revoked[windowKey{ev.lookups[n].from, ev.keyNumber(*ev.intents[n].To)}] = true
		}
	}
	if len(revoked) == 0 {
		return rest
	}

	return slices.DeleteFunc(rest, func(n int32) bool {
		f := &ev.lookups[n]
		if f.from == f.signer || !revoked[windowKey{f.from, f.signer}] {
			return false
		}
		ev.refused[n] = refuse(intent.UnknownSession, "signer", "the key is revoked in this batch")
		return true
	})
}

// countNonces finds the nonces that more than one candidate wants. Nearly every nonce is wanted once; those need neither
// ranks nor maps.
func (ev *batchEvaluation) countNonces(set []int32) {
	size := len(ev.windows) * len(Nonces{}.used)
	ev.wantedOnce = append(ev.wantedOnce[:0], make([]uint64, size)...) // zeroes in place what is there
	ev.wantedTwice = append(ev.wantedTwice[:0], make([]uint64, size)...)
	for _, n := range set {
		if ev.intents[n].Kind == intent.Ask {
			continue // its buys claim its nonce
		}
		ev.wantNonce(ev.slotOf(n))
		if a := ev.lookups[n].ask; a >= 0 {
			ev.wantNonce(ev.slotOf(a))
		}
	}
}

// nonceBit returns the position of a slot in wantedOnce and wantedTwice.
func (ev *batchEvaluation) nonceBit(s nonceSlot) (word int, mask uint64) {
	i := s.nonce - ev.windows[s.window].nonces.Floor - 1 // within the window: Check has passed it
	return int(s.window)*len(Nonces{}.used) + int(i/64), 1 << (i % 64)
}

func (ev *batchEvaluation) wantNonce(s nonceSlot) {
	word, mask := ev.nonceBit(s)
	ev.wantedTwice[word] |= ev.wantedOnce[word] & mask
	ev.wantedOnce[word] |= mask
}

// uncontested reports whether only one candidate wants the nonce.
func (ev *batchEvaluation) uncontested(s nonceSlot) bool {
	word, mask := ev.nonceBit(s)
	return ev.wantedTwice[word]&mask == 0
}

// claim takes the candidate's own nonce, or refuses the candidate if the nonce is gone.
func (ev *batchEvaluation) claim(n int32, taken map[nonceSlot]int32) {
	s := ev.slotOf(n)
	if ev.uncontested(s) {
		return
	}
	if by, ok := taken[s]; ok {
		ev.refused[n] = ev.nonceLost(n, by)
		return
	}
	taken[s] = n
}

// nonceLost returns the refusal of n, whose nonce went to by.
func (ev *batchEvaluation) nonceLost(n, by int32) *intent.Error {
	if ev.intents[by].Kind == intent.Cancel && ev.intents[n].Kind != intent.Cancel {
		return refuse(intent.Cancelled, "nonce", "cancelled by %s", ev.ids[by])
	}
	return refuse(intent.Equivocation, "nonce", "%s has the same nonce and goes first", ev.ids[by])
}

// claimRest lets the candidates other than cancels and revokes claim their nonces: the smallest rank goes first, and a sale
// claims both of its nonces or neither. Candidates that share no nonce are not ranked.
func (ev *batchEvaluation) claimRest(rest []int32, taken map[nonceSlot]int32) {
	var contested []int32
	for _, n := range rest {
		if ev.intents[n].Kind == intent.Ask {
			continue
		}
		a := ev.lookups[n].ask
		if !ev.uncontested(ev.slotOf(n)) || a >= 0 && !ev.uncontested(ev.slotOf(a)) {
			contested = append(contested, n)
		} else if a >= 0 {
			ev.bought[a] = n
		}
	}

	ev.byRank(contested)
	for _, n := range contested {
		ev.claimBoth(n, ev.lookups[n].ask, taken)
	}
}

// claimBoth claims a contested candidate's nonce and, for a buy, that of its ask.
func (ev *batchEvaluation) claimBoth(n, ask int32, taken map[nonceSlot]int32) {
	own := ev.slotOf(n)
	if by, ok := taken[own]; ok {
		ev.refused[n] = ev.nonceLost(n, by)
		return
	}
	if ask < 0 {
		taken[own] = n
		return
	}

	sells := ev.slotOf(ask)
	if by, ok := taken[sells]; ok {
		switch {
		case ev.intents[by].Kind == intent.Cancel:
			ev.refused[n] = refuse(intent.AskTaken, "ask", "the ask is cancelled by %s", ev.ids[by])
		case ev.lookups[by].ask == ask:
			ev.refused[n] = refuse(intent.AskTaken, "ask", "%s buys it first", ev.ids[by])
		default:
			ev.refused[n] = refuse(intent.Equivocation, "ask", "%s has the ask's nonce and goes first", ev.ids[by])
		}
		return
	}
	taken[own], taken[sells] = n, n
	ev.bought[ask] = n
}

// rank returns SHA-256(seed || id), or the id itself without a seed (docs/spec/netting.md).
func (ev *batchEvaluation) rank(n int32) intent.Hash {
	if ev.seed == nil {
		return intent.Hash(ev.ids[n])
	}
	r, ok := ev.ranks[n]
	if !ok {
		var b [64]byte
		copy(b[:], ev.seed[:])
		copy(b[32:], ev.ids[n][:])
		r = sha256.Sum256(b[:])
		ev.ranks[n] = r
	}
	return r
}

func (ev *batchEvaluation) byRank(list []int32) {
	slices.SortFunc(list, func(a, b int32) int {
		x, y := ev.rank(a), ev.rank(b)
		return bytes.Compare(x[:], y[:])
	})
}

// ofKind returns the candidates of a kind that still stand, sorted by rank.
func (ev *batchEvaluation) ofKind(set []int32, k intent.Kind) []int32 {
	var out []int32
	for _, n := range set {
		if ev.refused[n] == nil && ev.intents[n].Kind == k {
			out = append(out, n)
		}
	}
	ev.byRank(out)
	return out
}

// evaluateSessions accepts new sessions as far as each wallet has room, counting the batch's revokes first.
func (ev *batchEvaluation) evaluateSessions(set []int32) {
	opens := ev.ofKind(set, intent.Session)
	if len(opens) == 0 {
		return
	}
	quotas := make(map[uint32]*sessionQuota)
	for _, n := range opens {
		if from := ev.lookups[n].from; quotas[from] == nil {
			quota, err := ev.quotaOnTop(ev.keys[from])
			if ev.fail(err); err != nil {
				return
			}
			quotas[from] = quota
		}
	}

	for _, n := range ev.ofKind(set, intent.Revoke) {
		if quota := quotas[ev.lookups[n].from]; quota != nil {
			quota.revoke(*ev.intents[n].To)
		}
	}
	for _, n := range opens {
		if e := quotas[ev.lookups[n].from].add(ev.intents[n]); e != nil {
			ev.refused[n] = e
		}
	}
}

// evaluateIssues accepts new items as far as each issuer has room. Of two with one name the smaller rank stands.
func (ev *batchEvaluation) evaluateIssues(set []int32) {
	issues := ev.ofKind(set, intent.Issue)
	counts := make(map[uint32]uint64)
	names := make(map[string]int32)
	for _, n := range issues {
		i, from := ev.intents[n], ev.lookups[n].from
		if by, ok := names[i.Item]; ok {
			ev.refused[n] = refuse(intent.ItemExists, "item", "%s creates it", ev.ids[by])
			continue
		}

		have, ok := counts[from]
		if !ok {
			var err error
			have, err = ev.o.IssuedBy(i.From)
			have += ev.o.under.issues[i.From]
			ev.fail(err)
		}
		if ev.refused[n] = ev.checkIssueLimit(have); ev.refused[n] == nil {
			names[i.Item] = n
			have++
		}
		counts[from] = have
	}
}
