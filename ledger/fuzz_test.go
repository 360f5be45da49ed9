package ledger

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// What one decoder reads, its encoder writes again: no two encodings of one thing.

func FuzzParseEvent(f *testing.F) {
	for tag := EventOpen; tag <= EventClosed; tag++ {
		f.Add((&Event{Tag: tag, Slot: 5, Amount: 3, Height: 2}).Encode())
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if e, err := ParseEvent(b); err == nil && !bytes.Equal(e.Encode(), b) {
			t.Fatalf("%x is accepted, but encodes differently: %+v", b, e)
		}
	})
}

func FuzzParseHeader(f *testing.F) {
	h := testHeader(testFile())
	f.Add(h.Body())
	h.Members = testMembers(0, 2)
	f.Add(h.Body())
	f.Fuzz(func(t *testing.T, b []byte) {
		if h, err := ParseHeader(b); err == nil && !bytes.Equal(h.Body(), b) {
			t.Fatalf("%x is accepted, but encodes differently: %+v", b, h)
		}
	})
}

func FuzzParseCertificate(f *testing.F) {
	file := testFile()
	f.Add(certify(testHeader(file), 2, 0, 0, 1).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := ParseCertificate(b)
		if err != nil {
			return
		}
		if !bytes.Equal(c.Encode(), b) {
			t.Fatalf("%x is accepted, but encodes differently: %+v", b, c)
		}
		if _, err := c.Verify(file.Hash(), file.Members); err == nil {
			t.Fatalf("a certificate without a quorum verifies: %+v", c)
		}
	})
}

func FuzzParseBatchRoot(f *testing.F) {
	f.Add((&BatchRoot{Height: 1, Bundles: []BundleRef{{BlockCID([]byte("a")), []byte{5}}}}).Encode())
	f.Add((&BatchRoot{Height: 2, Previous: BlockCID(nil), Bundles: []BundleRef{}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		r, err := ParseBatchRoot(b)
		if err != nil {
			return
		}
		if r.Bundles == nil {
			r.Bundles = []BundleRef{}
		}

		if !bytes.Equal(r.Encode(), b) {
			t.Fatalf("%x is accepted, but encodes differently: %+v", b, r)
		}
		for k := range r.Bundles {
			var again BundleRef
			for _, i := range r.Bundles[k].Indexes() {
				again.Add(i)
			}
			if !bytes.Equal(again.Bitmap, r.Bundles[k].Bitmap) {
				t.Fatalf("the bitmap %x is %x when made from its indexes", r.Bundles[k].Bitmap, again.Bitmap)
			}
		}
	})
}

func FuzzParseCID(f *testing.F) {
	f.Add(BlockCID([]byte("a")).String())
	f.Fuzz(func(t *testing.T, s string) {
		if c, err := ParseCID(s); err == nil && c.String() != s {
			t.Fatalf("%q is accepted as the CID %s", s, c)
		}
	})
}

func FuzzReadBundle(f *testing.F) {
	w := funded(f)
	f.Add([]byte{0x80})
	f.Add(append([]byte{0x81}, w.pay(alice, bob, 5).Signed.Encode()...))
	foreign := *w.pay(alice, bob, 5).Signed
	foreign.Network[0] ^= 1
	f.Add(append([]byte{0x81}, foreign.Encode()...))

	f.Fuzz(func(t *testing.T, b []byte) {
		list, err := ReadBundle(b, w.net)
		knowsFirst := func(wire []byte) (BatchIntent, bool) {
			if len(list) == 0 || !bytes.Equal(wire, list[0].Signed.Encode()) {
				return BatchIntent{}, false
			}
			return list[0].BatchIntent, true
		}

		d := BundleDecoder{Network: w.net, Known: knowsFirst, Verify: func([]intent.Unverified) []error { return nil }}
		if _, other := d.Decode(BundleRef{}, b); (other == nil) != (err == nil) {
			t.Fatalf("with nothing taken: got %v, want %v", other, err)
		}
		if got, other := d.Decode(BundleRef{Bitmap: bytes.Repeat([]byte{0xff}, maxBitmap)}, b); (other == nil) != (err == nil) || !reflect.DeepEqual(got, list) {
			t.Fatalf("with a known intent: got %v, %v, want %v, %v", got, other, list, err)
		}

		if err != nil {
			return
		}

		size := 0
		for _, x := range list {
			size += x.Size
		}
		if size >= len(b) || size+3 < len(b) {
			t.Fatalf("the intents have %d bytes, want 1 to 3 less than the bundle's %d", size, len(b))
		}
	})
}

func FuzzParseChunk(f *testing.F) {
	debits := []purseChange{{alice, Pair{1, 5}}, {alice, Pair{2000, 1 << 60}}}
	credits := []purseChange{{bob, Pair{0, 1}}}

	for _, c := range chunks(programGeometry(), debits, credits, []ItemMove{{alice, bob, carol}}, testMembers(0, 2)) {
		f.Add(c)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, err := ParseChunk(b); err == nil && !bytes.Equal(c.Encode(), b) {
			t.Fatalf("%x is accepted, but encodes differently: %+v", b, c)
		}
	})
}

func FuzzCheckElement(f *testing.F) {
	w, _ := snapshotWorld(f)
	for k, v := range dump(f, w.store) {
		f.Add([]byte(k), []byte(v))
	}
	standing := SessionOf(&w.budget(alice, bob, 10, intent.Month, 0, carol).Signed.Intent)
	f.Add(sessionKey(alice, bob, standing.Mint), standing.encode())

	f.Fuzz(func(t *testing.T, key, value []byte) {
		if len(key) == 0 || checkElement(key, value) != nil {
			return
		}
		w := newWriter(&MemStore{})
		if err := w.restoreElement(key, value); err == nil && !bytes.Equal(w.writes[string(key)], value) {
			t.Fatalf("element %x is restored as %x, want %x", key, w.writes[string(key)], value)
		}
	})
}

func FuzzImport(f *testing.F) {
	w, c := snapshotWorld(f)
	var b bytes.Buffer
	w.must(w.state.Export(&b, c))
	f.Add(b.Bytes())
	f.Add(b.Bytes()[:200])
	f.Fuzz(func(t *testing.T, in []byte) {
		var to MemStore
		if _, err := Import(w.file, nil, bytes.NewReader(in), &to); err != nil {
			return
		}
		s, err := Load(w.file, &to)
		if err != nil || s.Digest() != w.state.Digest() {
			t.Fatalf("a changed snapshot is imported as %+v, %v, want state %s", s, err, w.state.Digest())
		}
	})
}

func FuzzProof(f *testing.F) {
	tree := newTree([][]byte{{1}, {2}, {3}, {4}, {5}})
	f.Add([]byte{3}, uint64(2), uint64(5), []byte{})
	f.Fuzz(func(t *testing.T, leaf []byte, index, size uint64, path []byte) {
		p := &Proof{Leaf: leaf, Index: index, Size: size}
		for ; len(path) >= 32; path = path[32:] {
			p.Path = append(p.Path, [32]byte(path))
		}
		if p.Verify(tree.Root()) == nil && (size != 5 || index > 4 || !bytes.Equal(leaf, []byte{byte(index + 1)})) {
			t.Log("a proof with another shape that hashes to the root") // 5 leaves prove under few other sizes; the leaf must be one of them
			if len(leaf) != 1 || leaf[0] < 1 || leaf[0] > 5 {
				t.Fatalf("leaf %x is proven, but is not in the tree", leaf)
			}
		}
	})
}

// FuzzCheckSnapshot holds the readers that store nothing against Import.
func FuzzCheckSnapshot(f *testing.F) {
	w, c := snapshotWorld(f)
	var b bytes.Buffer
	w.must(w.state.Export(&b, c))
	f.Add(b.Bytes())
	f.Add(b.Bytes()[:b.Len()-1])
	f.Add(append(bytes.Clone(b.Bytes()), 0))

	f.Fuzz(func(t *testing.T, in []byte) {
		_, imported := Import(w.file, nil, bytes.NewReader(in), &MemStore{})
		checked := CheckSnapshot(bytes.NewReader(in))
		skipped := SkipSnapshot(w.file, nil, bytes.NewReader(in))

		if (imported == nil) != (checked == nil && skipped == nil) {
			t.Fatalf("got %v from the check and %v from the skip, want the verdict of the import: %v",
				checked, skipped, imported)
		}
	})
}
