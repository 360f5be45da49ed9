// Package reference turns the OpenAPI document into the reference for people: the page at /api,
// and the Markdown of /api.md and docs/api.md.
package reference

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// A Reference holds the content of the OpenAPI document in reading order.
type Reference struct {
	Description string
	Topics      []topic
	Codes       []CodeList
	Shapes      []shape
}

// A topic is a group of operations; the tags of the document are the topics.
type topic struct {
	Name, Description string
	Operations        []operation
}

type operation struct {
	Method, Path, ID     string
	Summary, Description string
	Parameters           []parameter
	Operator             bool // needs the token of a sign-in
	Body                 string
	Answers              []responseText
	Example              Example
}

// An Example is a request and its answer as HTTP writes them. Each ends in a line feed.
type Example struct{ Request, Answer string }

type parameter struct {
	Name, In, Description string
	Required              bool
}

// A responseText describes the response bodies of a status code, by media type.
type responseText struct {
	Status  string
	Content []content
}

type content struct{ Media, Kind string }

// A shape is a JSON type.
type shape struct {
	Name   string
	Fields []shapeField
}

type shapeField struct{ Name, Kind, Description string }

// New returns the reference of an OpenAPI document and the lists of codes.
func New(doc *huma.OpenAPI, codes ...CodeList) *Reference {
	out := &Reference{Description: doc.Info.Description, Codes: codes}
	for _, tag := range doc.Tags {
		out.Topics = append(out.Topics,
			topic{Name: tag.Name, Description: tag.Description, Operations: operationsOf(doc, tag.Name)})
	}

	schemas := doc.Components.Schemas.Map()
	for _, name := range slices.Sorted(maps.Keys(schemas)) {
		out.Shapes = append(out.Shapes, shapeOf(name, schemas[name]))
	}

	return out
}

// WithExamples returns the reference with an example for each operation that has one, by its id.
func (r *Reference) WithExamples(byID map[string]Example) *Reference {
	for _, t := range r.Topics {
		for i := range t.Operations {
			t.Operations[i].Example = byID[t.Operations[i].ID]
		}
	}
	return r
}

// operationsOf returns the operations of a tag, sorted by path.
func operationsOf(doc *huma.OpenAPI, tag string) []operation {
	var out []operation
	items := PathItems(doc)
	for _, path := range slices.Sorted(maps.Keys(items)) {
		for _, op := range []*huma.Operation{items[path].Get, items[path].Post} {
			if op != nil && slices.Contains(op.Tags, tag) {
				out = append(out, describe(path, op))
			}
		}
	}
	return out
}

func describe(path string, op *huma.Operation) operation {
	out := operation{Method: op.Method, Path: path, ID: op.OperationID, Summary: op.Summary, Description: op.Description,
		Operator: len(op.Security) > 0}
	for _, p := range op.Parameters {
		out.Parameters = append(out.Parameters,
			parameter{Name: p.Name, In: p.In, Description: p.Description, Required: p.Required})
	}
	if op.RequestBody != nil {
		out.Body = bodyOf(op.RequestBody.Content)
	}

	for _, status := range slices.Sorted(maps.Keys(op.Responses)) {
		if status == "default" {
			continue // a Problem, as the introduction says
		}
		a := responseText{Status: status}

		for _, media := range slices.Sorted(maps.Keys(op.Responses[status].Content)) {
			kind := "events" // a stream has no schema: OpenAPI 3.1 cannot describe its parts
			if s := op.Responses[status].Content[media].Schema; s != nil {
				kind = kindOf(s)
			}
			a.Content = append(a.Content, content{media, kind})
		}
		if last := len(out.Answers) - 1; last >= 0 && slices.Equal(out.Answers[last].Content, a.Content) {
			out.Answers[last].Status += ", " + status
		} else {
			out.Answers = append(out.Answers, a)
		}
	}

	return out
}

// bodyOf describes what a request carries, by media type.
func bodyOf(all map[string]*huma.MediaType) string {
	var out []string
	for _, media := range slices.Backward(slices.Sorted(maps.Keys(all))) { // JSON before CBOR
		s := all[media].Schema
		switch {
		case len(s.OneOf) > 0:
			out = append(out, media+", an Intent or `{\"intents\":[…]}` of 1 to 256")
		case s.Description != "":
			out = append(out, media+", "+s.Description)
		default:
			out = append(out, media+", "+kindOf(s))
		}
	}
	return strings.Join(out, "; or ")
}

// kindOf names a schema in a word or two.
func kindOf(s *huma.Schema) string {
	switch {
	case s == nil:
		return "anything"
	case s.Ref != "":
		return s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]
	case s.Type == huma.TypeArray:
		return "list of " + kindOf(s.Items)
	case s.Type == huma.TypeObject:
		if v, ok := s.AdditionalProperties.(*huma.Schema); ok {
			return "map of " + kindOf(v)
		}
	}
	return s.Type
}

func shapeOf(name string, s *huma.Schema) shape {
	out := shape{Name: name}
	for _, field := range slices.Sorted(maps.Keys(s.Properties)) {
		p := s.Properties[field]
		kind := kindOf(p)
		if !slices.Contains(s.Required, field) {
			kind += ", optional"
		}

		words := p.Description
		if len(p.Enum) > 0 {
			var values []string
			for _, v := range p.Enum {
				values = append(values, fmt.Sprint(v))
			}
			words = strings.TrimSpace(words + " One of: " + strings.Join(values, ", ") + ".")
		}
		out.Fields = append(out.Fields, shapeField{field, kind, words})
	}
	return out
}

// A linkedKind is the kind of a value, with the name of the shape in it if it has one.
type linkedKind struct{ Before, Shape, After string }

// Link finds the shape that a kind names, so that the page can link to it.
func (r *Reference) Link(kind string) linkedKind {
	words, _, _ := strings.Cut(kind, ",")
	at := strings.LastIndexByte(words, ' ') + 1
	if !slices.ContainsFunc(r.Shapes, func(s shape) bool { return s.Name == words[at:] }) {
		return linkedKind{Before: kind}
	}
	return linkedKind{words[:at], words[at:], kind[len(words):]}
}
