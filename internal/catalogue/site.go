package catalogue

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"golang.org/x/net/idna"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

const (
	// SitePath is the folder of a site that has the list and all other files.
	SitePath = ".well-known/paradox"
	// ListName is the name of the list. All other files are named by their CIDs.
	ListName = "catalogues.json"

	// fetchTimeout bounds one request with its body. It allows the largest index at 70 kB/s.
	fetchTimeout = 30 * time.Second
	// maxHeaderSize bounds the headers of an answer. Those of a CDN take a few kilobytes.
	maxHeaderSize = 64 << 10
	// maxDomain is the length of the longest name in DNS.
	maxDomain = 253
)

// domainPattern matches a host's name, but no IP address, and an optional port.
var domainPattern = regexp.MustCompile(`^(localhost|([a-z0-9-]{1,63}\.)+[a-z][a-z0-9-]{0,62})(:[1-9][0-9]{0,4})?$`)

// ParseDomain returns a domain as it is signed and shown: in lower-case ASCII, and without https://.
func ParseDomain(typed string) (string, error) {
	text := strings.TrimSuffix(strings.TrimPrefix(strings.TrimSpace(typed), "https://"), "/")
	host, port, hasPort := strings.Cut(text, ":")

	domain, err := idna.Lookup.ToASCII(strings.TrimSuffix(host, "."))
	if hasPort && port != "443" {
		domain += ":" + port
	}

	if err != nil || len(domain) > maxDomain || !domainPattern.MatchString(domain) {
		return "", fmt.Errorf("%.80q is not a domain such as studio.example", typed)
	}

	return domain, nil
}

// A Site is where a studio publishes: either a domain, or a folder that stands for its web root.
type Site struct {
	Domain, Folder string
	// Transport makes the requests to Domain.
	Transport http.RoundTripper
}

// ParseSite reads a domain or an absolute path.
func ParseSite(text string, transport http.RoundTripper) (Site, error) {
	if filepath.IsAbs(text) {
		return Site{Folder: filepath.Clean(text)}, nil
	}

	domain, err := ParseDomain(text)

	return Site{Domain: domain, Transport: transport}, err
}

// NewTransport returns a transport for sites. The caller closes its idle connections.
func NewTransport() *http.Transport {
	return httpclient.NewTransport(httpclient.Options{
		Proxy: httpclient.Proxy(), MaxResponseHeaderBytes: maxHeaderSize, MaxIdleConnsPerHost: parallelFetches,
		TLSHandshakeTimeout: fetchTimeout, IdleConnTimeout: fetchTimeout,
	})
}

// String returns the domain or the folder.
func (s Site) String() string { return cmp.Or(s.Domain, s.Folder) }

// List fetches and verifies the site's list.
func (s Site) List(ctx context.Context, n Network) (*List, error) {
	file, err := s.read(ctx, ListName, MaxListSize)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", ListName, err)
	}

	l, err := ParseList(file, n)
	if err == nil {
		err = l.Verify(n, s.Domain)
	}

	if err != nil {
		return nil, fmt.Errorf("%s: %w", ListName, err)
	}

	return l, nil
}

// Fetch is a [FetchFunc].
func (s Site) Fetch(ctx context.Context, c CID, limit int) ([]byte, error) {
	file, err := s.read(ctx, c.String(), limit)
	if err != nil {
		return nil, err
	}
	if CIDOf(file) != c {
		return nil, errors.New("its bytes do not match its CID; the site must serve it unchanged")
	}

	return file, nil
}

func (s Site) read(ctx context.Context, name string, limit int) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()

	body, err := s.open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	file, err := io.ReadAll(io.LimitReader(body, int64(limit)+1))
	if isWebPage(file) {
		return nil, fmt.Errorf("line 1 begins a web page, which many hosts send for a missing file; upload all of %s",
			SitePath)
	}
	if len(file) > limit {
		return nil, tooLarge(limit)
	}

	return file, err
}

// isWebPage reports whether a file is HTML, which no file of a catalogue can be.
func isWebPage(file []byte) bool {
	return strings.HasPrefix(http.DetectContentType(bytes.TrimPrefix(file, []byte("\ufeff"))), "text/html")
}

func (s Site) open(ctx context.Context, name string) (io.ReadCloser, error) {
	if s.Folder != "" {
		return openRegular(filepath.Join(s.Folder, SitePath, name))
	}

	address := "https://" + s.Domain + "/" + SitePath + "/" + name

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}

	noRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

	answer, err := (&http.Client{Transport: s.Transport, CheckRedirect: noRedirect}).Do(request)
	if err != nil {
		return nil, err
	}
	if answer.StatusCode == http.StatusOK {
		return answer.Body, nil
	}

	defer answer.Body.Close()

	if target := answer.Header.Get("Location"); target != "" {
		return nil, fmt.Errorf("%s redirects to %.100q, and nodes follow no redirect", address, target)
	}

	return nil, fmt.Errorf("%s answers %d %s", address, answer.StatusCode, http.StatusText(answer.StatusCode))
}

// openRegular opens a file, but no pipe, for which it would wait.
func openRegular(path string) (io.ReadCloser, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}

	return os.Open(path)
}
