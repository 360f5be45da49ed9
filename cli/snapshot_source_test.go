package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

// TestSnapshotFromAURL imports from a server what it imports from a file. The server may answer anything, since a snapshot proves itself.
func TestSnapshotFromAURL(t *testing.T) {
	const begins = "paradox/node-snapshot/1\n\x00\x00\x00\x00"
	mux := http.NewServeMux()
	mux.HandleFunc("/ipfs/file", func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, begins) })
	mux.HandleFunc("/ipfs/endless", func(w http.ResponseWriter, r *http.Request) {
		for r.Context().Err() == nil {
			io.WriteString(w, begins)
		}
	})
	server := httptest.NewServer(mux)
	defer server.Close()

	f, err := openSource(t.Context(), server.URL+"/ipfs/file")
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(f)
	if err != nil || string(got) != begins || f.size != int64(len(begins)) || f.Close() != nil {
		t.Errorf("got %q of %d bytes, %v, want the file %q", got, f.size, err, begins)
	}

	s := newShell(t)
	home := filepath.Join(s.home, "node")
	s.expect(0, "is a home for", "init", "--home", home, "--network", s.networkFile())
	s.expect(4, "does not begin as one", "snapshot", "import", server.URL+"/ipfs/file", "--home", home)
	s.expect(1, "404 Not Found", "snapshot", "import", server.URL+"/ipfs/none", "--home", home)
	s.expect(1, "does not tell how long", "snapshot", "import", server.URL+"/ipfs/endless", "--home", home)
	s.expect(2, "invalid character", "snapshot", "import", "https://a b/", "--home", home)
}

func TestAMembersSnapshotIsImportedFromAURL(t *testing.T) {
	t.Parallel()

	p := &person{t: t, home: t.TempDir()}
	nodes := p.up("--members", "1", "--observers", "0")
	p.wallets("alice", "bob")
	p.pays("alice", "bob", "10", "settled")
	nodes.stop()

	files, home := t.TempDir(), filepath.Join(t.TempDir(), "node")
	p.does(0, "", "snapshot", "export", filepath.Join(files, "state"), "--home", filepath.Join(p.home, "nodes", "member1"))
	server := httptest.NewServer(http.FileServer(http.Dir(files)))
	defer server.Close()

	p.does(0, "is a home for", "init", "--home", home, "--network", filepath.Join(p.home, "network.json"))
	p.does(0, "height", "snapshot", "import", server.URL+"/state", "--home", home)
}

// TestSnapshotFromACID follows a CID from an archive's status to the verification of its content.
func TestSnapshotFromACID(t *testing.T) {
	t.Parallel()

	const chunk = "\x58\x1cparadox/node-snapshot/1\n\x00\x00\x00\x00"
	link := ledger.BlockCID([]byte(chunk))
	root := "\xa3\x61v\x01\x64size\x18\x1c\x66chunks\x81\xd8\x2a\x58\x25\x00" + string(link)
	id := ledger.BlockCID([]byte(root)).String()

	s := newShell(t)
	answers := map[string]string{"/ipfs/" + id: root, "/ipfs/" + link.String(): chunk,
		"/api/status": `{"version":"v","network":"n","peers":4,"synced":true,"history":{"snapshot":"` + id + `","snapshot_height":7}}`}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, answers[r.URL.Path]) }))
	defer server.Close()

	home := filepath.Join(s.home, "node")
	s.expect(0, "of height 7: "+id, "status", "--node", server.URL)
	s.expect(0, "is a home for", "init", "--home", home, "--network", s.networkFile())
	s.expect(4, "does not begin as one", "snapshot", "import", id, "--gateway", server.URL, "--home", home)
}
