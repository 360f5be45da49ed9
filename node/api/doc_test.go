package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/wire"
)

// TestDocs holds docs/api.md against the document that the handlers make.
func TestDocs(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	const file = "../../docs/api.md"
	_, page := fetch(t, h.URL+"/api.md")
	got := string(page)
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(want) != got {
		t.Errorf("%s is not what the handlers say; run go test ./node/api -update", file)
	}
}

// docs/openapi.json is the document that a node serves, for tools that read it without a node.
func TestOpenAPIFile(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	const file = "../../docs/openapi.json"
	got, err := json.MarshalIndent(s.OpenAPI(), "", "  ")
	if err != nil {
		t.Fatal(err)
	}

	got = append(got, '\n')
	if *update {
		if err := os.WriteFile(file, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if string(want) != string(got) {
		t.Errorf("%s is not what the handlers say; run go test ./node/api -update", file)
	}
}

// TestDocument: the document is OpenAPI 3.1, names only shapes that it has, and none of the framework's.
func TestDocument(t *testing.T) {
	_, h := serve(t, newFake(t), 0)
	_, b := fetch(t, h.URL+"/openapi.json")
	var doc struct {
		OpenAPI    string
		Paths      map[string]any
		Components struct{ Schemas map[string]any }
	}
	if err := json.Unmarshal(b, &doc); err != nil || !strings.HasPrefix(doc.OpenAPI, "3.1.") || len(doc.Paths) < 20 {
		t.Fatalf("got %v %q %d, want no error, a version %q and 20 paths or more", err, doc.OpenAPI, len(doc.Paths), "3.1.")
	}

	for _, part := range strings.Split(string(b), `"#/components/schemas/`)[1:] {
		name, _, _ := strings.Cut(part, `"`)
		if _, ok := doc.Components.Schemas[name]; !ok {
			t.Errorf("the document refers to schema %q, want it described", name)
		}
	}
	if strings.Contains(string(b), "ErrorModel") {
		t.Error("the framework's errors are described")
	}
}

// TestParametersAreTyped: a generated client takes numbers where the API means numbers, an approval's body is CBOR alone, and an
// operation without a security requirement is open by the document itself.
func TestParametersAreTyped(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	doc := s.OpenAPI()
	numbers := 0
	for path, item := range doc.Paths {
		if item.Get == nil {
			continue
		}

		for _, p := range item.Get.Parameters {
			if p.Name != "limit" && p.Name != "height" {
				continue
			}
			numbers++
			if p.Schema.Type != huma.TypeInteger || p.Schema.Pattern != "" {
				t.Errorf("%s, %s: got type %s with pattern %q, want an integer", path, p.Name, p.Schema.Type, p.Schema.Pattern)
			}
		}
	}
	if numbers < 10 {
		t.Errorf("got %d parameters that are numbers, want ten or more: the test looks for the wrong names", numbers)
	}

	body := doc.Paths["/api/members/approvals"].Post.RequestBody
	if !body.Required || len(body.Content) != 1 || body.Content[typeCBOR] == nil {
		t.Errorf("body of an approval: got %+v, want %s alone, required", body, typeCBOR)
	}
	if len(doc.Security) != 1 || len(doc.Security[0]) != 0 || len(doc.Servers) == 0 || doc.Components.SecuritySchemes[bearerScheme] == nil {
		t.Errorf("got security %v, servers %v, schemes %v; want none needed, one or more, and %q", doc.Security, doc.Servers, doc.Components.SecuritySchemes, bearerScheme)
	}
}

// TestDescriptionsAreReadAtOnce: clients that are the first to ask for the descriptions, all at the same time, get the same text.
func TestDescriptionsAreReadAtOnce(t *testing.T) {
	s, _ := serve(t, newFake(t), 0)
	paths := []string{"/openapi.json", "/openapi.yaml", "/openapi-3.0.json", "/openapi-3.0.yaml", "/api.md", "/api"}
	got := make([][2]*httptest.ResponseRecorder, len(paths))
	var clients sync.WaitGroup
	for i, path := range paths {
		for k := range got[i] {
			got[i][k] = httptest.NewRecorder()
			clients.Go(func() { s.ServeHTTP(got[i][k], httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil)) })
		}
	}
	clients.Wait()

	for i, path := range paths {
		a, b := got[i][0], got[i][1]
		if a.Code != http.StatusOK || b.Code != http.StatusOK || !bytes.Equal(a.Body.Bytes(), b.Body.Bytes()) {
			t.Errorf("%s: got statuses %d and %d with %d and %d bytes, want the same text twice", path, a.Code, b.Code, a.Body.Len(), b.Body.Len())
		}
	}
}

// BenchmarkNew measures how long a node's API takes to start.
func BenchmarkNew(b *testing.B) {
	back := &fake{listeners: map[chan wire.Event]struct{}{}}
	for b.Loop() {
		if _, err := New(Config{Backend: back, Network: testNet}); err != nil {
			b.Fatal(err)
		}
	}
}
