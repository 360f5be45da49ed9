package registry

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

// maxFile bounds a layer and a file in it, in bytes. It is several times the size of the node's program.
const maxFile = 512 << 20

// ReadFile pulls an image for Linux on an architecture, and returns the file at an absolute path in it.
func ReadFile(ctx context.Context, image, arch string, login Login, file string) ([]byte, error) {
	ref, err := Parse(image)
	if err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	network := httpclient.NewTransport(httpclient.Options{Proxy: http.ProxyFromEnvironment})
	defer network.CloseIdleConnections()

	pulled, err := remote.Image(ref, login.option(ref), remote.WithContext(ctx),
		remote.WithPlatform(v1.Platform{OS: "linux", Architecture: arch}),
		remote.WithTransport(guard{next: network, local: OnLoopback(image), limit: maxFile}))
	if err != nil {
		return nil, errors.New(cause(err))
	}

	files := mutate.Extract(pulled)
	defer files.Close()

	for archive := tar.NewReader(files); ; {
		header, err := archive.Next()

		switch {
		case errors.Is(err, io.EOF):
			return nil, fmt.Errorf("it has no file %s", file)
		case err != nil:
			return nil, errors.New(cause(err))
		case path.Join("/", header.Name) != file:
		case header.Size > maxFile:
			return nil, fmt.Errorf("its file %s has more than %d bytes", file, maxFile)
		default:
			return io.ReadAll(archive)
		}
	}
}
