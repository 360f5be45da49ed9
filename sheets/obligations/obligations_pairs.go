package obligations

import (
	"encoding/binary"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// maxPairLog bounds the log to about two million rows. Beyond that, the sums by pair are smaller.
const maxPairLog = 16 << 20

// logPair remembers a debt in some nine bytes. A credit note needs the sum of its pair, but most lists have
// none, and keeping those sums takes five times the memory.
func (o *obligations) logPair(debtor, creditor uint32, amount userfile.Amount) {
	if o.Flows.KeepsPairs() || !o.fractions { // ReadObligations takes no credit notes.
		return
	}

	for _, n := range [...]uint64{uint64(debtor), uint64(creditor), amount.Digits} {
		o.pairLog = binary.AppendUvarint(o.pairLog, n)
	}

	o.pairLog = append(o.pairLog, byte(amount.Places))
	if len(o.pairLog) > maxPairLog {
		o.keepPairs()
	}
}

// keepPairs turns the log into sums by pair, which the flows keep from then on.
func (o *obligations) keepPairs() {
	o.Flows.KeepPairs()

	for log := o.pairLog; len(log) > 0; log = log[1:] {
		var fields [3]uint64

		for k := range fields {
			n, size := binary.Uvarint(log)
			fields[k] = n
			log = log[size:]
		}

		amount := o.scaled(userfile.Amount{Digits: fields[2], Places: int(log[0])})
		o.Flows.AddToPair(uint32(fields[0]), uint32(fields[1]), amount)
	}

	o.pairLog = nil
}
