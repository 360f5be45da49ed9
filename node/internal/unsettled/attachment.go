package unsettled

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// A Label marks the blocks of an attachment. Other blocks come from peers, so those must be unable to guess it.
type Label [sha256.Size]byte

// Attach adds data to the output of Export, which can be nil. The data becomes further blocks, so that a release which
// knows no attachments still reads the height, and at most pins them with it.
func Attach(exported []byte, label Label, data []byte) (_ []byte, err error) {
	if len(data) == 0 {
		return exported, nil
	}

	h := new(Height)
	if len(exported) > 0 {
		if h, err = Parse(exported); err != nil {
			return nil, err
		}
	}

	for part := range slices.Chunk(data, storage.MaxBlock-len(label)) {
		h.Blocks = append(h.Blocks, slices.Concat(label[:], part))
	}

	return h.encode()
}

// Detach removes an attachment from the height, and returns its data, or nil if there is none.
func (h *Height) Detach(label Label) (data []byte) {
	var others [][]byte

	for _, block := range h.Blocks {
		if part, isAttached := bytes.CutPrefix(block, label[:]); isAttached {
			data = append(data, part...)
		} else {
			others = append(others, block)
		}
	}

	h.Blocks = others

	return data
}
