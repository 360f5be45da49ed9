package akash

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// The bounds of a deployment file. That of a node has about 3 KiB, 100 values and 8 levels.
const (
	maxSDL    = 64 << 10
	maxValues = 5_000 // with aliases expanded
	maxDepth  = 16
)

// ReadFile returns the text of a deployment file in UTF-8, as Parse reads it and the Console takes it.
func ReadFile(path string) ([]byte, error) {
	b, err := bounded.ReadFile(path, maxSDL)
	if err != nil {
		return nil, err
	}
	if b, err = plainText(b); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return b, nil
}

// plainText returns a file in UTF-8, with plain spaces for the no-break spaces of copied text.
func plainText(b []byte) ([]byte, error) {
	if len(b) > maxSDL {
		return nil, userfile.TooLarge(maxSDL)
	}
	b, err := userfile.Text(b)
	return bytes.ReplaceAll(b, []byte("\u00a0"), []byte(" ")), err
}

// Parse parses one SDL and rejects unknown fields.
func Parse(b []byte) (*SDL, error) {
	b, err := plainText(b)
	if err == nil {
		err = checkYAML(b)
	}
	if err != nil {
		return nil, fmt.Errorf("SDL: %w", err)
	}

	dec := yaml.NewDecoder(bytes.NewReader(b))
	dec.KnownFields(true)
	s := new(SDL)
	if err := dec.Decode(s); err != nil {
		return nil, usererr.Remedy(fmt.Errorf("this is not a deployment file: %s", explainYAML(err)),
			"`paradox akash sdl` prints one")
	}
	if err := dec.Decode(new(yaml.Node)); !errors.Is(err, io.EOF) {
		return nil, errors.New("SDL: holds more than one document; write one file for each")
	}
	return s, nil
}

// checkYAML returns a *userfile.Error for a syntax error, an exceeded bound, a key that is there
// twice, or a number that the library would round or read as octal.
func checkYAML(b []byte) error {
	var root yaml.Node
	err := yaml.Unmarshal(b, &root)
	if err == nil {
		left := maxValues
		return checkNode(&root, maxDepth, &left)
	}

	fault, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return &userfile.Error{Problem: notYAML}
	}

	problem := fault.Message
	text := bytes.Runes(b)

	switch at := fault.Mark.Index; {
	case at < len(text) && text[at] == '\t':
		problem = "YAML is indented with spaces, not tabs"
	case userfile.MayBeSecret(problem), strings.Contains(problem, "anchor"): // A password may begin with *.
		problem = notYAML
	}

	return &userfile.Error{Line: fault.Mark.Line, Column: fault.Mark.Column, Problem: problem}
}

// notYAML stands for a syntax error whose own words cannot be shown.
const notYAML = "this is not valid YAML"

var (
	// wholeNumber matches a number that all readers of YAML understand alike.
	wholeNumber = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.0*)?$`)
	// unclearNumber matches an octal number, infinity and NaN.
	unclearNumber = regexp.MustCompile(`(?i)^[-+]?(0\d+|\.inf|\.nan)$`)
)

// checkNode checks a node that may have depth levels below it, and counts it off from left.
func checkNode(n *yaml.Node, depth int, left *int) error {
	if *left--; *left < 0 || depth < 0 {
		return errorIn(n, "it has more than %d values, or is nested deeper than %d levels", maxValues, maxDepth)
	}
	if n.Alias != nil {
		return checkNode(n.Alias, depth-1, left)
	}

	seen := map[string]bool{}
	for i, child := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if err := checkEntry(child, n.Content[i+1], seen); err != nil {
				return err
			}
		}
		if err := checkNode(child, depth-1, left); err != nil {
			return err
		}
	}
	return nil
}

// checkEntry checks an entry of a mapping whose earlier keys are in seen.
func checkEntry(key, value *yaml.Node, seen map[string]bool) error {
	if seen[key.Value] {
		return errorIn(key, "the key %s is there twice", userfile.Quote(key.Value))
	}
	seen[key.Value] = true
	if value.Alias != nil {
		value = value.Alias
	}

	if key.Value == "credentials" {
		return checkCredentials(value)
	}

	whole := key.Value == "port" || key.Value == "as" || key.Value == "count"
	if tag := value.ShortTag(); tag != "!!int" && tag != "!!float" {
		return nil
	}
	if whole && !wholeNumber.MatchString(value.Value) {
		return errorIn(value, "%s is not a whole number without leading zeros", key.Value)
	}
	if unclearNumber.MatchString(value.Value) {
		return errorIn(value, "%s is not a decimal number without leading zeros", userfile.Quote(key.Value))
	}
	return nil
}

// errorIn returns an error at a node.
func errorIn(n *yaml.Node, format string, args ...any) error {
	return &userfile.Error{Line: n.Line, Column: n.Column, Problem: fmt.Sprintf(format, args...)}
}

// maxFaults is how many faults of a file are named at once: a file of another kind has one in each line.
const maxFaults = 3

// What the YAML library tells about Go types that the reader does not know.
var (
	unknownField = regexp.MustCompile(`field (\S+) not found in type \S+`)
	wrongKind    = regexp.MustCompile(`cannot construct !!\S+( ` + "`" + `[^` + "`" + `]*` + "`" + `)? into \S+`)
)

// explainYAML returns the faults that a decoder found, without the names of types.
func explainYAML(err error) string {
	if errors.Is(err, io.EOF) {
		return "it is empty"
	}
	typed, ok := errors.AsType[*yaml.LoadErrors](err)
	if !ok {
		return strings.TrimPrefix(err.Error(), "yaml: ")
	}

	var faults []string
	for i, fault := range typed.Errors {
		if i == maxFaults {
			faults = append(faults, "…")
			break
		}
		problem := unknownField.ReplaceAllString(fault.Message, "$1 does not belong there")
		problem = wrongKind.ReplaceAllStringFunc(problem, wantedKind)
		faults = append(faults, fmt.Sprintf("line %d: %s", fault.Mark.Line, problem))
	}
	return strings.Join(faults, ", ")
}

// wantedKind returns what belongs in the place of a value, given a match of wrongKind.
func wantedKind(fault string) string {
	switch goType := fault[strings.LastIndexByte(fault, ' ')+1:]; {
	case goType == "int" || goType == "float64":
		return "a number without quotes or commas belongs there"
	case goType == "bool":
		return "true or false belongs there"
	case goType == "string":
		return "a text belongs there"
	case strings.HasPrefix(goType, "[]"):
		return "a list belongs there"
	}
	return "keys with values belong there"
}
