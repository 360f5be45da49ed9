package cli

import (
	"bytes"
	"log"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestANodeWithoutAnEndpointNamesTheSetting(t *testing.T) {
	s := newShell(t)
	home := filepath.Join(s.home, "node")
	s.expect(0, "is a home", "init", "--network", s.networkFile(), "--home", home)
	s.env = []string{"PARADOX_API_LISTEN=127.0.0.1:0", "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0"}
	s.expect(3, "nothing listens at http://127.0.0.1:1\nhint: specify another endpoint", "run", "--home", home)
}

// TestLibrariesAreQuiet: a line that a library prints for itself is in the log of a node only with its details.
func TestLibrariesAreQuiet(t *testing.T) {
	t.Cleanup(func() { log.SetOutput(os.Stderr); log.SetFlags(log.LstdFlags) })
	for level, want := range map[slog.Level]string{slog.LevelInfo: "", slog.LevelDebug: `level=DEBUG msg="failed to sufficiently increase receive buffer size"`} {
		var b bytes.Buffer
		quietLibraries(slog.New(slog.NewTextHandler(&b, &slog.HandlerOptions{Level: level})))
		log.Print("failed to sufficiently increase receive buffer size")
		if got := b.String(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("at %v: got %q, want %q", level, got, want)
		}
	}
}
