//go:build compat

package compat

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// An openAPI is the part of an OpenAPI document on which programs depend.
type openAPI struct {
	Paths map[string]map[string]struct {
		Parameters []struct {
			Name, In string
			Required bool
		}
		RequestBody body
		Responses   map[string]body
	}
	Components struct{ Schemas map[string]*schema }
}

type body struct {
	Content map[string]struct{ Schema *schema }
}

type schema struct {
	Ref                 string `json:"$ref"`
	Type                any
	Enum                []any
	Required            []string
	Properties          map[string]*schema
	Items               *schema
	OneOf, AnyOf, AllOf []*schema
}

// routes reads docs/openapi.json, which `make compat` first compares with the code.
func routes(t *testing.T, tr tree) []string {
	b, err := os.ReadFile(tr.path("docs", "openapi.json"))
	must(t, err)
	var doc openAPI
	must(t, json.Unmarshal(b, &doc))

	w := schemaWalk{schemas: doc.Components.Schemas}
	for route, methods := range doc.Paths {
		for method, op := range methods {
			name := strings.ToUpper(method) + " " + route
			w.facts = append(w.facts, name)
			for _, p := range op.Parameters {
				w.facts = append(w.facts, name+" takes "+p.Name+" in the "+p.In)
				if !p.Required {
					w.facts = append(w.facts, name+" does without "+p.Name)
				}
			}

			for kind, c := range op.RequestBody.Content {
				w.walk(name+" takes "+kind+" ", c.Schema, true, nil)
			}
			for status, r := range op.Responses {
				for kind, c := range r.Content {
					w.walk(name+" answers "+status+" "+kind+" ", c.Schema, false, nil)
				}
			}
		}
	}
	return w.facts
}

// A schemaWalk collects facts by the path of each field, so that a schema may be renamed.
type schemaWalk struct {
	schemas map[string]*schema
	facts   []string
}

// walk visits a schema and all below it. Within has the references that lead to it, which ends cycles.
func (w *schemaWalk) walk(at string, s *schema, request bool, within []string) {
	if s == nil || slices.Contains(within, s.Ref) {
		return
	}
	if s.Ref != "" {
		w.walk(at, w.schemas[path.Base(s.Ref)], request, append(slices.Clip(within), s.Ref))
		return
	}

	w.facts = append(w.facts, fmt.Sprintf("%s: %v", at, s.Type))
	for _, value := range s.Enum {
		w.facts = append(w.facts, fmt.Sprintf("%s can be %v", at, value))
	}
	for name, field := range s.Properties {
		switch required := slices.Contains(s.Required, name); {
		case request && !required:
			w.facts = append(w.facts, at+"."+name+" is optional")
		case !request && required:
			w.facts = append(w.facts, at+"."+name+" is always there")
		}
		w.walk(at+"."+name, field, request, within)
	}

	w.walk(at+"[]", s.Items, request, within)
	for _, variant := range slices.Concat(s.OneOf, s.AnyOf, s.AllOf) {
		w.walk(at, variant, request, within)
	}
}
