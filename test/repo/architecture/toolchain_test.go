package architecture

import (
	"go/version"
	"os"
	"testing"

	"golang.org/x/mod/modfile"
)

// In a clone, an older Go downloads exactly the toolchain of go.mod, or else the version of its go line, which has no
// patch (https://go.dev/doc/toolchain).
func TestAnOlderGoDownloadsAPatchedOne(t *testing.T) {
	text, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}

	file, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		t.Fatal(err)
	}

	least := "go" + file.Go.Version
	if file.Toolchain == nil || version.Compare(file.Toolchain.Name, least) <= 0 {
		t.Errorf("got the toolchain %+v, want the newest patch of %s", file.Toolchain, version.Lang(least))
	}
}
