package exporting

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// A testNode answers the routes of docs/api.md that an export uses. One more height is decided than is settled.
type testNode struct {
	tb              testing.TB
	network         intent.Hash
	settled, pruned uint64
	cut             uint64 // cut is a height whose file ends early.
	busy            int    // busy is the number of downloads that still get 429.

	asked uint64
}

func must(tb testing.TB, errs ...error) {
	tb.Helper()

	if err := errors.Join(errs...); err != nil {
		tb.Fatal(err)
	}
}

func (n *testNode) exportOf(height uint64) (ledger.CID, []byte) {
	root := &ledger.BatchRoot{Network: n.network, Height: height}
	if height > 1 {
		root.Previous = ledger.BlockCID(nil)
	}

	header := &ledger.Header{Network: n.network, Instance: ledger.Instance{Height: height}, Batch: root.CID()}
	certificate := &ledger.Certificate{Body: header.Body(), Signatures: []ledger.MemberSignature{{}}}

	var out bytes.Buffer

	_, err := carstorage.NewWritable(&out, []cid.Cid{storage.CIDOf(root.Encode())}, car.WriteAsCarV1(true))
	must(n.tb, err, storage.AppendCAR(&out, root.Encode()), storage.AppendCAR(&out, certificate.Encode()))

	return root.CID(), out.Bytes()
}

func (n *testNode) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()

	route, name := path.Split(r.URL.Path)
	if route == "/api/rounds/" {
		n.asked, _ = strconv.ParseUint(name, 10, 64)
	}

	switch batch, file := n.exportOf(n.asked); {
	case name == "status":
		json.NewEncoder(w).Encode(wire.Status{Height: n.settled + 1, Chain: wire.StatusChain{Height: n.settled}})
	case name == "network":
		fmt.Fprintf(w, `{"hash":%q}`, n.network)
	case n.asked <= n.pruned:
		w.WriteHeader(http.StatusNotFound)
		json.NewEncoder(w).Encode(wire.Problem{Code: "pruned", Missing: []wire.Gap{{First: 1, Last: n.pruned}}})
	case route == "/api/rounds/":
		fmt.Fprintf(w, `{"header":{"batch":%q}}`, batch)
	case n.busy > 0:
		n.busy--

		w.WriteHeader(http.StatusTooManyRequests)
	case n.asked == n.cut:
		w.Write(file[:len(file)-1])
	default:
		w.Write(file)
	}

	return w.Result(), nil
}

func (n *testNode) export(folder audit.Folder) (*Result, error) {
	node, err := client.New("node.invalid")
	must(n.tb, err)

	return All(n.tb.Context(), node.WithTransport(n), folder, time.Minute)
}

func wantFiles(t *testing.T, folder audit.Folder, want ...string) {
	t.Helper()

	got, err := fs.Glob(os.DirFS(string(folder)), "*")
	if want = append([]string{lockName}, want...); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
}

func TestARepeatedExportAddsWhatIsMissingOrDamaged(t *testing.T) {
	folder := audit.Folder(filepath.Join(t.TempDir(), "new"))
	n := &testNode{tb: t, settled: 4, cut: 3}

	if _, err := n.export(folder); !errors.Is(err, audit.ErrBadExport) {
		t.Errorf("a cut answer: got %v, want %v", err, audit.ErrBadExport)
	}

	wantFiles(t, folder, "1.car", "2.car")
	must(t, os.Truncate(folder.Path(1), 70), os.WriteFile(filepath.Join(string(folder), partName), []byte("half"), 0o644))

	n.cut = 0

	for _, want := range [][2]int{{3, 1}, {0, 0}} {
		if got, err := n.export(folder); err != nil || [2]int{got.Added, got.Repaired} != want {
			t.Errorf("got %+v, %v; want %v added and repaired", got, err, want)
		}
	}

	wantFiles(t, folder, "1.car", "2.car", "3.car", "4.car")
}

func TestAFileThatEndsAfterTheLengthOfABlockIsDamaged(t *testing.T) {
	const length = 48

	name := audit.Folder(t.TempDir()).Path(1)
	_, whole := (&testNode{tb: t}).exportOf(1)
	must(t, os.WriteFile(name, append(whole, length), 0o644))

	if _, err := audit.OpenExport(name, intent.Hash{}, 1); !errors.Is(err, audit.ErrBadExport) {
		t.Errorf("got %v, want %v", err, audit.ErrBadExport)
	}
}

func TestAnExportNamesOnlyThePrunedHeightsThatTheFolderLacks(t *testing.T) {
	const many = 1 << 40

	folder := audit.Folder(t.TempDir())
	_, err := (&testNode{tb: t, settled: 3}).export(folder)
	must(t, err, os.Remove(folder.Path(2)))

	want := []wire.Gap{{First: 2, Last: 2}, {First: 4, Last: 6}}

	got, err := (&testNode{tb: t, settled: 7, pruned: 6}).export(folder)
	if err != nil || !slices.Equal(got.Missing, want) {
		t.Errorf("got %+v, %v; want %v missing", got, err, want)
	}

	wantFiles(t, folder, "1.car", "3.car", "7.car")

	if got, err := (&testNode{tb: t, settled: many, pruned: many}).export(folder); err != nil || len(got.Missing) != 3 {
		t.Errorf("a huge gap: got %+v, %v; want three gaps", got, err)
	}
}

func TestAnExportLeavesAFolderOfAnotherNetworkOrExportAlone(t *testing.T) {
	folder := audit.Folder(t.TempDir())
	n := &testNode{tb: t, settled: 2, pruned: 1}
	_, err := n.export(folder)
	must(t, err)

	other := &testNode{tb: t, settled: 3, network: intent.Hash{1}}
	if _, err := other.export(folder); !errors.Is(err, audit.ErrOtherNetwork) {
		t.Errorf("got %v, want %v", err, audit.ErrOtherNetwork)
	}

	wantFiles(t, folder, "2.car")

	lock, err := lockFolder(string(folder))
	must(t, err)

	defer lock.Close()

	if _, err := n.export(folder); !errors.Is(err, usererr.InUse) {
		t.Errorf("got %v, want %v", err, usererr.InUse)
	}
}

func TestAnExportWaitsForARateLimitWithinItsTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for busy, want := range map[int]bool{3: true, 100: false} {
			if _, err := (&testNode{tb: t, settled: 1, busy: busy}).export(audit.Folder(t.TempDir())); (err == nil) != want {
				t.Errorf("%d refusals: got %v, want success to be %v", busy, err, want)
			}
		}
	})
}

func FuzzExportedFile(f *testing.F) {
	_, whole := (&testNode{tb: f}).exportOf(1)
	e := &exporter{Result: Result{Folder: audit.Folder(f.TempDir())}}

	for size := 0; size < len(whole); size += 16 {
		f.Add(whole[:len(whole)-size])
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		must(t, os.WriteFile(e.Folder.Path(1), data, 0o644))

		if got, err := e.has(1); bytes.HasPrefix(whole, data) && got != (len(data) == len(whole)) {
			t.Errorf("%d of %d bytes: got %v, %v; want only the whole file to pass", len(data), len(whole), got, err)
		}
	})
}
