package config

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// The bounds of config.toml. The TOML library has none: it recurses into brackets, and takes time
// that grows with the square of the keys.
const (
	maxFile     = 1 << 20
	maxKeys     = 1_000  // settings and tables
	maxElements = 10_000 // of all lists
	maxDepth    = 16     // of brackets, and of dots in a key
)

// A document is a valid TOML text with the places of its statements.
type document struct {
	text       string
	values     map[string]any
	statements []statement
}

// A statement is a table's header or a setting. It is text[from:to], without a comment behind it.
type statement struct {
	from, to int
	value    int // value is where a setting's value begins, and 0 if there is no equals sign.
	header   bool
	key      string   // key is the whole key, with that of its table.
	table    string   // table is empty, or ends in a dot. A header has its own.
	comments []string // comments are those inside the value.
}

// parseDocument parses a text within the bounds. The error is a *userfile.Error.
func parseDocument(text string) (*document, error) {
	d, err := split(text)
	if err != nil {
		return nil, err
	}
	if err := toml.Unmarshal([]byte(d.text), &d.values); err != nil {
		return nil, d.syntaxError(err)
	}

	table := ""
	for i := range d.statements {
		s := &d.statements[i]
		var alone map[string]any
		_ = toml.Unmarshal([]byte(d.text[s.from:s.to]), &alone) // It is a part of a valid text.
		if s.key, s.header = table+keyOf(alone), d.text[s.from] == '['; s.header {
			if s.key = keyOf(alone); strings.HasPrefix(d.text[s.from:], "[[") {
				s.key += "[]" // a list of tables, which no setting is in
			}
			table = s.key + "."
		}
		s.table = table
	}
	return d, nil
}

// keyOf returns the dotted key of a table that has one setting.
func keyOf(m map[string]any) string {
	var parts []string
	for len(m) == 1 {
		for k, v := range m {
			parts = append(parts, k)
			m, _ = v.(map[string]any)
		}
	}
	return strings.Join(parts, ".")
}

// A splitter finds the statements of a text that may not be valid.
type splitter struct {
	out        []byte
	statements []statement
	open       bool // open reports whether the last statement goes on.
	equals     bool // equals reports whether its value comes next.

	depth, dots, keys, elements int
}

// split finds the statements of a text and enforces the bounds. Blanks outside strings and
// comments become plain spaces, because copied text has others.
func split(text string) (*document, error) {
	var p splitter
	for text != "" {
		r, _ := utf8.DecodeRuneInString(text)
		token := text[:tokenLength(text)]
		text = text[len(token):]

		switch {
		case r == '\n':
			p.open, p.dots = p.open && p.depth > 0, 0
		case r == '#' && p.open && p.depth > 0:
			s := &p.statements[len(p.statements)-1]
			s.comments = append(s.comments, token)

		case r >= utf8.RuneSelf && userfile.IsBlank(r):
			token = " "
		case r != '#' && !userfile.IsBlank(r):
			if problem := p.take(r, len(token)); problem != "" {
				return nil, userfile.ErrorAt(p.out, len(p.out), "%s", problem)
			}
		}
		p.out = append(p.out, token...)
	}
	return &document{text: string(p.out), statements: p.statements}, nil
}

// take adds a token that begins with r to a statement. It returns which bound is exceeded, if any.
func (p *splitter) take(r rune, length int) (problem string) {
	if !p.open {
		p.statements = append(p.statements, statement{from: len(p.out)})
		p.open, p.equals, p.depth = true, false, 0
	}
	s := &p.statements[len(p.statements)-1]
	if s.to = len(p.out) + length; p.equals {
		s.value, p.equals = len(p.out), false
	}

	switch r {
	case '[', '{':
		p.depth++
	case ']', '}':
		p.depth--
	case '.':
		p.dots++
	case ',':
		p.elements, p.dots = p.elements+1, 0
	case '=':
		p.keys, p.dots, p.equals = p.keys+1, 0, s.value == 0
	}

	switch {
	case p.depth > maxDepth || p.dots > maxDepth:
		return fmt.Sprintf("it is nested too deep: the limit is %d brackets, or dots in a key", maxDepth)
	case p.keys > maxKeys || len(p.statements) > maxKeys:
		return fmt.Sprintf("there are too many keys: the limit is %d", maxKeys)
	case p.elements > maxElements:
		return fmt.Sprintf("the lists are too long: the limit is %d elements", maxElements)
	}
	return ""
}

// tokenLength returns the length of the comment, the string or the character that begins a text.
func tokenLength(text string) int {
	r, size := utf8.DecodeRuneInString(text)
	quote := text[:size]
	switch {
	case r == '#':
		comment, _, _ := strings.Cut(text, "\n")
		return len(comment)
	case r != '"' && r != '\'':
		return size
	case strings.HasPrefix(text, strings.Repeat(quote, 3)):
		quote = text[:3]
	}

	for i := len(quote); i < len(text); i++ {
		switch {
		case text[i] == '\\' && r == '"':
			i++
		case text[i] == '\n' && len(quote) == 1:
			return i
		case strings.HasPrefix(text[i:], quote) && len(quote) == 1:
			return i + 1
		case strings.HasPrefix(text[i:], quote): // Up to two more quotes belong to the string.
			end := text[i:min(i+5, len(text))]
			return i + len(end) - len(strings.TrimLeft(end, quote[:1]))
		}
	}
	return len(text)
}

// errorAt returns an error at the statement that has a key.
func (d *document) errorAt(key, problem string) *userfile.Error {
	at := slices.IndexFunc(d.statements, func(s statement) bool { return s.key == key || s.key == key+"[]" })
	if at < 0 { // It is a table, or inside an inline one.
		at = slices.IndexFunc(d.statements, func(s statement) bool {
			return strings.HasPrefix(s.key, key+".") || !s.header && strings.HasPrefix(key, s.key+".")
		})
	}
	if at < 0 {
		return &userfile.Error{Problem: problem}
	}
	return userfile.ErrorAt([]byte(d.text), d.statements[at].from, "%s", problem)
}

// syntaxError returns the place and the cause of an error of the TOML library. It quotes nothing
// of a value, which may be a secret.
func (d *document) syntaxError(err error) *userfile.Error {
	text, problem := []byte(d.text), strings.TrimPrefix(err.Error(), "toml: ")
	problem, _, _ = strings.Cut(problem, ": strconv.")
	first := sort.Search(len(d.statements), func(i int) bool {
		return toml.Unmarshal(text[:d.statements[i].to], new(map[string]any)) != nil
	})

	e, placed := errors.AsType[*toml.DecodeError](err)
	if first < len(d.statements) {
		s := d.statements[first]
		if cause := valueFault(d.text[s.from:s.to], s.value-s.from); cause != "" {
			return userfile.ErrorAt(text, max(s.value, s.from), "%s", cause)
		}
		if strings.HasPrefix(problem, "key ") || strings.HasPrefix(problem, "table ") { // The library quotes the name.
			return userfile.ErrorAt(text, s.from, "this key or table is there twice")
		}
	}
	if !placed {
		return &userfile.Error{Problem: problem}
	}

	line, column := e.Position() // The column counts bytes.
	offset := len(strings.Join(strings.SplitAfterN(d.text, "\n", line)[:line-1], "")) + column - 1
	if strings.Contains(problem, "escape") || strings.Contains(problem, "non-hex") {
		problem += "; put a text with backslashes into single quotes"
	}
	return userfile.ErrorAt(text, offset, "%s", problem)
}

// valueFault returns what is wrong with a statement whose value begins at the given index, if it
// is one of the usual mistakes.
func valueFault(statement string, at int) string {
	switch {
	case at <= 0 && strings.HasSuffix(statement, "="):
		return `the value is missing; write "" for an empty one, or remove the line`
	case at <= 0 && statement[0] != '[':
		return "this is not a setting of the form key = value; a comment begins with #"
	case at <= 0, toml.Unmarshal([]byte(statement), new(map[string]any)) == nil:
		return ""
	}

	value := statement[at:]
	if toml.Unmarshal([]byte(statement[:at]+"0"), new(map[string]any)) != nil { // The key is at fault.
		return ""
	}

	switch lower := strings.ToLower(value); {
	case oneOf(lower, "true", "yes", "on"):
		return "write `true`, in lower case"
	case oneOf(lower, "false", "no", "off"):
		return "write `false`, in lower case"
	case strings.ContainsAny(value, "“”„‘’") && !strings.ContainsAny(value[:1], `"'`):
		return `the quotes are typographic ones; write " instead`
	case strings.Trim(value, "0123456789,._+- ") == "" && strings.Count(value, ".") < 2:
		return "this is not a valid number; write digits alone, without leading zeros, commas or spaces"
	case !strings.ContainsAny(value[:1], `"'[{`):
		return `a text needs quotes around it, as in size = "6GiB"`
	}
	return ""
}
