package manual

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	quoted       = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	comment      = regexp.MustCompile(`(^|\s)#`)
	hereDocument = regexp.MustCompile(`<<-? ?['"]?(\w+)`)
)

// shellComments returns the numbers of the lines that have a comment, in the shell blocks and indented blocks of a
// page.
func shellComments(page string) (numbers []int) {
	var fence, endOfText string

	for i, line := range strings.Split(page, "\n") {
		text := strings.TrimSpace(line)
		isShell := slices.Contains([]string{"```", "```sh", "```bash", "```shell", "```console"}, fence)

		switch {
		case endOfText != "":
			if text == endOfText {
				endOfText = ""
			}
		case fence != "" && text == "```":
			fence = ""
		case strings.HasPrefix(text, "```"):
			fence = text
		case isShell || (fence == "" && strings.HasPrefix(line, "    ")):
			if comment.MatchString(quoted.ReplaceAllString(text, "x")) {
				numbers = append(numbers, i+1)
			}

			if m := hereDocument.FindStringSubmatch(text); isShell && m != nil {
				endOfText = m[1]
			}
		}
	}

	return numbers
}

func TestShellCommentsAreFound(t *testing.T) {
	for page, want := range map[string][]int{
		"# Title\n```sh\na # b\n# c\n```\ntext # d": {3, 4},
		"text\n\n    a  # b":                        {3},
		"```sh\na 'b # c' http://d/#e\n```":         nil,
		"```toml\n    a = 1 # b\n```":               nil,
		"```sh\ncat <<'END'\n# a\nEND\nb # c\n```":  {5},
	} {
		if got := shellComments(page); !slices.Equal(got, want) {
			t.Errorf("%q: got lines %v, want %v", page, got, want)
		}
	}
}

// An interactive zsh, the shell of macOS, takes a comment for arguments or for a command.
func TestCommandsCanBePastedIntoZsh(t *testing.T) {
	for name, page := range readPages(t, os.DirFS("../../..")) {
		for _, number := range shellComments(page) {
			t.Errorf("%s:%d: got a comment among commands, want it in the text", name, number)
		}
	}
}
