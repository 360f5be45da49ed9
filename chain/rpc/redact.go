package rpc

import (
	"net/url"
	"strings"

	"github.com/phantom-paradox/paradox/internal/plainerr"
)

// Providers put keys into the paths, queries and user parts of RPC URLs, and libraries put the URL into every error. Everything
// that leaves this package names an endpoint only by its host.

// Redact returns an error whose text does not contain the secret parts of an endpoint's URL. It works with errors.Is and errors.As.
func Redact(err error, address string) error {
	if err == nil {
		return nil
	}

	text := plainerr.Text(err)
	for _, secret := range secrets(address) {
		shown := "…"
		if secret[0] == '/' {
			shown = "/…"
		}
		text = strings.ReplaceAll(text, secret, shown)
	}

	if text == err.Error() {
		return err
	}

	return &redacted{text, err}
}

type redacted struct {
	text string
	err  error
}

func (c *redacted) Error() string { return c.text }
func (c *redacted) Unwrap() error { return c.err }

// secrets returns the secret parts of a URL that errors may repeat, the longest first. A URL that does not parse is secret as a whole.
func secrets(address string) []string {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return []string{address}
	}
	var out []string

	add := func(s string) {
		if len(s) > 1 { // a bare slash is no secret
			out = append(out, s)
		}
	}
	if u.User != nil {
		add(u.User.String() + "@")

		if password, ok := u.User.Password(); ok {
			add(password)
		}
		add(u.User.Username())
	}
	add(u.RequestURI())
	add(u.EscapedPath())
	add(u.RawQuery)

	// A provider's refusal can repeat the key alone. Shorter parts are words such as v2 or solana-mainnet.
	const minKey = 16
	for _, part := range strings.FieldsFunc(u.RequestURI(), func(r rune) bool { return strings.ContainsRune("/?&=", r) }) {
		if len(part) >= minKey {
			add(part)
		}
	}

	return out
}
