package snapshot

import (
	"bytes"
	"testing"
)

func FuzzEpochs(f *testing.F) {
	f.Add(encodeEpochs(nil))
	f.Add(append([]byte(magic), 1, 0, 0, 0, 2, 0, 0, 0, 1, 2))
	f.Fuzz(func(t *testing.T, b []byte) {
		in := bytes.NewReader(b)
		list, err := readEpochs(in)
		if err == nil && !bytes.Equal(encodeEpochs(list), b[:len(b)-in.Len()]) {
			t.Fatal("read other bytes than are written")
		}
	})
}
