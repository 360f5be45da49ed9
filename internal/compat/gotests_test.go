//go:build compat

package compat

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/go/ast/astutil"
	"golang.org/x/tools/go/packages"
)

// goTests compiles the tests of a release's Go client against the checkout, as a program outside it would be.
func goTests(t *testing.T, release, current tree) (commands []*exec.Cmd) {
	config := &packages.Config{Context: t.Context(), Dir: release.dir, Tests: true, Mode: packages.LoadSyntax}
	config.BuildFlags = release.buildFlags()
	list, err := packages.Load(config, "./clients/go/...")
	must(t, err)

	for _, p := range list {
		if len(p.Errors) > 0 {
			t.Fatalf("loading %s of %s: %v", p.ID, release.name, p.Errors)
		}

		// The tests of an external package compare types with the server's, or are examples that do not run.
		if !strings.HasSuffix(p.ID, ".test]") || strings.HasSuffix(p.Name, "_test") || !hasTests(p) {
			continue
		}

		// No outside program can import an internal package.
		if strings.Contains(p.PkgPath, "/internal/") {
			continue
		}

		binary := filepath.Join(t.TempDir(), "tests")
		compile := []string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", binary}
		run(t, current.dir, "go", append(compile, writeOutside(t, p)...)...)
		commands = append(commands, command(t.Context(), p.Dir, binary, "-test.v", "-test.timeout", timeout.String()))
	}

	if len(commands) == 0 {
		t.Fatalf("got no tests of the Go client of %s, want some", release.name)
	}
	return commands
}

func hasTests(p *packages.Package) bool {
	return slices.ContainsFunc(p.Syntax, func(f *ast.File) bool { return inTest(p, f) })
}

// inTest reports whether a node or an object is declared in a test file.
func inTest(p *packages.Package, at interface{ Pos() token.Pos }) bool {
	return strings.HasSuffix(p.Fset.Position(at.Pos()).Filename, "_test.go")
}

// writeOutside writes the tests of a package as files of another that imports it, and returns their names.
// It leaves out the declarations that need unexported names.
func writeOutside(t *testing.T, p *packages.Package) (names []string) {
	files := slices.DeleteFunc(slices.Clone(p.Syntax), func(f *ast.File) bool { return !inTest(p, f) })
	dropPrivate(p, files)

	dir := t.TempDir()
	for _, f := range files {
		f.Name.Name, f.Comments = "released", nil
		fixImports(p, f)

		var source bytes.Buffer
		must(t, format.Node(&source, p.Fset, f))
		name := filepath.Join(dir, filepath.Base(p.Fset.Position(f.Pos()).Filename))
		must(t, os.WriteFile(name, source.Bytes(), 0o600))
		names = append(names, name)
	}
	return names
}

// dropPrivate removes the declarations that use an unexported name or an internal package, and those that use them.
func dropPrivate(p *packages.Package, files []*ast.File) {
	var dropped []ast.Decl
	private := func(o types.Object) bool {
		if o.Pkg() == p.Types && inTest(p, o) {
			return slices.ContainsFunc(dropped, func(d ast.Decl) bool { return d.Pos() <= o.Pos() && o.Pos() < d.End() })
		}
		return !o.Exported() || strings.Contains(o.Pkg().Path(), modulePath+"/internal/")
	}

	for before := -1; before < len(dropped); {
		before = len(dropped)
		for _, f := range files {
			f.Decls = slices.DeleteFunc(f.Decls, func(d ast.Decl) bool {
				drop := slices.ContainsFunc(used(p, d), private)
				if drop {
					dropped = append(dropped, d)
				}
				return drop
			})
		}
	}
}

// used returns the objects that a node refers to, except those of the language.
func used(p *packages.Package, node ast.Node) (objects []types.Object) {
	for n := range ast.Preorder(node) {
		if name, ok := n.(*ast.Ident); ok {
			if o := p.TypesInfo.Uses[name]; o != nil && o.Pkg() != nil {
				objects = append(objects, o)
			}
		}
	}
	return objects
}

// fixImports removes the imports that a file no longer uses, and imports the names of its former package.
func fixImports(p *packages.Package, f *ast.File) {
	objects := used(p, f)
	for _, spec := range slices.Clone(f.Imports) {
		if name := p.TypesInfo.PkgNameOf(spec); !slices.Contains(objects, types.Object(name)) {
			path, _ := strconv.Unquote(spec.Path.Value) // it has been compiled
			astutil.DeleteNamedImport(p.Fset, f, strings.TrimPrefix(spec.Name.String(), "<nil>"), path)
		}
	}

	if slices.ContainsFunc(objects, func(o types.Object) bool { return o.Parent() == p.Types.Scope() && !inTest(p, o) }) {
		astutil.AddNamedImport(p.Fset, f, ".", p.PkgPath)
	}
}
