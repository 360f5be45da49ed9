package meeting

import (
	"crypto/subtle"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// maxWaiting bounds the cards that wait for the host's user. Further guests get a place when they ask again.
	maxWaiting = 2 * network.MaxMembers
	// maxRefused bounds the refusals that are remembered. A guest fetches its own within a second.
	maxRefused = 256
)

// The reasons for which a guest is refused.
const (
	refusedSecret = "the invitation is not valid for this founding"
	refusedCard   = "the first founder has not accepted your card"
	refusedLate   = "the founders are complete without you"
	refusedOld    = "you have corrected this card with another command"
)

// A seat is one founder, or one who asks to be.
type seat struct {
	card       *network.Card
	commitment intent.Hash
	nonce      intent.Hash // nonce is zero until it is revealed.

	accepted bool
	refusal  string
	signed   bool
	done     bool
	// outdated is set while the commitment is that for a withdrawn draft.
	outdated bool
}

// A table is the state of a meeting at its host. It does no I/O.
type table struct {
	only    []intent.Key
	seats   map[intent.Key]*seat
	waiting []*seat // waiting are those on which the host's user has not decided, the oldest first.
	refused []intent.Key

	founders []*seat // founders are the host and the accepted guests, in the order of the draft.

	file  *network.File // file is the draft once it is proposed, with the guests' signatures so far.
	said  answer        // said is the answer to every founder.
	ended error         // ended is why the founding cannot go on.
}

func newTable(cfg HostConfig) table {
	nonce := newNonce()
	own := &seat{card: cfg.Card, commitment: commit(cfg.Card.Key, nonce), nonce: nonce, accepted: true, done: true}

	t := table{only: cfg.Only, seats: map[intent.Key]*seat{cfg.Card.Key: own}, founders: []*seat{own}}
	if len(cfg.File.Signatures) > 0 {
		t.release(cfg.File)
	}
	return t
}

// respond takes the request of a key, which the connection has proved.
func (t *table) respond(secret string, from intent.Key, r *request) answer {
	if subtle.ConstantTimeCompare([]byte(secret), []byte(r.Secret)) != 1 {
		return answer{Refusal: refusedSecret}
	}

	t.withdrawCorrected(from, r)
	s := t.seats[from]

	switch {
	case s == nil || !s.accepted:
		return t.apply(from, r)
	case t.said.Signatures != nil:
		s.done = s.done || r.Done
		return answer{Signatures: t.said.Signatures}
	case t.ended == nil && s.isCorrectedBy(r) && r.Nonce != (intent.Hash{}):
		return answer{Refusal: refusedOld}
	case t.ended == nil && s.outdated && r.Commitment == s.commitment:
		return answer{Again: true}
	case s.signed && r.Commitment != s.commitment: // It has started again, and only waits for the signatures.
		return answer{}
	case t.ended == nil && !s.signed:
		t.ended = t.advance(s, r)
	}

	if t.ended != nil {
		return answer{Refusal: t.ended.Error()}
	}
	return t.said
}

// withdrawCorrected takes a guest's seat away if it sends another card before it has signed. The new card is
// then considered like any other.
func (t *table) withdrawCorrected(from intent.Key, r *request) {
	s := t.seats[from]
	if s == nil || s == t.founders[0] || s.signed || t.said.Signatures != nil {
		return
	}
	if r.Nonce != (intent.Hash{}) || !s.isCorrectedBy(r) { // A command that has revealed its nonce is the older one.
		return
	}
	if s.accepted && t.file != nil {
		t.withdrawDraft()
	}

	isOld := func(other *seat) bool { return other == s }
	t.waiting = slices.DeleteFunc(t.waiting, isOld)
	t.founders = slices.DeleteFunc(t.founders, isOld)
	delete(t.seats, from)
}

// isCorrectedBy reports whether a request has another card of the seat's key.
func (s *seat) isCorrectedBy(r *request) bool {
	card, err := network.ParseCard(r.Card)
	return err == nil && card.Key == s.card.Key && card.Sig != s.card.Sig
}

// withdrawDraft forgets the draft with its signatures. Its nonces are known, so the next code needs new ones.
func (t *table) withdrawDraft() {
	t.file = nil
	t.said = answer{}

	own := t.founders[0]
	own.nonce = newNonce()
	own.commitment = commit(own.card.Key, own.nonce)

	for _, s := range t.founders[1:] {
		*s = seat{card: s.card, commitment: s.commitment, accepted: true, outdated: true}
	}
}

// draft returns a draft without members with the accepted cards added.
func (t *table) draft(f network.File) (*network.File, error) {
	for _, s := range t.founders {
		if err := ceremony.AddCard(&f, s.card); err != nil {
			return nil, err
		}
	}
	return &f, nil
}

// apply takes the request of one who is no founder yet.
func (t *table) apply(from intent.Key, r *request) answer {
	card, err := network.ParseCard(r.Card)
	s := t.seats[from]

	switch {
	case err != nil:
		return answer{Refusal: err.Error()}
	case card.Key != from:
		return answer{Refusal: "the card is that of another key"}
	case len(t.only) > 0 && !slices.Contains(t.only, from):
		return answer{Refusal: refusedCard}
	case t.file != nil:
		return answer{Refusal: refusedLate}
	case t.ended != nil:
		return answer{Refusal: t.ended.Error()}
	case r.Declined || r.Nonce != (intent.Hash{}): // It is still in an earlier meeting, and ends at this answer.
	case s != nil && s.refusal == "":
		s.commitment = r.Commitment
	case s != nil && s.card.Sig == card.Sig: // Only another card is considered again.
		return answer{Refusal: s.refusal}
	case len(t.waiting) < maxWaiting:
		t.seats[from] = &seat{card: card, commitment: r.Commitment}
		t.waiting = append(t.waiting, t.seats[from])
	}
	return answer{}
}

// advance takes the next step of a founder. Its error ends the founding.
func (t *table) advance(s *seat, r *request) error {
	name := s.card.Name

	switch {
	case r.Declined:
		return fmt.Errorf("%s has declined", name)
	case t.file == nil: // A guest that has started again has another nonce.
		s.outdated = false
		s.commitment = r.Commitment
		return nil
	case r.Commitment != s.commitment:
		return fmt.Errorf("%s has started again", name)
	case r.Nonce == (intent.Hash{}):
		return nil
	case commit(s.card.Key, r.Nonce) != s.commitment:
		return fmt.Errorf("%s has revealed another nonce than it had committed to", name)
	}

	s.nonce = r.Nonce
	if r.Signature == nil {
		return nil
	}

	signature, err := network.ParseSignature(r.Signature)
	if err != nil || signature.Key != s.card.Key || t.file.AddSignature(signature) != nil {
		return fmt.Errorf("%s has sent no signature of its own for this draft", name)
	}

	s.signed = true
	return nil
}

// next returns the card that has waited longest, or nil.
func (t *table) next() *seat {
	if len(t.waiting) == 0 {
		return nil
	}
	return t.waiting[0]
}

// decide accepts the seat that next has returned, unless there is a refusal.
func (t *table) decide(s *seat, refusal string) {
	if t.next() != s { // Its guest has corrected the card meanwhile.
		return
	}

	t.waiting = t.waiting[1:]
	s.refusal = refusal
	s.accepted = refusal == ""
	if s.accepted {
		t.founders = append(t.founders, s)
		return
	}

	if t.refused = append(t.refused, s.card.Key); len(t.refused) > maxRefused {
		if oldest := t.seats[t.refused[0]]; oldest != nil && oldest.refusal != "" {
			delete(t.seats, t.refused[0])
		}

		t.refused = t.refused[1:]
	}
}

// propose fixes the draft and the commitments.
func (t *table) propose(f *network.File) {
	own := *f
	t.file = &own

	t.said.Draft = f.DraftJSON(ceremony.DraftNotice)
	for _, m := range f.Members {
		t.said.Commitments = append(t.said.Commitments, t.seats[m.Key].commitment)
	}
}

// reveal publishes the nonces and returns the code, or returns "" while one is missing.
func (t *table) reveal() string {
	var nonces []intent.Hash
	for _, m := range t.file.Members {
		nonces = append(nonces, t.seats[m.Key].nonce)
	}
	if slices.Contains(nonces, intent.Hash{}) {
		return ""
	}

	t.said.Nonces = nonces
	return codeOf(t.said.Draft, nonces)
}

// release publishes the signatures of a network file to its members.
func (t *table) release(f *network.File) {
	t.file = f
	t.said = answer{}

	for i := range f.Signatures {
		t.said.Signatures = append(t.said.Signatures, f.Signatures[i].JSON())
	}

	for _, m := range f.Members {
		if t.seats[m.Key] == nil {
			t.seats[m.Key] = &seat{accepted: true}
		}
	}
}

// unconfirmed returns the names of the members who have not reported that they have the network file.
func (t *table) unconfirmed() (names []string) {
	for _, m := range t.file.Members {
		if !t.seats[m.Key].done {
			names = append(names, m.Name)
		}
	}
	return names
}
