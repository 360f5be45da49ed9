package intent

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

// FuzzIDList holds the list's own encoding against that of the library, with which older records were written.
func FuzzIDList(f *testing.F) {
	for _, ids := range [][]ID{nil, {}, {{1}, {31: 2}}, make([]ID, 300)} {
		b, err := cbor.Marshal(ids)
		if err != nil {
			f.Fatal(err)
		}
		if got := new(IDList); cbor.Unmarshal(b, got) != nil || !reflect.DeepEqual([]ID(*got), ids) {
			f.Errorf("got %v, want %v", *got, ids)
		}
		f.Add(b)
	}
	f.Add([]byte("\x9b\xff\xff\xff\xff\xff\xff\xff\xff"))

	f.Fuzz(func(t *testing.T, b []byte) {
		var l IDList
		if l.UnmarshalCBOR(b) != nil {
			return
		}
		own, _ := cbor.Marshal(l)
		library, _ := cbor.Marshal([]ID(l))
		if !bytes.Equal(own, b) || !bytes.Equal(library, b) {
			t.Errorf("got %x, and %x from the library, want %x", own, library, b)
		}
	})
}
