package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
)

// checkNames reports the fields that a file assigns inside a condition, and its struct literals without field names.
// It leaves the structs of other packages to go vet, and so needs nothing compiled.
func checkNames(name string) (findings []string, err error) {
	positions := token.NewFileSet()

	files, err := parsePackage(positions, name)
	if err != nil {
		return nil, err
	}

	info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
	config := types.Config{Error: func(error) {}}
	_, _ = config.Check("", positions, files, info) // Every import is an error.

	ast.Inspect(files[0], func(n ast.Node) bool {
		if advice := adviceOn(n, info); advice != "" {
			findings = append(findings, fmt.Sprintf("%s: %s", positions.Position(n.Pos()), advice))
		}

		return true
	})

	return findings, nil
}

// parsePackage parses a file, and after it the other files of its directory.
func parsePackage(positions *token.FileSet, name string) (files []*ast.File, err error) {
	others, err := filepath.Glob(filepath.Join(filepath.Dir(name), "*.go"))
	if err != nil {
		return nil, err
	}

	others = slices.DeleteFunc(others, func(other string) bool { return other == filepath.Clean(name) })

	for _, path := range append([]string{name}, others...) {
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}

		files = append(files, file)
	}

	return files, nil
}

// adviceOn returns what is wrong with a node, or "".
func adviceOn(n ast.Node, info *types.Info) string {
	var first ast.Stmt

	switch n := n.(type) {
	case *ast.IfStmt:
		first = n.Init
	case *ast.SwitchStmt:
		first = n.Init
	case *ast.CompositeLit:
		if lacksNames(n, info.TypeOf(n)) {
			return "lists the values of a struct; name its fields"
		}
	}

	if assignsField(first) {
		return "assigns a field inside a condition; give that a statement of its own"
	}

	return ""
}

func lacksNames(literal *ast.CompositeLit, of types.Type) bool {
	if of == nil || len(literal.Elts) == 0 {
		return false
	}

	if pointer, ok := of.(*types.Pointer); ok { // An element of a []*T can leave out &T.
		of = pointer.Elem()
	}

	_, isStruct := of.Underlying().(*types.Struct)
	_, isNamed := literal.Elts[0].(*ast.KeyValueExpr)

	return isStruct && !isNamed
}

func assignsField(s ast.Stmt) bool {
	switch s := s.(type) {
	case *ast.AssignStmt:
		return slices.ContainsFunc(s.Lhs, isField)
	case *ast.IncDecStmt:
		return isField(s.X)
	default:
		return false
	}
}

// isField reports whether an expression is a field, or an element of one.
func isField(e ast.Expr) bool {
	if element, ok := e.(*ast.IndexExpr); ok {
		return isField(element.X)
	}

	_, ok := e.(*ast.SelectorExpr)

	return ok
}
