package pinning

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"

	"github.com/ipfs/boxo/pinning/remote/client/openapi"
	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

// Bounds of a service's responses.
const (
	maxResponse  = 1 << 20 // bytes; a list of ten pins is a few KB
	maxRequestID = 255     // bytes; it is stored and used in a URL path
	maxProblem   = 200     // bytes of a service's error text
	maxDelegates = 8       // peers to dial
	maxOrigins   = 20      // the protocol's limit
)

// Service is a remote pinning service.
type Service struct {
	URL   string // without /pins: https://api.pinata.cloud/psa
	Token string // secret; never shown
}

// Host identifies the service in messages: the path of a URL may contain secrets.
func (s Service) Host() string {
	u, err := url.Parse(s.URL)
	if err != nil {
		return ""
	}
	return u.Host
}

// Validate returns an error that names what is wrong, without the token.
func (s Service) Validate() error {
	u, err := url.Parse(s.URL)
	switch {
	case err != nil || u.Host == "" || (u.Scheme != "https" && u.Scheme != "http"):
		return errors.New("the address of a pinning service is not an https URL such as https://api.pinata.cloud/psa")
	case u.Scheme == "http" && u.Hostname() != "localhost" && u.Hostname() != "127.0.0.1" && u.Hostname() != "::1":
		return fmt.Errorf("pinning service %s: http would expose its token in transit; use https", u.Host)
	case u.RawQuery != "" || u.Fragment != "" || u.User != nil:
		return fmt.Errorf("pinning service %s: the address has more than scheme, host and path; leave out the rest, tokens are given separately", u.Host)
	case s.Token == "":
		return fmt.Errorf("pinning service %s: no token; give one token per service, in the order of the services", u.Host)
	case strings.IndexFunc(s.Token, func(r rune) bool { return r <= ' ' || r > '~' }) >= 0:
		return fmt.Errorf("pinning service %s: its token has a character that tokens cannot have; copy it again, without quotes and line breaks", u.Host)
	}
	return nil
}

// client is a client of one service.
type client struct {
	service Service
	name    string // name is what the names of this node's pins begin with.
	pins    *openapi.PinsApiService
	now     func() time.Time
	close   func()
}

// newClient wraps boxo's generated client in bounds: by itself it reads any length and follows redirects.
func newClient(s Service, name string, inner http.RoundTripper, timeout time.Duration, now func() time.Time) *client {
	own := httpclient.NewTransport(httpclient.Options{Proxy: httpclient.Proxy(), MaxIdleConnsPerHost: 1})
	if inner == nil {
		inner = own
	}
	cfg := openapi.NewConfiguration()
	cfg.UserAgent = "paradox"
	cfg.Servers = openapi.ServerConfigurations{{URL: strings.TrimRight(s.URL, "/")}}
	cfg.AddDefaultHeader("Authorization", "Bearer "+s.Token)
	cfg.HTTPClient = &http.Client{Transport: limitedTransport{inner}, Timeout: timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }} // the token must not go to another host
	return &client{service: s, name: name, pins: openapi.NewAPIClient(cfg).PinsApi, now: now, close: own.CloseIdleConnections}
}

type limitedTransport struct{ inner http.RoundTripper }

func (b limitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Query().Has("name") { // boxo's client lacks the parameter by which a name matches in part
		r = r.Clone(r.Context())
		r.URL.RawQuery += "&match=partial"
	}

	res, err := b.inner.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	res.Body = struct {
		io.Reader
		io.Closer
	}{io.LimitReader(res.Body, maxResponse), res.Body}
	return res, nil
}

// do sends the request of one action, and returns the response and the peers that the service asks to be dialled.
func (c *client) do(ctx context.Context, v action, r remotePin, origins []string) (response, []peer.AddrInfo) {
	id, err := cid.Cast(r.CID)
	if err != nil {
		return response{outcome: outcomeRejected, problem: "the stored pin has no CID"}, nil
	}

	switch v {
	case actionFind:
		return c.find(ctx, id)
	case actionAdd:
		pin := openapi.Pin{Cid: id.String()}
		pin.SetName(c.nameOf(r))
		if len(origins) > 0 {
			pin.SetOrigins(origins[:min(len(origins), maxOrigins)])
		}

		got, res, err := c.pins.PinsPost(ctx).Pin(pin).Execute() //nolint:bodyclose // boxo reads and closes it
		return c.read(id, got, res, err)
	case actionCheck:
		got, res, err := c.pins.PinsRequestidGet(ctx, r.Request).Execute() //nolint:bodyclose // boxo reads and closes it
		return c.read(id, got, res, err)
	default:
		res, err := c.pins.PinsRequestidDelete(ctx, r.Request).Execute() //nolint:bodyclose // boxo reads and closes it
		a := c.classify(res, err)
		if a.outcome == outcomeNotFound {
			return response{denied: true}, nil // already removed, unless the service's index lags
		}

		return a, nil
	}
}

func allStatuses() []openapi.Status {
	return []openapi.Status{openapi.QUEUED, openapi.PINNING, openapi.PINNED, openapi.FAILED}
}

// find looks for this node's request for id. A pin under another name counts once it is complete.
func (c *client) find(ctx context.Context, id cid.Cid) (response, []peer.AddrInfo) {
	list := c.pins.PinsGet(ctx).Cid([]string{id.String()}).Status(allStatuses()).Limit(10)
	got, res, err := list.Execute() //nolint:bodyclose // boxo reads and closes it
	a := c.classify(res, err)
	if a.outcome == outcomeNotFound { // there is no list at all, so the address is wrong
		a.outcome = outcomeUnavailable
	}
	if a.outcome != outcomeOK {
		return a, nil
	}

	for _, p := range got.Results {
		if _, own := c.owns(p.Pin.GetName()); own && sameCID(id, p.Pin.Cid) {
			return c.read(id, p, res, nil)
		}
	}

	for _, p := range got.Results {
		if p.Status == openapi.PINNED && sameCID(id, p.Pin.Cid) {
			return response{state: statePinned}, nil
		}
	}

	return response{}, nil
}

// read parses the state of one request.
func (c *client) read(id cid.Cid, p openapi.PinStatus, res *http.Response, err error) (response, []peer.AddrInfo) {
	a := c.classify(res, err)
	if a.outcome != outcomeOK {
		return a, nil
	}

	a.state = map[openapi.Status]pinState{openapi.QUEUED: statePinning, openapi.PINNING: statePinning, openapi.PINNED: statePinned, openapi.FAILED: stateFailed}[p.Status]
	if a.state == 0 || !validRequestID(p.Requestid) {
		return response{outcome: outcomeUnavailable, problem: "its response lacks a status or a request id"}, nil
	}
	if !sameCID(id, p.Pin.Cid) {
		return response{outcome: outcomeUnavailable, problem: "its response is about another CID than requested"}, nil
	}

	a.request = p.Requestid
	if a.state != statePinning {
		return a, nil
	}

	return a, parseDelegates(p.Delegates)
}

func sameCID(id cid.Cid, text string) bool {
	other, err := cid.Decode(text)
	return err == nil && other.Equals(id)
}

// validRequestID rejects request IDs that would alter a URL path.
func validRequestID(s string) bool {
	return s != "" && len(s) <= maxRequestID && s != "." && s != ".." && strings.IndexFunc(s, unicode.IsControl) < 0
}

// parseDelegates returns the peers that wait for the blocks, without invalid addresses.
func parseDelegates(list []string) []peer.AddrInfo {
	var all []multiaddr.Multiaddr
	for _, text := range list[:min(len(list), 2*maxDelegates)] {
		if a, err := multiaddr.NewMultiaddr(text); err == nil {
			if _, err := peer.AddrInfoFromP2pAddr(a); err == nil {
				all = append(all, a)
			}
		}
	}
	infos, err := peer.AddrInfosFromP2pAddrs(all...)
	if err != nil {
		return nil // cannot happen: each address was parsed before
	}
	return infos[:min(len(infos), maxDelegates)]
}

// classify turns an HTTP result into a response with its outcome.
func (c *client) classify(res *http.Response, err error) response {
	if err == nil {
		return response{}
	}

	if res == nil {
		var u *url.Error
		if errors.As(err, &u) {
			err = u.Err // without the address
		}

		return response{outcome: outcomeUnavailable, problem: c.sanitize("no response: " + err.Error())}
	}

	// the standard text of the status code: a service may write anything beside it
	status := strings.TrimSpace(fmt.Sprintf("%d %s", res.StatusCode, http.StatusText(res.StatusCode)))
	a := response{problem: c.sanitize(status + failureReason(err))}
	a.wait, _ = httpclient.ParseRetryAfter(res.Header.Get("Retry-After"), c.now())

	switch code := res.StatusCode; {
	case code == http.StatusUnauthorized || code == http.StatusForbidden:
		a.outcome = outcomeUnauthorized
	case code == http.StatusTooManyRequests:
		a.outcome = outcomeRateLimited
	case code == http.StatusNotFound:
		a.outcome = outcomeNotFound
	case code >= 400 && code < 500 && code != http.StatusRequestTimeout:
		a.outcome = outcomeRejected
	case code < 300:
		a.outcome, a.problem = outcomeUnavailable, c.sanitize("its response violates the protocol: "+err.Error())
	default:
		a.outcome = outcomeUnavailable
	}

	return a
}

// failureReason returns the reason from a failure object of the protocol.
func failureReason(err error) string {
	var g openapi.GenericOpenAPIError
	if !errors.As(err, &g) {
		return ""
	}
	f, ok := g.Model().(openapi.Failure)
	if !ok {
		return ""
	}
	return ": " + f.Error.Reason + " " + f.Error.GetDetails()
}

// sanitize makes a service's text safe for a log: short, printable, and without the token, which a service might repeat.
func (c *client) sanitize(s string) string {
	s = strings.ReplaceAll(s, c.service.Token, "…")
	s = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r
	}, s)
	s = strings.Join(strings.Fields(s), " ")
	if len(s) > maxProblem {
		s = strings.ToValidUTF8(s[:maxProblem], "") + "…"
	}
	return s
}
