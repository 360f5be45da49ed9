package cli

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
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
