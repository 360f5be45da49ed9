package main

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// TestCheck checks a module that calls a function which only this system has.
func TestCheck(t *testing.T) {
	needs.Time(t)

	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":                       "module example\n\ngo 1.27\n",
		"main.go":                      "package main\n\nfunc main() { here() }\n",
		"here_" + runtime.GOOS + ".go": "package main\n\nfunc here() {}\n",
		"main_freebsd_test.go":         "package main\n\nfunc here() { nowhere() }\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)

	if n, errs := check(runtime.GOOS+"/"+runtime.GOARCH, "."); n == 0 || len(errs) > 0 {
		t.Errorf("this system: got %d packages and %v, want no error", n, errs)
	}
	if _, errs := check("plan9/amd64", "."); len(errs) != 1 || !strings.Contains(errs[0].Error(), "undefined: here") {
		t.Errorf("another system: got %v, want the function undefined", errs)
	}
	if _, errs := check("freebsd/amd64", "."); !strings.Contains(fmt.Sprint(errs), "undefined: nowhere") {
		t.Errorf("a test for another system: got %v, want its function undefined", errs)
	}
	for _, system := range []string{"windows", "windows/none"} {
		if _, errs := check(system, "."); len(errs) == 0 {
			t.Errorf("%s: got no error, want one", system)
		}
	}
}
