package client_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api"
)

// A schema is the part of a JSON schema that the comparison reads.
type schema struct {
	Ref        string             `json:"$ref"`
	Type       any                `json:"type"` // a string, or a list with "null"
	Properties map[string]*schema `json:"properties"`
	Items      *schema            `json:"items"`
	Required   []string           `json:"required"`
}

// noBackend lets the server be built. The document does not depend on the backend.
type noBackend struct {
	api.Backend
	api.VaultBackend
}

// document returns the schemas of the OpenAPI document that nodes serve.
func document(t *testing.T) map[string]*schema {
	t.Helper()
	s, err := api.New(api.Config{Backend: noBackend{}, Network: &intent.Network{Name: "test"}, Version: "test"})
	if err != nil {
		t.Fatalf("building the API server: %v", err)
	}
	b, err := json.Marshal(s.OpenAPI())
	if err != nil {
		t.Fatalf("encoding the OpenAPI document: %v", err)
	}

	var doc struct {
		Components struct {
			Schemas map[string]*schema `json:"schemas"`
		} `json:"components"`
	}
	if err := json.Unmarshal(b, &doc); err != nil {
		t.Fatalf("reading the OpenAPI document: %v", err)
	}
	return doc.Components.Schemas
}

// pairs maps each schema whose type the client declares itself to that type, and to the properties that it leaves out.
func pairs() map[string]struct {
	value   any
	omitted []string
} {
	type pair = struct {
		value   any
		omitted []string
	}

	return map[string]pair{
		"IntentStatus": {client.IntentStatus{}, []string{"received"}},
		"Acceptance":   {client.Acceptance{}, nil},
		"Round":        {client.Round{}, []string{"decided"}},
		"Problem":      {client.Problem{}, nil},
		"History":      {client.History{}, nil},
		"Asks":         {client.Asks{}, nil},
		"OpenAsk":      {client.OpenAsk{}, nil},
		"VaultMove":    {client.VaultMove{}, nil},
		"VaultDraft":   {client.VaultDraft{}, nil},
	}
}

// TestTypesAreThoseOfTheOpenAPIDocument compares the types that the client does not share with the server with
// their schemas, field by field in both directions: names, JSON types, and which fields may be absent.
func TestTypesAreThoseOfTheOpenAPIDocument(t *testing.T) {
	schemas := document(t)
	for name, p := range pairs() {
		s := schemas[name]
		if s == nil {
			t.Errorf("the document has no schema %s, want one for %T", name, p.value)
			continue
		}
		c := comparison{t: t, schemas: schemas}
		c.object(name, reflect.TypeOf(p.value), s, p.omitted)
	}
}

// A comparison compares Go types with schemas.
type comparison struct {
	t       *testing.T
	schemas map[string]*schema
}

func (c comparison) object(at string, typ reflect.Type, s *schema, omitted []string) {
	seen := map[string]bool{"$schema": true}
	for i := range typ.NumField() {
		tag := typ.Field(i).Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		if name == "-" {
			continue
		}
		seen[name] = true
		p := s.Properties[name]
		if p == nil {
			c.t.Errorf("%s.%s: the client has field %s, want a property of that name in the document", at, name, typ.Field(i).Name)
			continue
		}
		c.value(at+"."+name, typ.Field(i).Type, strings.Contains(options, "string"), p)
	}

	for name := range s.Properties {
		if !seen[name] && !slices.Contains(omitted, name) {
			c.t.Errorf("%s.%s: the document has the property, want a field of the client or an entry in pairs", at, name)
		}
	}
	for _, name := range omitted {
		if seen[name] {
			c.t.Errorf("%s.%s: is listed as left out, want a property that the client does not have", at, name)
		}
	}
}

func (c comparison) value(at string, typ reflect.Type, quoted bool, s *schema) {
	if s.Ref != "" {
		s = c.schemas[s.Ref[strings.LastIndexByte(s.Ref, '/')+1:]]
	}
	if want, got := jsonType(typ, quoted), s.jsonType(); want != "any" && want != got {
		c.t.Errorf("%s: the document has type %s, want %s for %s", at, got, want, typ)
		return
	}
	for typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}

	switch {
	case typ == reflect.TypeFor[json.RawMessage]():
	case typ.Kind() == reflect.Slice && s.Items != nil:
		c.value(at+"[]", typ.Elem(), false, s.Items)
	case typ.Kind() == reflect.Struct && typ.Name() == "" && s.Properties != nil:
		for _, field := range reflect.VisibleFields(typ) { // an anonymous struct holds the part that the client reads
			if field.Anonymous {
				continue
			}
			name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			if p := s.Properties[name]; p == nil {
				c.t.Errorf("%s.%s: the client has the field, want a property of that name in the document", at, name)
			} else {
				c.value(at+"."+name, field.Type, strings.Contains(options, "string"), p)
			}
		}
	}
}

// jsonType returns the JSON type as which encoding/json writes a Go type.
func jsonType(typ reflect.Type, quoted bool) string {
	for typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	switch {
	case typ == reflect.TypeFor[json.RawMessage]():
		return "any"
	case typ == reflect.TypeFor[[]byte](): // base64
		return "string"
	case quoted, reflect.PointerTo(typ).Implements(reflect.TypeFor[interface{ UnmarshalText([]byte) error }]()):
		return "string"
	}

	switch typ.Kind() {
	case reflect.String:
		return "string"
	case reflect.Bool:
		return "boolean"
	case reflect.Float32, reflect.Float64:
		return "number"
	case reflect.Slice:
		return "array"
	case reflect.Struct, reflect.Map:
		return "object"
	default:
		return "integer"
	}
}

// jsonType returns the schema's type without "null".
func (s *schema) jsonType() string {
	switch v := s.Type.(type) {
	case string:
		return v
	case []any:
		for _, x := range v {
			if x != "null" {
				return x.(string)
			}
		}
	}
	return "any"
}
