package thinning

import "github.com/phantom-paradox/paradox/ledger"

// Estimates of what records take in Badger's tables, in bytes.
const (
	// recordBytes is for a record with a numbered key, without its value.
	recordBytes = 22
	// indexKeyBytes is for a key of the index of events.
	indexKeyBytes = 35
	// typicalEventBytes is for an event that has settled a height with one transaction, with its keys in the index.
	typicalEventBytes = 270
)

// bareBytes returns the size of a thinned event.
func bareBytes(e *ledger.Event) uint64 { return recordBytes + 1 + uint64(len(e.Encode())) }

// eventBytes returns the size of an event with its signatures and its keys in the index.
func eventBytes(e *ledger.Event) uint64 {
	signatures := uint64(max(1, len(e.Signatures)))
	size := bareBytes(e) + signatures*uint64(len(e.Signature))

	switch e.Tag {
	case ledger.EventLanded:
		return size
	case ledger.EventSettled:
		return size + (2+signatures)*indexKeyBytes
	default:
		return size + indexKeyBytes
	}
}

// certificateBytes returns the size of a height's certificate.
func (t *Thinner) certificateBytes(height uint64) (uint64, error) {
	encoded, err := t.cfg.Records.EncodedCertificate(height)

	return recordBytes + uint64(len(encoded)), err
}

// lastingBytes returns the size of what pruning leaves: the certificates, the log of events and its index.
func (t *Thinner) lastingBytes() (uint64, error) {
	return t.cfg.Volume.TreeBytes(map[string]string{"book": "c", logBucket: "w/", "eventindex": ""})
}
