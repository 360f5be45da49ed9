package sim

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash"

	"github.com/phantom-paradox/paradox/agreement"
)

// traceEffects enters what a machine wants done, in its order, into the hash of the run: two runs of a seed are equal only if every
// machine asked for the same effects, whether they changed the outcome or not.
func (w *world) traceEffects(place int, effects []agreement.Effect) {
	h := sha256.New()
	h.Write(w.trace[:])
	b := make([]byte, 0, 64) // what is hashed next
	h.Write(binary.LittleEndian.AppendUint64(append(b, 'e', byte(place)), uint64(w.now)))

	for _, e := range effects {
		switch e := e.(type) {
		case agreement.Persist:
			h.Write(binary.LittleEndian.AppendUint64(append(b, 'p'), uint64(len(e.Record))))
			h.Write(e.Record)

		case agreement.Broadcast:
			traceMessage(h, append(b, 'b'), e.Message)
		case agreement.Send:
			traceMessage(h, append(append(b, 's'), e.To[:]...), e.Message)
		case agreement.SetTimer:
			b := binary.LittleEndian.AppendUint32(append(b, 't', byte(e.Timer.Kind)), e.Timer.View)
			h.Write(binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(b, e.Timer.Seq), uint64(e.After)))
		case agreement.Validate:
			fmt.Fprintf(h, "validate %d %x %t %t %d;", e.View, e.Header.Digest, e.Fresh, e.SkipClock, e.Arrived)
		case agreement.Decide:
			fmt.Fprintf(h, "decide %d %x;", e.Certificate.View, e.Header.Digest)

			for _, s := range e.Certificate.Signatures {
				h.Write(s.Sig[:])
			}
		case agreement.ReportEvidence:
			h.Write(e.Evidence.Encode())
		default: // values without pointers
			fmt.Fprintf(h, "%T %+v;", e, e)
		}
	}
	h.Sum(w.trace[:0])
}

// traceMessage enters a message by its signatures: they cover the votes, and tell which others' it carries. What tells its effect.
func traceMessage(h hash.Hash, what []byte, m *agreement.Message) {
	h.Write(binary.LittleEndian.AppendUint32(append(what, byte(m.Kind)), m.View))
	h.Write(binary.LittleEndian.AppendUint64(what[:0], uint64(m.Attempt)))
	h.Write(m.Sig[:])
	for i := range m.Changes {
		h.Write(m.Changes[i].Sig[:])
	}
	if m.Prepared != nil {
		for _, s := range m.Prepared.Signatures {
			h.Write(s.Sig[:])
		}
	}

	if m.Certificate != nil {
		for _, s := range m.Certificate.Signatures {
			h.Write(s.Sig[:])
		}
	}
}
