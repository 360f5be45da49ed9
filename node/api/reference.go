package api

import (
	"bytes"
	"embed"
	"encoding/json"
	"net/http"
	"sync"
	"text/template"

	"go.yaml.in/yaml/v4"

	"github.com/phantom-paradox/paradox/node/api/pages"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/node/api/reference"
)

// web has the templates, scripts and styles of the pages.
//
//go:embed web/*.html web/*.css web/*.js web/*.svg web/*.txt
var web embed.FS

const (
	typeMarkdown    = "text/markdown; charset=utf-8"
	typeOpenAPIJSON = "application/openapi+json"
	typeOpenAPIYAML = "application/openapi+yaml"
)

// registerReference serves the descriptions, which do not change while the node runs: each is made once, when it is first asked for.
func (s *Server) registerReference() error {
	summary, err := s.summary()
	if err != nil {
		return err
	}
	s.mux.HandleFunc("GET /llms.txt", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", typeMarkdown)
		_, _ = w.Write(bytes.ReplaceAll(summary, []byte("](/"), []byte("]("+pages.Root(r)))) // the client may have gone
	})

	r := sync.OnceValue(func() *reference.Reference {
		return reference.New(s.OpenAPI(), s.codes.Intents, s.codes.Problems).WithExamples(s.examples())
	})
	s.serveText("/api.md", typeMarkdown, func() ([]byte, error) { return []byte(r().Markdown()), nil })
	s.mux.HandleFunc("GET /api", func(w http.ResponseWriter, request *http.Request) {
		s.site.Reference(w, request, r())
	})

	s.serveText("/openapi.json", typeOpenAPIJSON, func() ([]byte, error) { return json.Marshal(s.OpenAPI()) })
	s.serveText("/openapi.yaml", typeOpenAPIYAML, func() ([]byte, error) { return s.OpenAPI().YAML() })
	s.serveText("/openapi-3.0.json", typeOpenAPIJSON, func() ([]byte, error) { return s.withoutWebhooks().Downgrade() })
	s.serveText("/openapi-3.0.yaml", typeOpenAPIYAML, func() ([]byte, error) {
		return s.withoutWebhooks().DowngradeYAML()
	})
	return nil
}

// examplesYAML has a request and its answer for each operation, as a test of package node records them.
//
//go:embed examples.yaml
var examplesYAML []byte

// examples returns the examples by operation id.
func (s *Server) examples() (byID map[string]reference.Example) {
	if err := yaml.Unmarshal(examplesYAML, &byID); err != nil {
		s.log.Error("the examples of the API could not be read", "err", err)
	}
	return byID
}

// serveText serves what text returns, which it calls once.
func (s *Server) serveText(path, kind string, text func() ([]byte, error)) {
	text = sync.OnceValues(text)
	s.mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
		b, err := text()
		if err != nil {
			s.log.Error("a description of the API could not be made", "path", path, "err", err)
			problem.Write(w, problem.New(http.StatusInternalServerError, problem.CodeInternal,
				"the description could not be made; the node's log has the reason"))
			return
		}
		w.Header().Set("Content-Type", kind)
		_, _ = w.Write(b) // the client has gone if this fails
	})
}

// summary returns /llms.txt: what a program that reads text needs to know first, with links to the rest (https://llmstxt.org).
func (s *Server) summary() ([]byte, error) {
	t, err := template.ParseFS(web, "web/llms.txt")
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, struct{ Name, Hash string }{s.net.Name, s.net.Hash.String()})
	return b.Bytes(), err
}
