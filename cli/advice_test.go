package cli

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

var (
	// endOfAdvice matches the end of a quotation or a clause, or an operator of the shell.
	endOfAdvice = regexp.MustCompile("[`\n;<>()]|[,.:] | [|&#]| (and|as|or|with) |paradox ")
	substituted = regexp.MustCompile(`\$\([^()]*\)`)
	adviceStart = regexp.MustCompile(`(?:^|[^\w/.-])paradox [a-z]`)
	advisedFlag = regexp.MustCompile(`(?:^|\s)--([a-z][a-z0-9-]*[a-z0-9])`)
	secondName  = regexp.MustCompile(`^(intent pay|wallet (deposit|withdraw|balance)|testnet fund|akash admit)\b`)
)

// adviceIn returns the command lines in a text, without the program's name.
func adviceIn(text string) (lines []string) {
	text = strings.ReplaceAll(text, "\\\n", "")

	for _, at := range adviceStart.FindAllStringIndex(text, -1) {
		line, _, _ := strings.Cut(text[at[1]-1:], "\n")
		lines = append(lines, endOfAdvice.Split(substituted.ReplaceAllString(line, "VALUE"), 2)[0])
	}

	return lines
}

// stringsOf returns the string literals of Go source, with a line for each sum of them.
func stringsOf(source []byte) string {
	var (
		s    scanner.Scanner
		text strings.Builder
	)

	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)

	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		if kind == token.STRING {
			value, _ := strconv.Unquote(literal)
			text.WriteString(value)
		} else if kind != token.ADD {
			text.WriteByte('\n')
		}
	}

	return text.String()
}

// advisingTexts returns the guides, pages and messages that name the program, by their files.
func advisingTexts(t *testing.T) map[string]string {
	t.Helper()

	skipped := regexp.MustCompile(`^(\.\w.*|node_modules|dist|target|tests?|testdata|compat)$`)
	kinds := []string{".go", ".md", ".html", ".js", ".ts", ".py", ".txt"}
	texts := map[string]string{}

	must(t, filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && skipped.MatchString(d.Name()):
			return fs.SkipDir
		case d.IsDir() || !slices.Contains(kinds, filepath.Ext(path)) || strings.HasSuffix(path, "_test.go"):
			return nil
		}

		source, err := os.ReadFile(path)
		if !strings.Contains(string(source), "paradox ") {
			return err
		}

		texts[path] = string(source)
		if filepath.Ext(path) == ".go" {
			texts[path] = stringsOf(source)
		}

		return nil
	}))

	return texts
}

// advisedCommand returns the command that a line begins with.
func advisedCommand(n *kong.Node, line string) *kong.Node {
	for word := range strings.FieldsSeq(line) {
		at := slices.IndexFunc(n.Children, func(child *kong.Node) bool { return child.Name == word })
		if at < 0 {
			break
		}

		n = n.Children[at]
	}

	return n
}

func takesFlag(n *kong.Node, name string) bool {
	return slices.ContainsFunc(slices.Concat(n.AllFlags(false)...), func(f *kong.Flag) bool {
		return f.Name == name || slices.Contains(f.Aliases, name) || (f.Tag.Negatable != "" && "no-"+f.Name == name)
	})
}

func unknownFlags(n *kong.Node, text string) (unknown []string) {
	for _, m := range advisedFlag.FindAllStringSubmatch(text, -1) {
		if !takesFlag(n, m[1]) {
			unknown = append(unknown, m[1])
		}
	}

	return unknown
}

func TestEveryAdvisedCommandParses(t *testing.T) {
	t.Parallel()

	k, err := newParser(&cli{})
	must(t, err)

	flags := 0

	for path, text := range advisingTexts(t) {
		for _, line := range adviceIn(text) {
			command := advisedCommand(k.Model.Node, line)
			if !command.Leaf() && !advisedFlag.MatchString(line) {
				continue // It may be prose. TestPagesNameCommands and TestTextsNameCommands check the quoted names.
			}

			flags += strings.Count(line, " --")

			if unknown := unknownFlags(command, line); unknown != nil {
				t.Errorf("%s: paradox %s: got the flags %q, want only those of %s", path, line, unknown, command.FullPath())
			}

			if secondName.MatchString(line) {
				t.Errorf("%s: got paradox %s, want the action's usual name", path, line)
			}
		}
	}

	if flags < 300 {
		t.Errorf("got %d advised flags, want 300 or more", flags)
	}
}
