package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// The command line prints a cause on its first line and each remedy as a hint, so a cause names no command to run.
func TestNoCauseNamesACommand(t *testing.T) {
	t.Parallel()

	const files = `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`

	out, err := exec.Command("go", "list", "-f", files, module+"...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}

	command := regexp.MustCompile(`(^|[\s(` + "`" + `])paradox [a-z]+`)
	positions := token.NewFileSet()

	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "/examples/") { // They are programs of their own.
			continue
		}

		file, err := parser.ParseFile(positions, strings.TrimSpace(line), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}

		for node := range ast.Preorder(file) {
			if text := causeOf(node); command.MatchString(text) {
				t.Errorf("%s: got a command in the cause %q, want it in a hint of package usererr",
					positions.Position(node.Pos()), text)
			}
		}
	}
}

// causeOf returns the literal text of a call that makes an error, and nothing for any other node.
func causeOf(node ast.Node) string {
	call, ok := node.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return ""
	}

	name, _ := call.Fun.(*ast.Ident)
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}

	if name == nil || !slices.Contains([]string{"Errorf", "New", "badInput", "invalid"}, name.Name) {
		return ""
	}

	var text strings.Builder

	for part := range ast.Preorder(call.Args[0]) {
		if literal, ok := part.(*ast.BasicLit); ok {
			unquoted, _ := strconv.Unquote(literal.Value)
			text.WriteString(unquoted)
		}
	}

	return text.String()
}
