package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/studio"
)

func TestACatalogueIsBuiltAndChecked(t *testing.T) {
	s := newShell(t)
	s.expect(0, "", "wallet", "new")

	s.env = []string{"PARADOX_NETWORK=" + s.networkFile()}
	card := filepath.Join(t.TempDir(), "cup-.json")
	site := t.TempDir()
	build := []string{"catalogue", "build", filepath.Dir(card), "--domain", "studio.example", "--out", site}

	must(t, os.WriteFile(card, []byte(`{"name": "Cup",}`), 0o600))
	s.expect(2, "cup-.json: line 1", build...)
	must(t, os.WriteFile(card, []byte(`{"name": "Cup"}`), 0o600))
	s.expect(0, "cup-*  Cup (no picture)", build...)
	must(t, os.WriteFile(card, []byte(`{"name": "Mug"}`), 0o600))
	s.expect(0, "have changed: cup-", build...)
	s.expect(0, "has 1 catalogue in 12 KiB, and no fault", "catalogue", "check", site)

	var built studio.Built

	must(t, json.Unmarshal([]byte(s.expect(0, `"changed":[]`, append(build, "--json")...)), &built))
	must(t, os.Remove(filepath.Join(filepath.Dir(built.List), built.Cards[0].CID.String())))
	s.expect(4, "the card of cup-, file "+built.Cards[0].CID.String(), "catalogue", "check", site)
	s.expect(2, "and not a folder", "catalogue", "check", "no/such")
}

func TestADeploymentGetsTheCataloguesDomains(t *testing.T) {
	s := newShell(t)
	sdl := []string{"akash", "sdl", "--api-catalogues", "studio.example," + t.TempDir() + ",other.example"}

	s.expect(2, "names a folder of this machine", sdl...)

	s.env = []string{"PARADOX_API_CATALOGUES=" + t.TempDir()}
	s.expect(0, "PARADOX_API_CATALOGUES=studio.example\n", "akash", "sdl", "--api-catalogues", "studio.example")
	s.expect(0, "PARADOX_HOME", "akash", "sdl", "--api-catalogues=")
	s.expect(2, "neither a domain nor an absolute path", "config", "show", "--api-catalogues", "./site")
	s.expect(2, "at least 1 MiB", "config", "show", "--api-catalogue-size", "256")
}

func TestAStaleCopyOfACatalogueIsNamed(t *testing.T) {
	s := newShell(t)
	s.expect(0, "", "wallet", "new")

	s.env = []string{"PARADOX_NETWORK=" + s.networkFile()}
	card := filepath.Join(t.TempDir(), "Axe-.json")
	build := []string{"catalogue", "build", filepath.Dir(card), "--domain", "studio.example", "--out"}
	old := t.TempDir()
	next := t.TempDir()

	must(t, os.WriteFile(card, []byte(`{"name": "Axe"}`), 0o600))
	s.expect(0, "describes Axe-1, and not axe-1", append(build, old)...)
	s.expect(0, `"sources"`, append(build, old, "--terms=", "--json")...)
	s.expect(0, "This edition was signed on 20", "catalogue", "check", old)
	s.expect(0, "", append(build, next, "--terms", "A fee applies.")...)
	s.expect(0, "is stale", "catalogue", "check", old)
	s.expect(0, "and no fault", "catalogue", "check", next)
}
