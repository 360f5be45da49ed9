package unsettled

import (
	"bytes"
	"crypto/sha256"
	"reflect"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

func (h *Height) encode() ([]byte, error) {
	data, err := cbor.Marshal(h)
	sum := sha256.Sum256(data)

	return append(data, sum[:]...), err
}

func TestADamagedHeightIsRefused(t *testing.T) {
	want := &Height{Number: 7, Slices: [][]byte{{1, 2}}, Blocks: [][]byte{[]byte("a bundle")}}
	data, err := want.encode()
	if err != nil {
		t.Fatal(err)
	}
	if got, err := Parse(data); err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %+v, %v, want %+v", got, err, want)
	}

	for i := range data {
		damaged := bytes.Clone(data)
		damaged[i] ^= 1
		for _, input := range [][]byte{damaged, data[:i]} {
			if got, err := Parse(input); err == nil {
				t.Errorf("%x: got %+v, want an error", input, got)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte{0x85, 7, 0x81, 0x41, 1, 0xf6, 0x80, 0x80})
	f.Fuzz(func(t *testing.T, body []byte) {
		sum := sha256.Sum256(body)
		h, err := Parse(append(bytes.Clone(body), sum[:]...))
		if err != nil {
			return
		}

		data, err := h.encode()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := Parse(data); err != nil || again.Number != h.Number || len(again.Blocks) != len(h.Blocks) {
			t.Fatalf("got %+v, %v, want %+v", again, err, h)
		}
	})
}
