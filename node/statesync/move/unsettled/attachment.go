package unsettled

import (
	"bytes"
	"crypto/sha256"
)

// A Label marks the blocks of an attachment. Other blocks come from peers, so those must be unable to guess it.
type Label [sha256.Size]byte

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
