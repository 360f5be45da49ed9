package enginesim

import (
	"bytes"
	"reflect"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/p2p"
)

// meddleEvery is the pause between two messages of a stranger.
const meddleEvery = 50 * time.Millisecond

// strangers have no key. They know every round message that was ever sent, and reach every node.
type strangers struct {
	w         *world
	envelopes [][]byte
}

func (s *strangers) overhear(envelope []byte) { s.envelopes = append(s.envelopes, envelope) }

// meddle sends what can be made of public messages, for a time.
func (s *strangers) meddle(lasts time.Duration) {
	for after := time.Duration(0); after < lasts; after += meddleEvery {
		s.w.after(after, s.sendOne)
	}
}

func (s *strangers) sendOne() {
	if len(s.envelopes) == 0 {
		return
	}

	d := s.w.dice
	data := s.draw()
	envelope := sure(agreement.DecodeEnvelope(data))
	vote := envelope.Message.Vote

	switch d.IntN(6) {
	case 0:
		s.w.reach(Replayed)
		s.publish(data, false)
	case 1:
		altered := slices.Clone(data)
		altered[d.IntN(len(altered))] ^= 1 << d.IntN(8)
		s.publish(altered, true)
	case 2:
		alter(d, reflect.ValueOf(envelope))

		if altered := envelope.Encode(); !bytes.Equal(altered, data) {
			s.publish(altered, true)
		}
	case 3:
		other := sure(agreement.DecodeEnvelope(s.draw())).Message.Vote
		s.publish(new(agreement.NewEvidence(&vote, &other)).Encode(), false)
	default:
		alter(d, reflect.ValueOf(&envelope.Message.Vote))
		s.w.reach(ForgedEvidence)
		s.publish(new(agreement.NewEvidence(&vote, &envelope.Message.Vote)).Encode(), false)
	}
}

// draw returns a public envelope, and often a recent one.
func (s *strangers) draw() []byte {
	const recent = 16

	if s.w.oneIn(2) {
		return pick(s.w.dice, s.envelopes[max(0, len(s.envelopes)-recent):]...)
	}

	return pick(s.w.dice, s.envelopes...)
}

// publish sends bytes to all nodes. If they are an altered envelope, none may accept them.
func (s *strangers) publish(data []byte, altered bool) {
	for _, n := range s.w.nodes {
		p := n.process
		if p == nil {
			continue
		}

		p.later(s.w.links.delay(), func() {
			if p.takeRound(nil, data) == p2p.Accept && altered {
				s.w.fail("%v accepts an envelope that a stranger has altered", n)
			}
		})
	}
}

// publishSoon lets a stranger spread true evidence.
func (s *strangers) publishSoon(e agreement.Evidence) {
	s.w.after(s.w.between(0, 3*time.Second), func() { s.publish(e.Encode(), false) })
}

// alter changes one field of a value. It finds the fields by itself, so a new one cannot be forgotten.
func alter(d dice, v reflect.Value) {
	switch kind := v.Kind(); {
	case kind == reflect.Pointer && !v.IsNil():
		alter(d, v.Elem())
	case kind == reflect.Struct:
		alter(d, v.Field(d.IntN(v.NumField())))
	case (kind == reflect.Array || kind == reflect.Slice) && v.Len() > 0:
		alter(d, v.Index(d.IntN(v.Len())))
	case !v.CanSet():
	case kind == reflect.Bool:
		v.SetBool(!v.Bool())
	case v.CanUint():
		v.SetUint(v.Uint() ^ (1 << d.IntN(2)))
	}
}
