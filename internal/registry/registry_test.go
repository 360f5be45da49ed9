package registry

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"

	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

func TestOnlyAnImageThatCanBePulledPasses(t *testing.T) {
	r := registrytest.New(t)
	private, pruned := r.Push("private/paradox:1", "amd64"), r.Push("pruned:1", "amd64", "arm64")
	r.Prune(pruned)
	right := Login{r.Host, registrytest.Username, registrytest.Password}
	wrong, elsewhere := right, right
	wrong.Password, elsewhere.Host = "a-mistyped-password", "ghcr.io"

	for _, c := range []struct {
		image string
		login Login
		want  string
	}{
		{r.Push("paradox:single", "amd64"), Login{}, "<nil>"},
		{r.Push("paradox:index", "arm64", "amd64"), Login{}, "<nil>"},
		{r.Push("paradox:laptop", "arm64"), Login{}, `["linux/arm64"], and not for linux/amd64`},
		{r.Push("paradox:others", "arm64", "riscv64"), Login{}, "not for linux/amd64"},
		{r.Host + "/paradox:mistyped", Login{}, "does not have it"},
		{r.Host + "/Paradox:single", Login{}, "name is not valid"},
		{pruned, Login{}, "does not have it"},

		{private, right, "<nil>"},
		{private, Login{}, "is private"},
		{private, elsewhere, "no credentials name " + r.Host},
		{private, wrong, "refuses the credentials"},
	} {
		got := fmt.Sprint(Check(t.Context(), c.image, "amd64", c.login))
		if !strings.Contains(got, c.want) || strings.Contains(got, wrong.Password) {
			t.Errorf("%s: got %s, want %q and no password", c.image, got, c.want)
		}
	}
}

func TestAnAnswerThatIsNoManifestDoesNotPass(t *testing.T) {
	for what, answer := range map[string]http.HandlerFunc{
		"a web page": func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>") },
		"nothing":    func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") },
		"a refusal":  func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) },
	} {
		server := httptest.NewServer(answer)
		if err := Check(t.Context(), server.Listener.Addr().String()+"/paradox:1", "amd64", Login{}); err == nil {
			t.Errorf("%s: got success, want an error", what)
		}
		server.Close()

		err := Check(t.Context(), server.Listener.Addr().String()+"/paradox:1", "amd64", Login{})
		if !errors.Is(err, ErrUnreachable) {
			t.Errorf("a server that is gone: got %v, want %v", err, ErrUnreachable)
		}
	}
}

func TestALoginCoversWhatTheKubeletUsesItFor(t *testing.T) {
	for _, c := range []struct {
		host, repository string
		want             bool
	}{
		{"https://ghcr.io", "ghcr.io/you/paradox", true},
		{"ghcr.io/you", "ghcr.io/you/paradox", true},
		{"ghcr.io/other", "ghcr.io/you/paradox", false},
		{"docker.io", "you/paradox", true},
		{"https://index.docker.io/v1/", "docker.io/you/paradox", true},

		{"*.example.com", "eu.example.com/paradox", true},
		{"*.com", "eu.example.com/paradox", false},
		{"example.com", "example.com:5000/paradox", false},
		{"", "ghcr.io/you/paradox", false},
	} {
		repository, err := name.NewRepository(c.repository)
		if got := (Login{Host: c.host}).covers(repository); got != c.want || err != nil {
			t.Errorf("%q for %s: got %t, %v, want %t", c.host, c.repository, got, err, c.want)
		}
	}
}
