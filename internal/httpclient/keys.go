package httpclient

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// maxRedirects is the bound of an http.Client without a policy.
const maxRedirects = 10

// NoReferer is the CheckRedirect of a client whose URLs can have keys. By default, a client sends the first URL, with
// its path and query, to the host that it is redirected to.
func NoReferer(r *http.Request, via []*http.Request) error {
	if len(via) >= maxRedirects {
		return fmt.Errorf("stopped after %d redirects", maxRedirects)
	}

	r.Header.Del("Referer")

	return nil
}

// WithoutURL returns the cause of a request's failure without the URL, which can have a key.
func WithoutURL(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		err = failed.Err
	}

	// These errors of net/http have no type, and quote a line of the answer, which can repeat the URL.
	switch text := err.Error(); {
	case strings.HasPrefix(text, "failed to parse Location header"):
		return errors.New("it redirects to an address that is not valid")
	case strings.Contains(text, "malformed HTTP"), strings.Contains(text, "malformed MIME"):
		return errors.New("its answer is not valid HTTP")
	}

	return err
}
