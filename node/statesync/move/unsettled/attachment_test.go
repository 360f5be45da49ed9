package unsettled

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
)

func TestAnAttachmentIsTakenFromAmongTheBlocks(t *testing.T) {
	want := &Height{Number: 7, Blocks: [][]byte{[]byte("a batch")}}
	label := Label{1}
	data := []byte("cutoffs")
	h := &Height{Number: 7, Blocks: [][]byte{
		want.Blocks[0], slices.Concat(label[:], data[:3]), slices.Concat(label[:], data[3:]),
	}}

	if got := h.Detach(Label{2}); got != nil {
		t.Errorf("another label: got %d bytes, want none", len(got))
	}

	if got := h.Detach(Label{1}); !bytes.Equal(got, data) || !reflect.DeepEqual(h, want) {
		t.Errorf("got %d bytes beside %d blocks, want the %d attached bytes beside one", len(got), len(h.Blocks), len(data))
	}
}
