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

	// RestsFrom is the time of the selection if no funds help the intent and it affects no other, and otherwise 0. The
	// verdict then holds until RecheckAt, or until its wallet's sessions, entries, items or nonces change, or its ask.
	RestsFrom int64
	// Awaits is what can change the verdict beside the intent's own wallet, or the zero value. For an intent that does
	// not rest, it is a seller's goods.
	Awaits Subject
}

// AwaitsGoods reports whether the intent waits for nothing but its wallet's funds and the goods in Awaits.
func (s *Skipped) AwaitsGoods() bool { return s.RestsFrom == 0 && s.Awaits != Subject{} }

// pending returns the reason why one candidate was not taken.
func (s *selector) pending(n int, w *waits) Skipped {
	p := Skipped{Place: n, ID: s.ids[n], RecheckAt: s.recheckAt(n), NextHeight: s.nextHeight[int32(n)]}
	e := s.ownRefusals[n]
	// A session of the union keeps its key's old nonces from being forgotten, but the union can become void.
	p.Permanent = e != nil && isFinal(e.Code) && !s.signsPromptly(s.intents[n])
	if e == nil {
		e = s.firstRefusals[n]
	}

	if e != nil {
		w.describe(&p, e.Code)
	} else {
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

// recheckAt returns the next time at which a candidate, its ask, its session or a period of that begins or ends,
// or 0. An ask matters only to its buys.
func (s *selector) recheckAt(n int) (next int64) {
	i := s.intents[n]
	if i.Kind == intent.Ask {
		return 0
	}

	times := append(make([]int64, 0, 6), i.Created, i.Expires)
	if session := s.lookups[n].session; session >= 0 {
		times = append(times, s.sessions[session].Expires, s.sessions[session].At(s.now).Renews)
	}
	if until := s.params.CutoffsMissingUntil; until != 0 && s.apart[n] && s.mayBeSupersededBy(int32(n), until) {
		times = append(times, s.now+unjudgedRecheck)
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
