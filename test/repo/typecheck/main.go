// Command typecheck type-checks all packages and their tests for other systems, with all that they import. It finds
// what a compiler would find there, in a tenth of the processor time, because it generates no code.
//
//	typecheck windows/amd64 darwin/arm64
package main

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: typecheck OS/ARCHITECTURE…")
		os.Exit(2)
	}

	failed := false
	for _, system := range os.Args[1:] {
		n, errs := check(system, "./...")
		for _, err := range errs {
			fmt.Fprintf(os.Stderr, "%s: %v\n", system, err)
		}
		if failed = failed || len(errs) > 0; len(errs) == 0 {
			fmt.Printf("%s: %d packages\n", system, n)
		}
	}
	if failed {
		os.Exit(1)
	}
}

// check type-checks a package for a system, and all that it imports. It returns the number of packages and what is wrong with them.
func check(system, pattern string) (count int, errs []error) {
	name, arch, ok := strings.Cut(system, "/")
	if !ok {
		return 0, []error{fmt.Errorf("got %q, want a system like windows/amd64", system)}
	}

	list, err := packages.Load(&packages.Config{
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps |
			packages.NeedTypes | packages.NeedSyntax | packages.NeedTypesSizes,
		Env:   append(os.Environ(), "CGO_ENABLED=0", "GOOS="+name, "GOARCH="+arch),
		Tests: true,
	}, pattern)
	if err != nil {
		return 0, []error{err}
	}

	packages.Visit(list, nil, func(p *packages.Package) {
		count++
		for _, e := range p.Errors {
			errs = append(errs, e)
		}
	})
	return count, errs
}
