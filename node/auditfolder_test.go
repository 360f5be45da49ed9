package node

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/history/audit"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// exportFolder saves a node's heights up to one, as its API serves them.
func (c *cluster) exportFolder(node int, last uint64) audit.Folder {
	c.t.Helper()

	folder := audit.Folder(c.t.TempDir())

	for height := uint64(1); height <= last; height++ {
		batch := read[wire.Round](c, node, fmt.Sprint("/api/rounds/", height)).Header.Batch

		data, err := io.ReadAll(c.request(node, http.MethodGet, "/api/batches/"+batch+"?format=car", nil).Body)
		if err := errors.Join(err, os.WriteFile(folder.Path(height), data, 0o644)); err != nil {
			c.t.Fatal(err)
		}
	}

	return folder
}

func (c *cluster) auditorConfig() Config {
	c.newcomer()

	return c.config(len(c.nodes)-1, false)
}

// wantFolderAudited checks that all heights of a folder lead to a state.
func (c *cluster) wantFolderAudited(cfg Config, folder audit.Folder, want intent.Hash) {
	c.t.Helper()

	got, err := AuditFolder(c.t.Context(), cfg, folder, "", 3*time.Minute, func(uint64) {})
	if err != nil || got.StateDigest != want {
		c.t.Fatalf("got %+v, %v; want the state %s", got, err, want)
	}
}

// exportOf returns a CAR file of some blocks and a certificate.
func (h *oldHome) exportOf(certificate *ledger.Certificate, blocks ...[]byte) []byte {
	header, err := ledger.ParseHeader(certificate.Body)
	h.must(err)

	var out bytes.Buffer

	_, err = carstorage.NewWritable(&out, []cid.Cid{cid.MustParse([]byte(header.Batch))}, car.WriteAsCarV1(true))
	h.must(err)

	for _, block := range append(blocks, certificate.Encode()) {
		h.must(storage.AppendCAR(&out, block))
	}

	return out.Bytes()
}

// settleInto settles a height, and writes its export. It returns the batch's blocks.
func (h *oldHome) settleInto(folder audit.Folder, list ...*intent.Signed) [][]byte {
	bundle := intent.EncodeList(list)
	blocks := [][]byte{h.execute(bundle, list).Root.Encode(), bundle}

	h.settle(list...)
	h.must(os.WriteFile(folder.Path(h.state.Height()), h.exportOf(h.last, blocks...), 0o644))

	return blocks
}

// certify returns the only member's certificate of a header.
func (h *oldHome) certify(header *ledger.Header) *ledger.Certificate {
	vote := ed25519.Sign(h.keys[0].Member, ledger.CommitMessage(h.net.Hash, header.Instance, 0, header.Digest()))

	return &ledger.Certificate{
		Body: header.Body(), Signatures: []ledger.MemberSignature{{Member: header.Leader, Sig: intent.Signature(vote)}},
	}
}

// auditNow audits a folder without waiting for events, all of which the vault in memory has.
func (h *oldHome) auditNow(folder audit.Folder, last ledger.CID) (*audit.Report, error) {
	return AuditFolder(h.t.Context(), h.auditorConfig(), folder, last, time.Nanosecond, func(uint64) {})
}

func TestAFolderIsAuditedAfterAllNodesHaveThinnedAndStopped(t *testing.T) {
	d := newDrawnHistory(t, 0)
	d.growQuietly()

	last := d.state.Height()
	want := d.state.Digest()

	d.finish()
	d.run(withoutThinner)

	folder := d.exportFolder(1, last)

	d.open()

	for ; d.pruned < last-1; d.pruned++ {
		d.must(d.records.PruneHeight(d.pruned+1, nil), d.records.PruneRound(d.pruned+1))
	}

	d.finish()

	n := d.runIndexed()
	d.thin(n)
	d.checkThinned(n)
	d.halt(1)
	d.wantFolderAudited(d.auditorConfig(), folder, want)
}

func TestAFolderIsAuditedAcrossChangesOfMembersWithAWindow(t *testing.T) {
	c := newWindowCluster(t, time.Second)
	c.observer()

	payer := c.wallet(0, 1_000_000)
	payee := c.wallet(1, 0)

	c.seen()

	for epoch, change := range []membership.Change{c.admitting(4), c.removing(3)} {
		for i := range 3 + epoch { // Exactly a quorum approves, so no approval comes too late.
			c.approve(i, uint32(epoch), change)
		}

		c.epoch(uint32(epoch + 1))
		c.moves(0, payer, payee)
	}

	last := c.agreed(4)
	folder := c.exportFolder(0, last.Height)

	for i := range c.nodes {
		c.halt(i)
	}

	c.wantFolderAudited(c.auditorConfig(), folder, last.StateDigest)
}

func TestAFolderAuditTakesEventsFromAPeerOrAnEndpointWithAllHistory(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()
	w.moves(0, w.people[0], w.people[1])

	last := w.agreed(1)
	folder := w.exportFolder(0, last.Height)

	forgetful, err := rpctest.Start(w.rpc)
	w.must(err)

	defer forgetful.Close()

	forgetful.Set(rpctest.Faults{Pruned: math.MaxUint32})

	w.rpc = forgetful.URL()
	w.wantFolderAudited(w.auditorConfig(), folder, last.StateDigest)
	w.halt(0)

	_, err = AuditFolder(t.Context(), w.auditorConfig(), folder, "", time.Second, func(uint64) {})
	if !errors.Is(err, audit.ErrNoProgress) || !strings.Contains(err.Error(), "lacks the vault's events") {
		t.Errorf("without a peer: got %v, want it to name the events", err)
	}

	w.rpc = w.server.URL()
	w.wantFolderAudited(w.auditorConfig(), folder, last.StateDigest)
}

func TestAFolderAuditNamesAFileThatIsMissingCutOrForeign(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	folder := audit.Folder(t.TempDir())
	payer := h.wallet(0, 1<<40)
	payee := h.wallet(1, 0).Public

	h.settleInto(folder, h.payment(payer, payee, ""))

	rivals := []*intent.Signed{h.payment(payer, payee, "never settled")}
	rival := h.execute(intent.EncodeList(rivals), rivals)
	foreign := *rival.Header
	foreign.Network[0]++

	blocks := h.settleInto(folder, h.payment(payer, payee, ""))
	second := h.last
	whole := h.exportOf(second, blocks...)
	forged := *second
	forged.Signatures = h.certify(rival.Header).Signatures

	later := h.settleInto(folder, h.payment(payer, payee, ""))

	for want, file := range map[string][]byte{
		"the file is missing":       nil,
		"cut short or damaged":      whole[:len(whole)-1],
		"lacks the certificate":     whole[:bytes.Index(whole, blocks[1])+len(blocks[1])],
		"lacks block":               h.exportOf(second, blocks[0]),
		"height 3 instead of 2":     h.exportOf(h.last, later...),
		"another network":           h.exportOf(h.certify(&foreign)),
		"the vault has":             h.exportOf(h.certify(rival.Header), rival.Root.Encode(), intent.EncodeList(rivals)),
		"verifying the certificate": h.exportOf(&forged, blocks...),
	} {
		h.must(os.RemoveAll(folder.Path(2)))

		if file != nil {
			h.must(os.WriteFile(folder.Path(2), file, 0o644))
		}

		_, err := h.auditNow(folder, "")

		_, cause, _ := strings.Cut(fmt.Sprint(err), folder.Path(2))
		if !errors.Is(err, audit.ErrBadExport) || !strings.Contains(cause, want) {
			t.Errorf("got %v, want 2.car and %q", err, want)
		}
	}
}

func TestAFolderAuditEndsAtItsBatchAndCountsTheHeightsBeyond(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	folder := audit.Folder(t.TempDir())
	payer := h.wallet(0, 1<<40)
	payee := h.wallet(1, 0).Public

	first := ledger.BlockCID(h.settleInto(folder, h.payment(payer, payee, ""))[0])
	h.settleInto(folder, h.payment(payer, payee, ""))

	if _, err := h.auditNow(folder, ledger.BlockCID(nil)); !errors.Is(err, audit.ErrNoSuchBatch) {
		t.Errorf("an unknown batch: got %v, want %v", err, audit.ErrNoSuchBatch)
	}

	h.settle(h.payment(payer, payee, ""))

	for last, want := range map[ledger.CID]uint64{first: 1, "": 2} {
		if got, err := h.auditNow(folder, last); err != nil || got.Height != want || *got.Beyond != 3-want {
			t.Errorf("got %+v, %v; want height %d and %d beyond", got, err, want, 3-want)
		}
	}

	if _, err := h.auditNow(folder, h.lastBatch); !strings.Contains(fmt.Sprint(err), "3.car: the file is missing") {
		t.Errorf("a batch beyond the folder: got %v, want its file named", err)
	}
}

func TestAFolderAuditRefusesAFalseHeightBeforeAndAfterItSettles(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	folder := audit.Folder(t.TempDir())
	list := []*intent.Signed{h.payment(h.wallet(0, 1<<40), h.wallet(1, 0).Public, "")}

	p := h.execute(intent.EncodeList(list), list)
	p.Header.StateDigest[0]++
	h.must(os.WriteFile(folder.Path(1), h.exportOf(h.certify(p.Header), p.Root.Encode(), intent.EncodeList(list)), 0o644))

	for _, want := range []string{"has not settled", "computes otherwise"} {
		if _, err := h.auditNow(folder, ""); !errors.Is(err, usererr.Check) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}

		h.vault.Settle(settle.Job{Header: p.Header, Certificate: h.certify(p.Header), Chunks: p.Result.Chunks})
	}
}

func TestAFolderOfCertificatesTakesItsBlocksFromANodesGateway(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	folder := audit.Folder(t.TempDir())
	payer := h.wallet(0, 1<<40)
	payee := h.wallet(1, 0).Public

	for range 6 {
		h.settle(h.payment(payer, payee, ""))
		h.must(os.WriteFile(folder.Path(h.state.Height()), h.exportOf(h.last), 0o644))
	}

	h.finish()

	cfg := h.auditorConfig() // It has no peers, because no node runs yet.
	cfg.Settings.IPFS.Gateways = []string{"http://" + h.run(withoutThinner).api.Addr().String()}
	h.wantFolderAudited(cfg, folder, h.state.Digest())

	for _, id := range []string{"bafkqaatine", ledger.BlockCID(nil).String()} {
		if got := h.request(1, http.MethodGet, "/ipfs/"+id+"?format=raw", nil).StatusCode; got != http.StatusNotFound {
			t.Errorf("%s: got %d, want 404", id, got)
		}
	}
}
