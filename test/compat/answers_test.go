//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// worded lists the fields that are sentences for people, and passing those that change with time or place.
// Both must still be there, with a value of the same type.
var (
	worded  = []string{"detail", "remedy"}
	passing = []string{"wallet balance .slot", "wallet balance .time", "keys show .home"}
)

// field returns one field of a command's answer.
func (f *fixture) field(t *testing.T, tr tree, line, name string) string {
	t.Helper()
	answer, _ := decode(t, f.paradox(t, tr, line+" --json")).(map[string]any)
	value, ok := answer[name].(string)
	if !ok {
		t.Fatalf("paradox %s: got %v, want a string in the field %q", line, answer, name)
	}
	return value
}

// An exchange is a command line, and what a release has answered to it with --json.
type exchange struct {
	Line   string          `json:"line"`
	Answer json.RawMessage `json:"answer"`
}

// ask returns the answers to command lines.
func (f *fixture) ask(t *testing.T, tr tree, lines ...string) (list []exchange) {
	t.Helper()

	for _, line := range lines {
		list = append(list, exchange{Line: line, Answer: json.RawMessage(f.paradox(t, tr, line+" --json"))})
	}

	return list
}

// compare asks a tree what a release has answered. Its answers may have more fields, and must have all others.
func (f *fixture) compare(t *testing.T, tr tree, list []exchange) {
	t.Helper()

	for _, want := range list {
		name := strings.Join(strings.Fields(want.Line)[:2], " ")

		got, err := output(command(t.Context(), f.dir, tr.binary(), strings.Fields(want.Line+" --json")...))
		if err != nil {
			t.Errorf("got %v, want the answer of %s", err, f.Version)
			continue
		}

		for _, d := range differences(name+" ", decode(t, got), decode(t, string(want.Answer))) {
			t.Errorf("paradox %s: %s", want.Line, d)
		}
	}
}

func differences(at string, got, want any) (list []string) {
	wrong := []string{fmt.Sprintf("%s: got %v, want %v", at, got, want)}
	if fmt.Sprintf("%T", got) != fmt.Sprintf("%T", want) {
		return wrong
	}

	switch want := want.(type) {
	case map[string]any:
		for name := range want {
			list = append(list, differences(at+"."+name, got.(map[string]any)[name], want[name])...)
		}
	case []any:
		if len(got.([]any)) != len(want) {
			return wrong
		}

		for i := range want {
			list = append(list, differences(fmt.Sprintf("%s[%d]", at, i), got.([]any)[i], want[i])...)
		}
	default:
		name := at[strings.LastIndex(at, ".")+1:]
		if got != want && !slices.Contains(worded, name) && !slices.Contains(passing, at) {
			return wrong
		}
	}
	return list
}

func decode(t *testing.T, text string) (v any) {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber() // amounts have 64 bits
	if err := d.Decode(&v); err != nil {
		t.Fatalf("got %q, want JSON: %v", text, err)
	}
	return v
}
