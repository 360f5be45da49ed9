package architecture

import (
	"slices"
	"strings"
	"testing"
)

// pure lists the packages that are functions of their arguments.
var pure = []string{"intent", "network", "netting", "ledger", "leader", "agreement"}

// reachable returns what a chain of imports leads to from one package or folder.
func reachable(imports map[string][]string, from string) []string {
	found := slices.Clone(imports[from])
	for i := 0; i < len(found); i++ {
		for _, next := range imports[found[i]] {
			if !slices.Contains(found, next) {
				found = append(found, next)
			}
		}
	}
	return found
}

func TestImportsBetweenFoldersPointOneWay(t *testing.T) {
	folders := graph(t, func(elements []string) string { return elements[0] })
	for folder, imports := range folders {
		for _, other := range imports {
			if slices.Contains(reachable(folders, other), folder) {
				t.Errorf("%s/ imports %s/, whose imports lead back to it; want one direction", folder, other)
			}
		}
	}
}

func TestWhatThePurePackagesImportReachesNoDiskOrNetwork(t *testing.T) {
	lines, err := listed()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	imports := map[string][]string{}
	for line := range strings.Lines(string(lines)) {
		paths := strings.Fields(line)
		imports[paths[0]] = paths[1:]
	}

	system := []string{"os", "os/exec", "io/fs", "io/ioutil", "path/filepath", "syscall", "net", "net/http"}
	for _, name := range pure {
		if len(imports[module+name]) == 0 {
			t.Errorf("go list shows no imports of %s, want some", name)
		}

		for _, helper := range append(reachable(imports, module+name), module+name) {
			for _, path := range imports[helper] {
				if slices.Contains(system, path) {
					t.Errorf("%s gets %s through %s, want no access to the system", name, path, helper)
				}
			}
		}
	}
}
