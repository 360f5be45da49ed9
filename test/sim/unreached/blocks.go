package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"slices"
	"strings"
)

// module begins the names of the files in a profile.
const module = "github.com/phantom-paradox/paradox/"

// A block is a run of statements without a branch. Its name has no line number, so that it outlasts other edits.
type block struct {
	file         string
	line, column int
	statements   int
	reached      bool

	// function has it, and text is the line that opens its branch, or else its first line.
	function, text string
	// forwards is set if it only returns after a check of err.
	forwards bool
}

func (b block) place() string { return b.file + " " + b.function }
func (b block) name() string  { return b.place() + ": " + b.text }

// readBlocks returns the blocks of coverage profiles, in the order of the sources.
func readBlocks(root fs.FS, profiles string) ([]block, error) {
	blocks, err := parseProfiles(profiles)
	if err != nil {
		return nil, err
	}

	var s *source

	for i := range blocks {
		if i == 0 || blocks[i].file != blocks[i-1].file {
			if s, err = readSource(root, blocks[i].file); err != nil {
				return nil, err
			}
		}

		if err := s.describe(&blocks[i]); err != nil {
			return nil, err
		}
	}

	return blocks, nil
}

// parseProfiles returns each block with statements once. It is reached if any profile says so.
func parseProfiles(profiles string) ([]block, error) {
	reached := map[block]bool{}

	for line := range strings.Lines(profiles) {
		if strings.HasPrefix(line, "mode:") {
			continue
		}

		b, count, err := parseBlock(line)
		if err != nil {
			return nil, err
		}

		if b.statements > 0 {
			reached[b] = reached[b] || count > 0
		}
	}

	blocks := slices.SortedFunc(maps.Keys(reached), func(a, b block) int {
		return cmp.Or(cmp.Compare(a.file, b.file), a.line-b.line, a.column-b.column)
	})
	for i, b := range blocks {
		blocks[i].reached = reached[b]
	}

	return blocks, nil
}

func parseBlock(line string) (b block, count int, err error) {
	var endLine, endColumn int

	file, numbers, _ := strings.Cut(strings.TrimPrefix(line, module), ":")

	_, err = fmt.Sscanf(numbers, "%d.%d,%d.%d %d %d", &b.line, &b.column, &endLine, &endColumn, &b.statements, &count)
	if err != nil {
		return b, 0, fmt.Errorf("reading %q of the profile: %w", line, err)
	}

	b.file = file

	return b, count, nil
}

// A source is a parsed file.
type source struct {
	lines     []string
	positions *token.FileSet
	syntax    *ast.File
}

func readSource(root fs.FS, name string) (*source, error) {
	text, err := fs.ReadFile(root, name)
	if err != nil {
		return nil, fmt.Errorf("reading a file of the profile: %w", err)
	}

	s := &source{lines: strings.Split(string(text), "\n"), positions: token.NewFileSet()}
	s.syntax, err = parser.ParseFile(s.positions, name, text, 0)

	return s, err
}

// describe completes a block from its source.
func (s *source) describe(b *block) error {
	if b.line < 1 || b.line > len(s.lines) {
		return fmt.Errorf("%s has no line %d; the profile is of other sources", b.file, b.line)
	}

	line := b.line

	opens := func(opener token.Pos, body []ast.Stmt) {
		if s.begins(b, body) {
			line = s.positions.Position(opener).Line
		}
	}

	for node := range ast.Preorder(s.syntax) {
		switch x := node.(type) {
		case *ast.FuncDecl:
			if s.positions.Position(x.Pos()).Line <= b.line && b.line <= s.positions.Position(x.End()).Line {
				b.function = nameOf(x)
			}
		case *ast.BlockStmt:
			opens(x.Lbrace, x.List)
		case *ast.CommClause:
			opens(x.Colon, x.Body)
		case *ast.IfStmt:
			b.forwards = b.forwards || (s.begins(b, x.Body.List) && forwards(x.Cond, x.Body.List))
		case *ast.CaseClause:
			opens(x.Colon, x.Body)
			b.forwards = b.forwards || (s.begins(b, x.Body) && len(x.List) == 1 && forwards(x.List[0], x.Body))
		}
	}

	text, _, _ := strings.Cut(s.lines[line-1], " // ")
	b.text = strings.TrimSpace(text)

	return nil
}

// begins reports whether a block is the first of a body. A profile places a block at its first statement.
func (s *source) begins(b *block, body []ast.Stmt) bool {
	if len(body) == 0 {
		return false
	}

	at := s.positions.Position(body[0].Pos())

	return at.Line == b.line && at.Column == b.column
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}

	return strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*") + "." + f.Name.Name
}

// forwards reports whether a branch is taken for any error, and does nothing but return it.
func forwards(condition ast.Expr, body []ast.Stmt) bool {
	if types.ExprString(condition) != "err != nil" || len(body) != 1 {
		return false
	}

	if _, returns := body[0].(*ast.ReturnStmt); !returns {
		return false
	}

	for node := range ast.Preorder(body[0]) {
		if name, ok := node.(*ast.Ident); ok && name.Name == "err" {
			return true
		}
	}

	return false
}
