package ledger

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// minDecodePart is the least number of a bundle's intents that are worth a core of their own: a millisecond of signatures.
const minDecodePart = 32

// A BundleDecoder is the fast path of ReadBundle, for a node that knows most intents of a batch already. Its functions are called concurrently.
type BundleDecoder struct {
	Network *intent.Network
	// Known returns the checked intent that has exactly these wire bytes.
	Known func(wire []byte) (BatchIntent, bool)
	// Verify checks each other intent that the batch takes. The text is valid during the call.
	Verify func(b BatchIntent, wire, text []byte) error
}

// Decode returns what ReadBundle does, but only the intents that ref selects are sure to have their ids. It fails where ReadBundle or Verify does.
func (d BundleDecoder) Decode(ref BundleRef, block []byte) ([]BundleIntent, error) {
	wires, err := intent.SplitList(block)
	if err != nil {
		return nil, err
	}

	out, errs := make([]BundleIntent, len(wires)), make([]error, len(wires))
	inParallel(len(wires), minDecodePart, func(from, to int) {
		var text []byte
		for k := from; k < to; k++ {
			b, err := d.decodeOne(wires[k], ref.Has(k), &text)
			if err != nil {
				errs[k] = fmt.Errorf("intent %d: %w", k, err)
				return
			}
			out[k] = BundleIntent{BatchIntent: b, Size: len(wires[k])}
		}
	})

	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	return out, nil
}

// decodeOne decodes an intent, unless it is known. It renders a taken one into the buffer text, and verifies it.
func (d BundleDecoder) decodeOne(wire []byte, taken bool, text *[]byte) (b BatchIntent, err error) {
	if known, ok := d.Known(wire); ok {
		return known, nil
	}
	if b.Signed, err = intent.Decode(wire); err != nil {
		return b, err
	}
	if !taken {
		return b, b.Signed.CheckText(d.Network)
	}

	if *text, err = b.Signed.AppendText((*text)[:0], d.Network); err != nil {
		return b, err
	}
	b.ID = intent.TextID(*text)
	return b, d.Verify(b, wire, *text)
}
