//go:build compat

package compat

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

func TestGoProgramsStillCompile(t *testing.T) {
	eachRelease(t, func(t *testing.T, release, current tree) {
		old := importable(t, release)
		now := importable(t, current)

		for _, change := range breaks(old.module, now.module) {
			t.Errorf("%s; want it as in release %s", change, release.name)
		}
		for _, main := range old.mains {
			if !slices.Contains(now.mains, main) {
				t.Errorf("got no main package %s, want it as in release %s", main, release.name)
			}
		}
	})
}

// goPackages has the packages of a tree that other modules can import, and those that they can install.
type goPackages struct {
	module *apidiff.Module
	mains  []string
}

var importable = oncePerTree(loadPackages)

func loadPackages(t *testing.T, tr tree) goPackages {
	t.Helper()
	config := &packages.Config{Context: t.Context(), Dir: tr.dir, Mode: packages.NeedName | packages.NeedTypes}
	config.BuildFlags = tr.buildFlags()
	list, err := packages.Load(config, "./...")
	must(t, err)

	var mains []string

	module := &apidiff.Module{Path: modulePath}
	for _, p := range list {
		switch {
		case len(p.Errors) > 0:
			t.Fatalf("loading %s of %s: %v", p.PkgPath, tr.name, p.Errors)
		case slices.Contains(strings.Split(p.PkgPath, "/"), "internal"):
		case p.Name == "main":
			mains = append(mains, p.PkgPath)
		default:
			module.Packages = append(module.Packages, p.Types)
		}
	}

	if len(module.Packages) == 0 {
		t.Fatalf("got no importable package in %s, want some", tr.name)
	}
	return goPackages{module: module, mains: mains}
}
