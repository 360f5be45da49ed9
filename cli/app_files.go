package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/node/config"
)

// newFile makes a file that must not be there yet, for what a command writes.
func newFile(path string, mode fs.FileMode) (*os.File, error) {
	if err := checkDirectoryOf(path); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return nil, errInput.Wrap(err)
	}
	if mode&0o077 == 0 {
		if err := platform.Restrict(path); err != nil {
			return nil, finishFile(f, err)
		}
	}
	return f, nil
}

// checkDirectoryOf returns an error if there is no directory to make a file in: of the file itself,
// the system says that it is missing.
func checkDirectoryOf(path string) error {
	dir := filepath.Dir(path)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return badInput("%s cannot be written: there is no directory %s", path, dir)
	}
	return nil
}

// finishFile ends the writing of a new file, and removes what an error left half written: the next
// attempt would find it there.
func finishFile(f *os.File, err error) error {
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", f.Name(), errors.Join(err, os.Remove(f.Name())))
	}
	return nil
}

// A source is an open file or download. Its size is negative if a server does not send it.
type source struct {
	io.ReadCloser
	size int64
}

// openSource opens a snapshot, whose size must be known so that a server cannot send without end.
// The snapshot proves itself, so the server needs no trust.
func openSource(ctx context.Context, name string) (*source, error) {
	s, err := openFileOrURL(ctx, name)
	if err == nil && s.size < 0 {
		err = fmt.Errorf("%s does not tell how long the file is; download it, and import the file", shownSource(name))
		return nil, errors.Join(err, s.Close())
	}
	return s, err
}

// shownSource returns a file's name, or the part of a URL that cannot have a key.
func shownSource(name string) string {
	if config.IsURL(name) {
		return config.RedactURL(name)
	}
	return name
}

func openFileOrURL(ctx context.Context, name string) (*source, error) {
	if !strings.HasPrefix(name, "https://") && !strings.HasPrefix(name, "http://") {
		f, err := os.Open(name)
		if err != nil {
			return nil, errInput.Wrap(err)
		}
		stat, err := f.Stat()
		if err != nil {
			return nil, errors.Join(err, f.Close())
		}
		return &source{f, stat.Size()}, nil
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, name, nil)
	if err != nil {
		return nil, badInput("the address is not a valid URL: %w", httpclient.WithoutURL(err))
	}
	req.Close = true
	req.Header.Set("Accept-Encoding", "identity") // The length must be that of the file.

	res, err := httpclient.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s answers %s; is the address that of the file itself?", shownSource(name), res.Status)
		return nil, errors.Join(err, res.Body.Close())
	}
	return &source{res.Body, res.ContentLength}, nil
}

// readFileOrURL reads a small file of at most limit bytes, from the disk or by HTTP.
func readFileOrURL(ctx context.Context, name string, limit int64) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	s, err := openFileOrURL(ctx, name)
	if err != nil {
		return nil, err
	}
	defer s.Close()

	b, err := bounded.ReadAll(s, limit)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", shownSource(name), err)
	}
	return b, nil
}
