package unsettled

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/storage"
)

func TestAnAttachmentTravelsInBlocksThatAnyReleaseCanPin(t *testing.T) {
	want := &Height{Number: 7, Blocks: [][]byte{[]byte("a batch")}}
	data := bytes.Repeat([]byte("cutoffs"), storage.MaxBlock/3)

	file, err := want.encode()
	if err == nil {
		file, err = Attach(file, Label{1}, data)
	}

	if err != nil {
		t.Fatal(err)
	}

	h, err := Parse(file)
	if err != nil {
		t.Fatal(err)
	}

	for _, block := range h.Blocks {
		if len(block) > storage.MaxBlock {
			t.Errorf("got a block of %d bytes, want at most %d", len(block), storage.MaxBlock)
		}
	}

	if got := h.Detach(Label{2}); got != nil {
		t.Errorf("another label: got %d bytes, want none", len(got))
	}

	if got := h.Detach(Label{1}); !bytes.Equal(got, data) || !reflect.DeepEqual(h, want) {
		t.Errorf("got %d bytes beside %d blocks, want the %d attached bytes beside one", len(got), len(h.Blocks), len(data))
	}
}
