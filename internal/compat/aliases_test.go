package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
)

// breaks returns the incompatible changes between two versions of a module.
//
// apidiff identifies the types of other packages by path and name, so it rejects a type that has
// moved to another package and left an alias. For each package, breaks therefore declares such types
// back where they were, so that apidiff compares their fields and methods.
func breaks(old, now *apidiff.Module) []string {
	pairs, current := typePairs(old, now), byPath(now)
	restore := func() {
		for _, pair := range pairs {
			*pair.old, *pair.now = pair.oldName, pair.nowName
		}
	}
	defer restore() // The caller compares the same module with further releases.

	var out []string
	for _, p := range old.Packages {
		restore()

		for _, pair := range pairs {
			if pair.oldName.Pkg() == p {
				*pair.now = *types.NewTypeName(token.NoPos, current[p.Path()], pair.now.Name(), pair.now.Type())
			}
		}
		for _, pair := range pairs {
			if pair.oldName.Pkg() != p { // it is compared with its own package; here its name must match
				*pair.old = *types.NewTypeName(token.NoPos, pair.now.Pkg(), pair.now.Name(), pair.old.Type())
			}
		}

		after := &apidiff.Module{Path: now.Path}
		if q := current[p.Path()]; q != nil {
			after.Packages = append(after.Packages, q)
		}
		before := &apidiff.Module{Path: old.Path, Packages: []*types.Package{p}}
		for _, change := range apidiff.ModuleChanges(before, after).Changes {
			if !change.Compatible {
				out = append(out, change.Message)
			}
		}
	}
	return out
}

// A typePair is a released type and the type that its name denotes now, with copies of both names.
type typePair struct {
	old, now         *types.TypeName
	oldName, nowName types.TypeName
}

// typePairs pairs the exported types that a release defines with those that their names denote now.
func typePairs(old, now *apidiff.Module) []typePair {
	current := byPath(now)
	var out []typePair
	for _, p := range old.Packages {
		for _, name := range p.Scope().Names() {
			was, ok := p.Scope().Lookup(name).(*types.TypeName)
			if !ok || !was.Exported() || was.IsAlias() || current[p.Path()] == nil {
				continue
			}
			is, ok := current[p.Path()].Scope().Lookup(name).(*types.TypeName)
			if !ok {
				continue
			}

			if named, ok := types.Unalias(is.Type()).(*types.Named); ok && named.Obj().Pkg() != nil {
				out = append(out, typePair{was, named.Obj(), *was, *named.Obj()})
			}
		}
	}
	return out
}

// byPath returns the packages of a module by their import paths.
func byPath(m *apidiff.Module) map[string]*types.Package {
	out := map[string]*types.Package{}
	for _, p := range m.Packages {
		out[p.Path()] = p
	}
	return out
}

// checked is an importer of the packages that were checked before.
type checked map[string]*types.Package

func (c checked) Import(path string) (*types.Package, error) { return c[path], nil }

// moduleOf type-checks packages in order. Each source begins with the name of its package.
func moduleOf(t *testing.T, sources ...string) *apidiff.Module {
	t.Helper()
	files, done, out := token.NewFileSet(), checked{}, &apidiff.Module{Path: "m"}
	for _, source := range sources {
		f, err := parser.ParseFile(files, "", "package "+source, 0)
		if err != nil {
			t.Fatal(err)
		}
		p, err := (&types.Config{Importer: done}).Check("m/"+f.Name.Name, files, []*ast.File{f}, nil)
		if err != nil {
			t.Fatal(err)
		}
		done[p.Path()], out.Packages = p, append(out.Packages, p)
	}
	return out
}

func TestATypeMayMoveIfItLeavesAnAlias(t *testing.T) {
	const (
		typ   = `type T struct{ N int }; func (T) M() {}`
		alias = `a; import "m/w"; type T = w.T`
		user  = `b; import "m/a"; func F(a.T) {}`
	)

	for name, c := range map[string]struct {
		now  []string
		want string // a part of one of the breaks; "" for none
	}{
		"moved":            {[]string{"w; " + typ, alias, user}, ""},
		"promoted method":  {[]string{`w; type T struct{ N int; m }; type m struct{}; func (m) M() {}`, alias, user}, ""},
		"no alias":         {[]string{"w; " + typ, "a", `b; import "m/w"; func F(w.T) {}`}, "T: removed"},
		"lost field":       {[]string{`w; type T struct{}; func (T) M() {}`, alias, user}, "T.N: removed"},
		"changed field":    {[]string{`w; type T struct{ N uint }; func (T) M() {}`, alias, user}, "T.N: changed"},
		"lost method":      {[]string{`w; type T struct{ N int }`, alias, user}, "T.M: removed"},
		"not comparable":   {[]string{`w; type T struct{ N int; L []int }; func (T) M() {}`, alias, user}, "comparable"},
		"copy, not alias":  {[]string{"w; " + typ, "a; " + typ, `b; import "m/w"; func F(w.T) {}`}, "F: changed"},
		"package has gone": {[]string{"a; " + typ}, "m/b: removed"},
	} {
		got := breaks(moduleOf(t, "a; "+typ, user), moduleOf(t, c.now...))
		named := slices.ContainsFunc(got, func(text string) bool { return strings.Contains(text, c.want) })

		if named != (c.want != "") {
			t.Errorf("%s: got the breaks %q, want %q", name, got, c.want)
		}
	}
}
