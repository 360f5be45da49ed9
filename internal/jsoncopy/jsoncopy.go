// Package jsoncopy compares the readable fields of a proof's JSON with those that its signed bytes give.
//
// A field that is absent or null claims nothing, so it is not compared. docs/spec/receipt.md has the rules.
package jsoncopy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A stranger writes the names of extra fields, so a sentence quotes only so many, of so many plain characters.
const (
	maxNames      = 8
	maxNameLength = 40
)

var oddCharacter = regexp.MustCompile(`[^\w-]`)

// A Result has the sorted paths of fields, such as epochs[0].members[1].name.
type Result struct {
	// Differing has the fields whose values are not the signed ones.
	Differing []string
	// Extra has the fields that the signed form lacks. An empty list is not among them.
	Extra []string
}

// Compare compares a JSON text with the JSON of what was signed. A null in signed accepts any value.
func Compare(given, signed []byte) (Result, error) {
	var r Result
	if bytes.Equal(given, signed) {
		return r, nil
	}

	var values [2]any

	for i, text := range [][]byte{given, signed} {
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()

		if err := d.Decode(&values[i]); err != nil {
			return r, fmt.Errorf("comparing the readable fields: %w", err)
		}
	}

	r.compare("", values[0], values[1])
	slices.Sort(r.Differing)
	slices.Sort(r.Extra)

	return r, nil
}

func (r *Result) compare(path string, given, signed any) {
	if given == nil || signed == nil {
		return
	}

	var isEqual bool

	switch signed := signed.(type) {
	case map[string]any:
		var fields map[string]any
		if fields, isEqual = given.(map[string]any); isEqual {
			r.compareFields(path, fields, signed)
		}
	case []any:
		items, isList := given.([]any)
		if isEqual = isList && len(items) == len(signed); isEqual {
			for i := range items {
				r.compare(fmt.Sprintf("%s[%d]", path, i), items[i], signed[i])
			}
		}
	default:
		isEqual = given == signed
	}

	if !isEqual {
		r.Differing = append(r.Differing, path)
	}
}

func (r *Result) compareFields(path string, given, signed map[string]any) {
	if path != "" {
		path += "."
	}

	for name, value := range given {
		if want, isKnown := signed[name]; isKnown {
			r.compare(path+name, value, want)
		} else if items, isList := value.([]any); value != nil && (!isList || len(items) > 0) {
			shown := oddCharacter.ReplaceAllString(name, "?")
			r.Extra = append(r.Extra, path+shown[:min(len(shown), maxNameLength)])
		}
	}
}

// Err returns an error that names the differing fields, or nil if there are none.
func (r *Result) Err() error {
	if len(r.Differing) == 0 {
		return nil
	}

	return fmt.Errorf("what was signed differs from %s", Phrase(r.Differing))
}

// Phrase returns "the field a" or "the fields a, b" for some paths.
func Phrase(paths []string) string {
	switch {
	case len(paths) == 1:
		return "the field " + paths[0]
	case len(paths) > maxNames:
		return fmt.Sprintf("the fields %s and %d more", strings.Join(paths[:maxNames], ", "), len(paths)-maxNames)
	}

	return "the fields " + strings.Join(paths, ", ")
}
