package api

import (
	"bytes"
	"fmt"
	"go/format"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/node/api/reference"
)

// TestCodesAreGenerated keeps the lists of codes in each language equal to codes.yaml.
func TestCodesAreGenerated(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	var goList, tsList, pyList string
	for _, c := range s.codes.Intents.Codes {
		name := ""
		for word := range strings.SplitSeq(c.Code, "_") {
			name += strings.ToUpper(word[:1]) + word[1:]
		}
		goList += fmt.Sprintf("\n\t%s Code = %q", name, c.Code)
		tsList += fmt.Sprintf("\n  | '%s'", c.Code)
		pyList += fmt.Sprintf("\n    %q,", c.Code)
	}

	generate(t, "intent/types.go", `(\n\t\w+ +Code = "\w+")+`, goList)
	generate(t, "clients/js/packages/core/src/types.ts", `RefusalCode =(\n  \| '\w+')+`, "RefusalCode ="+tsList)
	generate(t, "clients/python/paradox/codes.py", `(\n    "\w+",)+`, pyList)
}

// generate checks that the part of a file which matches a pattern is text. With -update it writes it.
func generate(t *testing.T, name, pattern, text string) {
	t.Helper()
	got, err := os.ReadFile("../../" + name)
	part := regexp.MustCompile(pattern)
	if err != nil || !part.Match(got) {
		t.Fatalf("%s: got no list of codes (%v), want one that matches %s", name, err, pattern)
	}
	want := part.ReplaceAllLiteral(got, []byte(text))
	if strings.HasSuffix(name, ".go") {
		want, err = format.Source(want)
	}

	switch {
	case err != nil:
		t.Fatal(err)
	case bytes.Equal(got, want):
	case !*update:
		t.Errorf("%s: got other codes than those of codes.yaml; run go test ./node/api -update", name)
	default:
		if err := os.WriteFile("../../"+name, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func TestTheReferenceExplainsEveryCode(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, markdown := fetch(t, h.URL+"/api.md")
	_, page := fetch(t, h.URL+"/api")

	for _, file := range []string{"../../intent/types.go", "problem/problem.go"} {
		source, err := os.ReadFile(file)
		found := regexp.MustCompile(`\bCode\w* += "(\w+)"`).FindAllSubmatch(source, -1)
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: got no codes (%v), want some", file, err)
		}
		for _, m := range found {
			row, term := fmt.Appendf(nil, "| `%s` |", m[1]), fmt.Appendf(nil, ">%s</dt>", m[1])
			if !bytes.Contains(markdown, row) || !bytes.Contains(page, term) {
				t.Errorf("got a reference without the code %s, want it explained in codes.yaml", m[1])
			}
		}
	}
}

// TestDescriptionsMatchTheDocument finds the entries of descriptions.yaml that describe nothing.
func TestDescriptionsMatchTheDocument(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	var words reference.Descriptions
	in := yaml.NewDecoder(bytes.NewReader(descriptions))
	in.KnownFields(true)
	if err := in.Decode(&words); err != nil {
		t.Fatal(err)
	}

	for _, item := range reference.PathItems(s.OpenAPI()) {
		for _, op := range []*huma.Operation{item.Get, item.Post} {
			if op != nil {
				checkWords(t, op, words.Operations[op.OperationID].Parameters)
				delete(words.Operations, op.OperationID)
			}
		}
	}
	for id := range words.Operations {
		t.Errorf("got words for %s, want only those of operations that exist", id)
	}

	for name, fields := range words.Schemas {
		for field, text := range fields {
			if schema := s.OpenAPI().Components.Schemas.Map()[name]; schema == nil || schema.Properties[field] == nil {
				t.Errorf("got words for %s.%s, want only those of fields that exist", name, field)
			}
			if !strings.HasSuffix(text, ".") {
				t.Errorf("%s.%s: got %q, want a text that ends with a full stop", name, field, text)
			}
		}
	}
}

// checkWords checks that an operation and its parameters are described, and no others.
func checkWords(t *testing.T, op *huma.Operation, own map[string]string) {
	t.Helper()
	if op.Summary == "" {
		t.Errorf("%s: got no summary, want one in descriptions.yaml", op.OperationID)
	}
	for _, p := range op.Parameters {
		if p.Description == "" {
			t.Errorf("%s: got no words for %s, want some in descriptions.yaml", op.OperationID, p.Name)
		}
	}
	for name := range own {
		if !slices.ContainsFunc(op.Parameters, func(p *huma.Param) bool { return p.Name == name }) {
			t.Errorf("%s: got words for %s, want only those of parameters that exist", op.OperationID, name)
		}
	}
}
