// Command dense reports statements of Go files that a reader has to take apart: one that assigns several values, and
// a condition that mixes && with || without parentheses. With -names it applies the rules of names.go instead.
// .ci/dense runs it on the new files.
package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"slices"
)

func main() {
	names := flag.Bool("names", false, "report fields that a condition assigns, and struct literals without field names")

	flag.Parse()

	rules := func(name string) ([]string, error) { return check(name, nil) }
	if *names {
		rules = checkNames
	}

	failed := false
	for _, name := range flag.Args() {
		findings, err := rules(name)
		if err != nil {
			findings = []string{err.Error()}
		}

		for _, finding := range findings {
			fmt.Println(finding)

			failed = true
		}
	}
	if failed {
		os.Exit(1)
	}
}

// check returns the findings of a file. It reads the file from disk if source is nil.
func check(name string, source any) (findings []string, err error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}

	report := func(n ast.Node, advice string) {
		findings = append(findings, fmt.Sprintf("%s: %s", positions.Position(n.Pos()), advice))
	}
	ast.PreorderStack(file, nil, func(n ast.Node, parents []ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			// The clauses of a for statement have room for only one statement each.
			_, inClause := parents[len(parents)-1].(*ast.ForStmt)
			if len(n.Rhs) > 1 && !inClause && !isSwap(n) {
				report(n, "assigns several values; write one statement for each")
			}
		case *ast.BinaryExpr:
			if n.Op == token.LOR && (isAnd(n.X) || isAnd(n.Y)) {
				report(n, "mixes && with ||; add parentheses, or name the parts")
			}
		}
		return true
	})
	return findings, nil
}

// isSwap reports whether an assignment only exchanges values.
func isSwap(a *ast.AssignStmt) bool { return slices.Equal(sortedTexts(a.Lhs), sortedTexts(a.Rhs)) }

func sortedTexts(list []ast.Expr) []string {
	texts := make([]string, len(list))
	for i, e := range list {
		texts[i] = types.ExprString(e)
	}

	slices.Sort(texts)
	return texts
}

func isAnd(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && binary.Op == token.LAND
}
