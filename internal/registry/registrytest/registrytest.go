// Package registrytest runs go-containerregistry's own registry on loopback, for tests.
package registrytest

import (
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// The account that opens the repositories below private/.
const (
	Username = "operator"
	Password = "words-for-the-registry"
)

// A Registry is empty at first, and ends with its test.
type Registry struct {
	Host string // Host is HOST:PORT.

	t      *testing.T
	server *httptest.Server
}

// New starts a registry.
func New(t *testing.T) *Registry {
	inner := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		guarded := r.URL.Path == "/v2/" || strings.HasPrefix(r.URL.Path, "/v2/private/")
		if guarded && (user != Username || password != Password) {
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			http.Error(w, "wrong password: "+password, http.StatusUnauthorized)
			return
		}

		inner.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)

	return &Registry{Host: server.Listener.Addr().String(), t: t, server: server}
}

// Push stores an image for Linux as REPOSITORY:TAG, and returns its full name. Several architectures get
// an index.
func (r *Registry) Push(tagged string, archs ...string) string {
	r.t.Helper()
	var index v1.ImageIndex = empty.Index
	var top remote.Taggable
	for _, arch := range archs {
		config := &v1.ConfigFile{OS: "linux", Architecture: arch}
		image, err := mutate.ConfigFile(empty.Image, config)
		r.must(err)

		entry := mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: config.Platform()}}
		index, top = mutate.AppendManifests(index, entry), image
	}
	if len(archs) > 1 {
		top = index
	}

	ref, err := name.ParseReference(r.Host + "/" + tagged)
	r.must(err)
	r.must(remote.Push(ref, top, r.options()...))

	return ref.String()
}

// Prune deletes the manifests that an image's index lists, as a cleanup of untagged versions does.
func (r *Registry) Prune(image string) {
	r.t.Helper()
	ref, err := name.ParseReference(image)
	r.must(err)
	index, err := remote.Index(ref, r.options()...)
	r.must(err)
	list, err := index.IndexManifest()
	r.must(err)

	for _, entry := range list.Manifests {
		r.must(remote.Delete(ref.Context().Digest(entry.Digest.String()), r.options()...))
	}
}

func (r *Registry) options() []remote.Option {
	return []remote.Option{
		remote.WithAuth(&authn.Basic{Username: Username, Password: Password}),
		remote.WithTransport(r.server.Client().Transport),
	}
}

func (r *Registry) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}
