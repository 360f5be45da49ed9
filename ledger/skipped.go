package ledger

import "github.com/phantom-paradox/paradox/intent"

// A Skipped is a candidate that was not taken, with the reason. Code is "" for an ask that waits for a buyer.
type Skipped struct {
	Place     int // index among the candidates
	ID        intent.ID
	Code      intent.Code
	Detail    string
	Permanent bool  // no header of this time or later can take it
	Unfunded  bool  // it waits for nothing but its own wallet's balance or session volume
	RecheckAt int64 // when time alone can next change its verdict, in unix seconds; 0: never, or it is an ask
	// NextHeight is true for a change of sessions or a sale that no slice of this height can take.
	NextHeight bool
}

// pending returns the reason why one candidate was not taken.
func (s *selector) pending(n int) Skipped {
	p := Skipped{Place: n, ID: s.ids[n], RecheckAt: s.recheckAt(n), NextHeight: s.nextHeight[int32(n)]}
	e := s.ownRefusals[n]
	// A session of the union keeps its key's old nonces from being forgotten, but the union can become void.
	p.Permanent = e != nil && isFinal(e.Code) && !s.signsPromptly(s.intents[n])
	if e == nil {
		e = s.firstRefusals[n]
	}
	p.Unfunded = e != nil && !p.Permanent && s.unfunded(n, e.Code)

	if e == nil {
		e = s.refused[n] // from the evaluation of those that fit
	}
	switch {
	case e != nil:
		p.Code, p.Detail = e.Code, e.Detail
	case s.intents[n].Kind != intent.Ask:
		p.Code, p.Detail = intent.Deferred, "the batch is full; it waits for the next"
	}
	return p
}

// unfunded reports whether a refused candidate can only stand once its own wallet changes or is paid.
func (s *selector) unfunded(n int, refusal intent.Code) bool {
	i, f := s.intents[n], &s.lookups[n]
	switch {
	case i.From == s.o.file.FeeOwner: // every move pays it
		return false
	case s.sellerShort[int32(n)]:
		return false
	case s.buyers[f.from] && (refusal == intent.Uncovered || refusal == intent.AskTaken):
		// A buy can fail for its seller or a rival, and then holds up nothing. So only the wallet's balance counts, not its queue.
		return s.exceedsBalance(int32(n))
	}
	return refusal == intent.Uncovered || refusal == intent.SessionVolume
}

// buyers returns the wallets that have a buy among the intents.
func (ev *batchEvaluation) buyers() map[uint32]bool {
	out := make(map[uint32]bool)
	for n := range ev.lookups {
		if f := &ev.lookups[n]; f.ask >= 0 {
			out[f.from] = true
		}
	}
	return out
}

// recheckAt returns the next time at which a candidate, its ask or its session begins or ends, or 0. An ask matters only to its buys.
func (s *selector) recheckAt(n int) (next int64) {
	i := s.intents[n]
	if i.Kind == intent.Ask {
		return 0
	}

	times := append(make([]int64, 0, 5), i.Created, i.Expires)
	if session := s.lookups[n].session; session >= 0 {
		times = append(times, s.sessions[session].Expires)
	}
	if i.Kind == intent.Buy {
		if a, ok := s.asks[*i.Ask]; ok {
			times = append(times, s.intents[a].Created, s.intents[a].Expires)
		}
	}

	for _, t := range times {
		if t > s.now && (next == 0 || t < next) {
			next = t
		}
	}
	return next
}

// isFinal reports whether a refusal by the opening state holds for every cut, and for every header of
// this time or later. A session that has ended is no such refusal: a header with an older cut still has
// it, and the wallet can open another for the same key.
func isFinal(c intent.Code) bool {
	switch c {
	case intent.Expired, intent.NonceUsed, intent.AskTaken, intent.ItemExists:
		return true
	}
	return false
}
