package consensus

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestTheEngineIsSmallAndItsFilesCallOneWay holds what the package's comment says.
func TestTheEngineIsSmallAndItsFilesCallOneWay(t *testing.T) {
	order := []string{
		"engine.go", "follow.go", "rejoin.go", "perform.go", "work.go", "evidence.go", "halt.go", "publish.go",
	}
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}

	methods, files := map[string]*ast.FuncDecl{}, map[string]string{}
	for _, name := range slices.DeleteFunc(names, func(n string) bool { return strings.HasSuffix(n, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}

		for _, decl := range file.Decls {
			if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv != nil && types.ExprString(fn.Recv.List[0].Type) == "*Engine" {
				methods[fn.Name.Name], files[fn.Name.Name] = fn, name
			}
		}
	}

	if len(methods) == 0 || len(methods) > 40 {
		t.Errorf("got %d methods of Engine, want 1 to 40", len(methods))
	}

	for name, fn := range methods {
		layer := slices.Index(order, files[name])
		if layer < 0 {
			t.Errorf("got the method %s in %s, want it in one of %v", name, files[name], order)
		}

		for node := range ast.Preorder(fn.Body) {
			use, ok := node.(*ast.SelectorExpr)
			if !ok || types.ExprString(use.X) != "e" || methods[use.Sel.Name] == nil {
				continue
			}

			if callee := use.Sel.Name; slices.Index(order, files[callee]) < layer {
				t.Errorf("%s in %s calls %s in %s, want calls in the order %v", name, files[name], callee, files[callee], order)
			}
		}
	}
}
