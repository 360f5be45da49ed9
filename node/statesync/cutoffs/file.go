package cutoffs

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// MaxBytes bounds the output of Export.
const MaxBytes = maxPages * maxPageBytes

// A Report has the encoded pages of a node's cutoffs. In a file it is a CBOR list, followed by the SHA-256 of that.
type Report [][]byte

// Export returns the encoded report of a node, or nil if it has no cutoffs. The node may run.
func Export(store *storage.Store, f *network.File) ([]byte, error) {
	recs, err := records.Open(store)
	if err != nil {
		return nil, err
	}

	report, err := Home{File: f, Store: store, Records: recs}.report()
	if err != nil || report == nil {
		return nil, err
	}

	data, err := canonical.Encode(report)
	sum := sha256.Sum256(data)

	return append(data, sum[:]...), err
}

func (h Home) report() (report Report, _ error) {
	for from := []byte{}; from != nil && len(report) < maxPages; {
		p, err := h.read(from)
		if err != nil || len(p.Rows) == 0 {
			return report, err
		}

		data, err := canonical.Encode(p)
		if err != nil {
			return nil, err
		}

		report = append(report, data)
		from = p.Next
	}

	return report, nil
}

// Parse decodes the output of Export.
func Parse(data []byte) (report Report, _ error) {
	end := max(0, len(data)-sha256.Size)
	if sum := sha256.Sum256(data[:end]); !bytes.Equal(sum[:], data[end:]) {
		return nil, errors.New("the cutoffs do not match their checksum")
	}

	if err := canonical.Decode(data[:end], &report, canonical.Limits{Nested: 4, List: maxPages}); err != nil {
		return nil, fmt.Errorf("decoding cutoffs: %w", err)
	}

	return report, nil
}

// Import adds the cutoffs to the data directory of a stopped node that has its snapshot. It can be repeated. isOwn is
// set if the node's previous home has written the report. Only then can it spare the node from asking its peers.
func (r Report) Import(dir string, f *network.File, isOwn bool) (err error) {
	if len(r) == 0 {
		return nil
	}

	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return err
	}

	defer func() { err = errors.Join(err, store.Close()) }()

	recs, err := records.Open(store)
	if err != nil {
		return err
	}

	return r.addTo(Home{File: f, Store: store, Records: recs}, isOwn)
}

func (r Report) addTo(h Home, isOwn bool) error {
	missing, err := h.Records.MissingCutoffs()
	if err != nil || missing.Height == 0 {
		return err
	}

	suffices := isOwn

	for _, data := range r {
		p, err := parsePage(data)
		if err != nil {
			return err
		}

		if err := h.add(p, missing); err != nil {
			return fmt.Errorf("storing cutoffs: %w", err)
		}

		suffices = suffices && p.Complete && p.Height >= missing.Height
		if suffices && p.Next == nil {
			return h.Records.SetCutoffsRecovered(missing)
		}
	}

	return nil
}
