package main

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/phantom-paradox/paradox/internal/registry"
	"github.com/phantom-paradox/paradox/internal/registry/registrytest"
)

// layoutWith writes the layout of an image with a program, and returns its directory.
func layoutWith(t *testing.T, program []byte) string {
	t.Helper()

	image, err := imageCmd{}.assemble("amd64", nil, []archiveFile{{name: "paradox", mode: 0o755, data: program}})
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	platform := v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: "amd64"}}

	_, err = layout.Write(dir, mutate.AppendManifests(empty.Index, mutate.IndexAddendum{Add: image, Descriptor: platform}))
	if err != nil {
		t.Fatal(err)
	}

	return dir
}

func TestAPushedImageCanBePulled(t *testing.T) {
	want := make([]byte, progressStep)
	rand.NewChaCha8([32]byte{}).Read(want)
	c := pushCmd{Image: registrytest.New(t).Host + "/you/paradox:1", Layout: layoutWith(t, want)}

	var out strings.Builder
	if err := c.push(t.Context(), &out, account{registrytest.Username, registrytest.Password}); err != nil {
		t.Fatal(err)
	}

	digest, err := registry.Digest(t.Context(), c.Image, "amd64", registry.Login{})
	if err != nil {
		t.Fatal(err)
	}

	for _, text := range []string{"4 of 4 MB", "--no-ip --image " + c.Image + "@" + digest} {
		if !strings.Contains(out.String(), text) {
			t.Errorf("got\n%s\nwant %q in it", &out, text)
		}
	}

	got, err := registry.ReadFile(t.Context(), c.Image, "amd64", registry.Login{}, "/paradox")
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %d bytes, %v, want the %d that were pushed", len(got), err, len(want))
	}
}

func TestPushNamesTheRemedy(t *testing.T) {
	host := registrytest.New(t).Host
	private := host + "/private/paradox:1"
	dir := layoutWith(t, nil)
	right := account{registrytest.Username, registrytest.Password}
	wrong := account{registrytest.Username, "a-mistyped-token"}

	docker := fmt.Appendf(nil, `{"auths":{%q:{"username":%q,"password":%q}}}`, host, right.user, right.token)
	if err := os.WriteFile(filepath.Join(dir, "config.json"), docker, 0o600); err != nil {
		t.Fatal(err)
	}

	t.Setenv("HOME", dir)
	t.Setenv("DOCKER_CONFIG", dir)

	for name, c := range map[string]struct {
		cmd  pushCmd
		as   account
		want string
	}{
		"a private image":      {pushCmd{Image: private}, right, "Make it public"},
		"Docker's credentials": {pushCmd{Image: private, Private: true}, account{}, "<nil>"},
		"a wrong token":        {pushCmd{Image: private}, wrong, "docker login " + host},
		"the first check":      {pushCmd{Image: private, Check: true}, wrong, "REGISTRY_TOKEN"},
		"no user":              {pushCmd{Image: private}, account{token: right.token}, "needs REGISTRY_USER"},
		"no tag":               {pushCmd{Image: host + "/paradox"}, right, "REGISTRY/REPOSITORY:TAG"},
		"a tag that moves":     {pushCmd{Image: host + "/paradox:latest"}, right, "a tag of its own"},
	} {
		c.cmd.Layout = dir

		got := fmt.Sprint(c.cmd.push(t.Context(), t.Output(), c.as))
		if !strings.Contains(got, c.want) || strings.Contains(got, wrong.token) {
			t.Errorf("%s: got %s, want %q and no token in it", name, got, c.want)
		}
	}
}

func TestGitHubsRefusalNamesTheKindOfToken(t *testing.T) {
	ref, _ := registry.Parse("ghcr.io/you/paradox:1")

	if got := explainPush(ref, &transport.Error{StatusCode: 403}); !strings.Contains(got.Error(), "write:packages") {
		t.Errorf("got %v, want the token's scope in it", got)
	}
}
