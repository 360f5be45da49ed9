package audit

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func certificateOf(root *ledger.BatchRoot, height uint64) []byte {
	header := &ledger.Header{Network: root.Network, Instance: ledger.Instance{Height: height}, Batch: root.CID()}

	return (&ledger.Certificate{Body: header.Body(), Signatures: []ledger.MemberSignature{{}}}).Encode()
}

// writeExport writes a batch with its certificate and two older ones in random order, and with a fault.
func writeExport(random *rand.Rand, path string, root ledger.BatchRoot, fault string) error {
	switch fault {
	case "another network":
		root.Network[0]++
	case "another height":
		root.Height++
	}

	roots := []cid.Cid{storage.CIDOf(root.Encode())}
	blocks := [][]byte{root.Encode(), certificateOf(&root, root.Height), certificateOf(&root, 1), certificateOf(&root, 2)}

	switch fault {
	case "another root":
		roots[0] = storage.CIDOf(blocks[1])
	case "two roots":
		roots = append(roots, storage.CIDOf(blocks[1]))
	case "no batch":
		blocks = blocks[1:]
	case "no certificate":
		blocks = blocks[:1]
	}

	var file bytes.Buffer

	_, err := carstorage.NewWritable(&file, roots, car.WriteAsCarV1(true))
	for _, i := range random.Perm(len(blocks)) {
		err = errors.Join(err, storage.AppendCAR(&file, blocks[i]))
	}

	return errors.Join(err, os.WriteFile(path, file.Bytes(), 0o600))
}

func TestOnlyAFaultlessExportPassesInAnyOrderOfBlocks(t *testing.T) {
	faults := []string{
		"none", "another network", "another height", "another root", "two roots", "no batch", "no certificate",
	}
	folder := Folder(t.TempDir())

	for seed := range testseed.Range(t, 0, 5) {
		random := rand.New(rand.NewPCG(seed, 0))
		root := ledger.BatchRoot{Network: intent.Hash{1}, Height: 3 + random.Uint64N(1000), Previous: ledger.BlockCID(nil)}
		path := folder.Path(root.Height)

		for _, fault := range faults {
			if err := writeExport(random, path, root, fault); err != nil {
				t.Fatal(err)
			}

			export, got := OpenExport(path, root.Network, root.Height)
			if got == nil {
				got = errors.Join(export.CheckBlocks(), export.Close())
			}

			want := ErrBadExport
			if fault == "none" {
				want = nil
			}

			if !errors.Is(got, want) {
				t.Fatalf("with the fault %q: got %v, want %v", fault, got, want)
			}
		}
	}
}
