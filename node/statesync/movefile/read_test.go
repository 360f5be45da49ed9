package movefile

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/node/keys"
)

// fileOf returns a file with a chunk of each of the kinds, after its header.
func fileOf(kinds string, content []byte) []byte {
	var file bytes.Buffer

	header, _ := cbor.Marshal(Header{HasHistory: true, Webhook: map[string][]byte{"webhook": []byte("7\n")}})
	w := &chunkWriter{out: &file}
	w.write(kindHeader, header)

	for _, kind := range []byte(kinds) {
		w.write(kind, content)
	}

	return file.Bytes()
}

// readAll returns the number of a file's records.
func readAll(file []byte) (records int, _ error) {
	r, err := NewReader(bytes.NewReader(file))
	if err != nil {
		return 0, err
	}

	count := func([]byte) error { records++; return nil }
	if err = r.Essentials(count); err == nil {
		err = r.History(count)
	}

	return records, err
}

func TestEveryDamageIsNoticed(t *testing.T) {
	file := fileOf("KBYYE", []byte("a record"))
	if got, err := readAll(file); got != 3 || err != nil {
		t.Fatalf("got %d records, %v, want 3", got, err)
	}

	const chunk = headBytes + len("a record") + sumBytes

	damaged := [][]byte{slices.Concat(file[:len(file)-2*chunk], file[len(file)-chunk:]), fileOf("KYE", nil)}

	for i := range file {
		flipped := bytes.Clone(file)
		flipped[i] ^= 1
		damaged = append(damaged, flipped, file[:i])
	}

	for _, file := range damaged {
		if _, err := readAll(file); !errors.Is(err, keys.ErrDamaged) {
			t.Errorf("%q: got %v, want %v", file, err, keys.ErrDamaged)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(fileOf("KBYE", []byte("a record")), "KKBYE")
	f.Add([]byte(Magic+"H\xff\xff\xff\xff"), "BH")

	f.Fuzz(func(t *testing.T, raw []byte, kinds string) {
		var framed bytes.Buffer // It has raw as its header, with the right checksum.

		(&chunkWriter{out: &framed}).write(kindHeader, raw)

		for _, file := range [][]byte{raw, framed.Bytes(), fileOf(kinds, nil)} {
			records, err := readAll(file)
			if (err != nil && !errors.Is(err, keys.ErrDamaged)) || records > len(file)/(headBytes+sumBytes) {
				t.Fatalf("%q: got %d records, %v, want no more than it has, or %v", file, records, err, keys.ErrDamaged)
			}
		}
	})
}
