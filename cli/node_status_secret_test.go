package cli

import (
	"strings"
	"testing"
)

func TestAStatusHasNoPasswordOfItsNodes(t *testing.T) {
	server := serveTexts(t, map[string]string{
		"/api/status": `{"network":"garden","synced":true,"peers":1}`, "/health": `{"status":"healthy"}`,
	})
	keyed := strings.Replace(server.URL, "//", "//ops:SECRET@", 1)

	for _, format := range []string{"--json=false", "--json"} {
		got := newShell(t).expect(exitOK, server.URL, "status", "--node", keyed, "--with", keyed, format)
		if strings.Contains(got, "SECRET") {
			t.Errorf("%s: got %s, want the addresses without the password", format, got)
		}
	}
}
