package netting

import (
	"encoding/binary"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// maxPairLog bounds the log to about two million rows. Beyond that, the sums by pair are smaller.
const maxPairLog = 16 << 20

// logPair remembers a debt in some nine bytes. A credit note needs the sum of its pair, but most lists have
// none, and keeping those sums takes five times the memory.
func (o *obligations) logPair(debtor, creditor uint32, amount userfile.Amount) {
	if o.Flows.pairs != nil || !o.fractions { // ReadObligations takes no credit notes.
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
	if o.Flows.pairs == nil {
		o.Flows.pairs = map[uint64]Int128{}
	}

	for log := o.pairLog; len(log) > 0; log = log[1:] {
		var fields [3]uint64

		for k := range fields {
			n, size := binary.Uvarint(log)
			fields[k] = n
			log = log[size:]
		}

		o.Flows.addToPair(fields[0]<<32|fields[1], o.scaled(userfile.Amount{Digits: fields[2], Places: int(log[0])}))
	}

	o.pairLog = nil
}
