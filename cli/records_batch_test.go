package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
)

func TestAnExportFromANodeThatIsBehindFails(t *testing.T) {
	for isSynced, want := range map[bool]struct {
		code int
		says string
	}{true: {exitOK, "complete up to height 0"}, false: {exitUnhealthy, "up to height 0, but the node is behind"}} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"synced":%t}`, isSynced)
		}))
		t.Cleanup(node.Close)

		s := newShell(t)
		s.expect(want.code, want.says, "batch", "export", "--all", "--out", filepath.Join(s.home, "out"), "--node", node.URL)
	}
}
