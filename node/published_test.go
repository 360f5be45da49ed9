package node

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// withPublishedSnapshot returns a member, an archive and a newcomer that is not started, and the CID in the archive's status.
func withPublishedSnapshot(t *testing.T) (*cluster, cid.Cid) {
	t.Helper()
	c, h := memberWithHistory(t)
	c.newcomer()
	cfg := c.config(1, true)
	cfg.Settings.History.Archive = true
	h.must(c.startConfig(1, cfg))
	c.wait("the archive has a snapshot", func() bool { return c.nodes[1].publisher.Newest().Height > 0 })

	status, err := c.nodes[1].backend.Status(t.Context())
	h.must(err)
	id, err := cid.Decode(status.History.Snapshot)
	if err != nil || status.History.SnapshotHeight == 0 {
		t.Fatalf("got history %+v, want a snapshot's CID and height", status.History)
	}
	c.newcomer()
	return c, id
}

func (c *cluster) importCID(id cid.Cid, f archive.Fetcher) error {
	f.File, f.Dir = c.file, c.dir
	return f.Fetch(c.t.Context(), ledger.CID(id.Bytes()), func(r io.Reader, _ int64) error {
		_, err := snapshot.ImportDir(c.dataDir(2), c.file, r)
		return err
	})
}

func TestAnArchivesSnapshotIsImportedOverBitswap(t *testing.T) {
	c, id := withPublishedSnapshot(t)
	member := c.nodes[0]
	c.wait("the root is in the DHT", func() bool {
		_, found := <-member.host.Routing().FindProvidersAsync(t.Context(), id, 1)
		return found
	})
	if got := member.publisher.Newest(); got.CID != "" {
		t.Errorf("the member published %+v, want nothing", got)
	}

	if err := c.importCID(id, archive.Fetcher{Bootstrap: member.host.Addrs(), Timeout: time.Minute}); err != nil {
		t.Fatalf("with the member as the only bootstrap peer: got %v, want an import", err)
	}
	c.start(2)
	c.agreed(prunedHistory)
}

func TestASnapshotFromAGatewayIsVerified(t *testing.T) {
	c, id := withPublishedSnapshot(t)
	root, err := c.nodes[1].ipfs.Get(t.Context(), id)
	links, linksErr := storage.Links(id, root)
	if err = errors.Join(err, linksErr); err != nil || len(links) != 1 {
		t.Fatalf("got links %v, %v, want one chunk", links, err)
	}
	chunk, err := c.nodes[1].ipfs.Get(t.Context(), links[0])
	if err != nil {
		t.Fatal(err)
	}

	forged := bytes.Clone(chunk)
	forged[len(forged)-3] ^= 1

	for _, tc := range []struct {
		name        string
		root, chunk []byte
		want        error
	}{
		{"a missing chunk", root, nil, storage.ErrNotFound},
		{"a forged chunk", root, forged, storage.ErrBadBlock},
		{"a forged chunk under its own root", bytes.Replace(root, links[0].Bytes(), storage.CIDOf(forged).Bytes(), 1), forged, ledger.ErrSnapshot},
		{"the real one, into the same home", root, chunk, nil},
	} {
		gateway := gatewayWith(tc.root, tc.chunk)
		err := c.importCID(storage.CIDOf(tc.root), archive.Fetcher{Gateways: []string{gateway.URL}, Timeout: time.Millisecond, NoRetry: true})
		gateway.Close()

		if !errors.Is(err, tc.want) {
			t.Errorf("%s: got %v, want %v", tc.name, err, tc.want)
		}
	}
}

// gatewayWith serves a root, and answers every other request with chunk, if there is one.
func gatewayWith(root, chunk []byte) *httptest.Server {
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case path.Base(r.URL.Path) == storage.CIDOf(root).String():
			_, _ = w.Write(root)
		case chunk == nil:
			http.NotFound(w, r)
		default:
			_, _ = w.Write(chunk)
		}
	}))
}
