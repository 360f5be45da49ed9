// Package registry asks a container registry whether Kubernetes could pull an image from it, and pulls files of images.
package registry

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

const (
	checkTimeout = time.Minute // for a ping, a token and three small documents
	maxDocument  = 4 << 20     // bytes of a manifest or a configuration, which have a few kB
	maxPlatforms = 16          // that an error lists
)

// ErrUnreachable means that the registry has said neither yes nor no.
var ErrUnreachable = usererr.Unreachable.Errorf("its registry does not answer")

// A Login is an account at a registry. Its zero value pulls anonymously.
type Login struct {
	Host               string // Host selects the images that the account is used for.
	Username, Password string
}

// OnLoopback reports whether an image's registry is on this machine.
func OnLoopback(image string) bool {
	host, _, named := strings.Cut(image, "/")
	return named && loopback(host)
}

func loopback(address string) bool {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}

	ip, err := netip.ParseAddr(strings.Trim(address, "[]"))
	return address == "localhost" || err == nil && ip.IsLoopback()
}

// Parse parses the name of an image. A registry on this machine may use plain HTTP.
func Parse(image string, options ...name.Option) (name.Reference, error) {
	if OnLoopback(image) {
		options = append(options, name.Insecure)
	}

	ref, err := name.ParseReference(image, options...)
	if err != nil {
		return nil, errors.New("its name is not valid; write REGISTRY/REPOSITORY:TAG, with the repository in lower case")
	}

	return ref, nil
}

// option returns the account with which the kubelet would pull an image.
func (l Login) option(ref name.Reference) remote.Option {
	if !l.covers(ref.Context()) {
		return remote.WithAuth(authn.Anonymous)
	}

	return remote.WithAuth(&authn.Basic{Username: strings.TrimSpace(l.Username), Password: strings.TrimSpace(l.Password)})
}

// Check returns nil if the image has a manifest for Linux on an architecture, such as amd64. It downloads
// no layers. A registry on this machine may use plain HTTP, and cannot direct a request elsewhere. Errors
// quote neither the login nor the registry's answers, which might repeat it.
func Check(ctx context.Context, image, arch string, login Login) error {
	_, err := Digest(ctx, image, arch, login)
	return err
}

// Digest is Check, and also returns the digest to which the image's name currently resolves.
func Digest(ctx context.Context, image, arch string, login Login) (string, error) {
	ref, err := Parse(image)
	if err != nil {
		return "", err
	}

	denied := "is private, and no credentials name " + ref.Context().RegistryStr() + " as their host"
	if login.covers(ref.Context()) {
		denied = "its registry refuses the credentials"
	}

	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	network := httpclient.NewTransport(httpclient.Options{Proxy: http.ProxyFromEnvironment})
	defer network.CloseIdleConnections()
	puller, err := remote.NewPuller(
		login.option(ref), remote.WithTransport(guard{network, OnLoopback(image), maxDocument}))
	if err != nil {
		return "", err
	}

	digest, found, err := inspect(ctx, puller, ref, arch)
	answer, answered := errors.AsType[*transport.Error](err)
	switch {
	case err == nil && slices.Contains(found, "linux/"+arch):
		return digest, nil
	case err == nil:
		return "", fmt.Errorf("it is built for %.200q, and not for linux/%s", found, arch)
	case !answered:
		return "", fmt.Errorf("%w as one: %s", ErrUnreachable, sanitize.Text(cause(err)))
	case answer.StatusCode == http.StatusNotFound:
		return "", errors.New("its registry does not have it")
	case answer.StatusCode == http.StatusUnauthorized, answer.StatusCode == http.StatusForbidden:
		return "", errors.New("it does not exist, or " + denied)
	}

	return "", fmt.Errorf("%w: it says %d %s", ErrUnreachable, answer.StatusCode, http.StatusText(answer.StatusCode))
}

// inspect returns the digest and the platforms of an image.
func inspect(ctx context.Context, puller *remote.Puller, ref name.Reference, arch string) (string, []string, error) {
	top, err := puller.Get(ctx, ref)
	if err != nil {
		return "", nil, err
	}

	found, err := platforms(ctx, puller, ref, top, arch)
	return top.Digest.String(), found, err
}

// cause describes a failure without the text of an answer.
func cause(err error) string {
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		return failed.Error()
	}
	if failed, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return failed.Error()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "it takes longer than " + checkTimeout.String()
	}

	return "its answer is not valid, or not sent over HTTPS"
}

// platforms returns the platforms of an image, as OS/ARCH. The entry of an index for arch counts only if
// its manifest is there too: cleaning up untagged versions deletes it, and leaves the index.
func platforms(
	ctx context.Context, puller *remote.Puller, ref name.Reference, top *remote.Descriptor, arch string,
) ([]string, error) {
	index, err := v1.ParseIndexManifest(bytes.NewReader(top.Manifest))
	if err != nil {
		return nil, err
	}

	var found []string
	for _, entry := range index.Manifests {
		if entry.Platform == nil {
			continue
		}

		platform := entry.Platform.OS + "/" + entry.Platform.Architecture
		if platform == "linux/"+arch {
			_, err := puller.Get(ctx, ref.Context().Digest(entry.Digest.String()))
			return []string{platform}, err
		}
		found = append(found, platform)
	}
	if len(found) > 0 {
		return found[:min(len(found), maxPlatforms)], nil
	}

	image, err := top.Image()
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}

	return []string{config.OS + "/" + config.Architecture}, nil
}

// covers reports whether the kubelet would use the login for a repository: the hosts must match label by
// label, with * as a wildcard, and the login's path must be a prefix (kubernetes:
// pkg/credentialprovider/keyring.go).
func (l Login) covers(repository name.Repository) bool {
	host, prefix, _ := strings.Cut(strings.TrimPrefix(strings.TrimPrefix(l.Host, "https://"), "http://"), "/")
	prefix = strings.TrimPrefix(strings.TrimPrefix(prefix, "v1/"), "v2/")
	if host == "docker.io" {
		host = name.DefaultRegistry
	}

	labels := strings.NewReplacer(".", "/", "[", "", "]", "")
	same, err := path.Match(labels.Replace(host), labels.Replace(repository.RegistryStr()))
	return err == nil && same && strings.HasPrefix(repository.RepositoryStr(), prefix)
}

// A guard bounds the requests of one check, including those for tokens and after redirects.
type guard struct {
	next  http.RoundTripper
	local bool  // local permits this machine only, and otherwise HTTPS only.
	limit int64 // limit bounds each answer, in bytes.
}

func (g guard) RoundTrip(r *http.Request) (*http.Response, error) {
	if g.local && !loopback(r.URL.Host) || !g.local && r.URL.Scheme != "https" {
		return nil, errors.New("the address is not permitted")
	}

	resp, err := g.next.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, g.limit)
	}

	return resp, err
}
