package akash

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/failsafe-go/failsafe-go"
	"github.com/failsafe-go/failsafe-go/retrypolicy"

	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Defaults and bounds of the client.
const (
	// DefaultAPI is Akash's own Console API.
	DefaultAPI = "https://console-api.akash.network"

	defaultTimeout = 90 * time.Second // per request: the API waits for a block, sometimes for two
	defaultPause   = time.Second
	maxPause       = 15 * time.Second
	maxRetries     = 4
	minRetryAfter  = time.Second // after a 429 without a Retry-After
	maxRetryAfter  = time.Minute // the longest Retry-After that is respected
	maxResponse    = 4 << 20     // bytes; a page of 100 deployments is some 300 kB
	maxMessage     = 300         // bytes of an error message of the API that are shown
	pageSize       = 100
	maxPages       = 50 // 5,000 deployments in one account: this is for one node
)

// Errors that callers branch on.
var (
	ErrUnreachable = usererr.Unreachable.Errorf("Akash's Console API does not answer")
	ErrKey         = usererr.Input.Errorf("Akash's Console API refuses the key")
	ErrFunds       = errors.New("the Console account cannot pay for this")
	ErrGone        = errors.New("the Console account has no such deployment")
	ErrResponse    = errors.New("Akash's Console API sent an invalid response") //nolint:staticcheck // a name begins it
	// ErrLost means that the response is lost, and the request may have taken effect.
	ErrLost = errors.New("the response is lost")
)

// The API's error codes that change what happens next.
const (
	codeBudget     = "project_budget_exceeded"  // 403
	codeFairUse    = "fair_use_policy_required" // 403
	codeNoMember   = "organization_forbidden"   // 403: the key's creator has left the team.
	codeNoProvider = "provider_unreachable"     // 502: no lease was made.
)

// consoleDenom is the currency of every deployment of the Console, a millionth of a US dollar. The
// Console writes it over the denomination of each price in a file, and keeps the amount.
const consoleDenom = "uact"

// Refusal is an error response of the API.
type Refusal struct {
	Status  int
	Code    string // the API's error code, if any
	Message string

	retryAfter time.Duration // of the Retry-After header; 0: none
}

func (r *Refusal) Error() string {
	text := fmt.Sprintf("Akash's Console API says no (%d): %s", r.Status, r.Message)
	switch {
	case r.Code == codeBudget:
		text += "; raise the project's monthly budget at https://console.akash.network"
	case r.Code == codeFairUse:
		text += "; accept the Fair Use Policy at https://console.akash.network"
	case r.Is(ErrKey):
		text += "; look at the key that akash.key, akash.key_file or PARADOX_AKASH_KEY names, which may have expired"
	case r.Is(ErrFunds):
		text += "; add credits at https://console.akash.network"
	case r.Status == http.StatusForbidden:
		text += "; the key is valid, and its account may not do this: a trial has limits, and a team has roles"
	case r.Status == http.StatusTooManyRequests:
		text += "; wait a minute"
	}
	return text
}

// Is reports whether the refusal is of the kind of a sentinel error.
func (r *Refusal) Is(target error) bool {
	switch target {
	case ErrKey, usererr.Input:
		return r.Status == http.StatusUnauthorized || r.Code == codeNoMember
	case ErrFunds:
		said := strings.ToLower(r.Message)
		return r.Status == http.StatusPaymentRequired || r.Code == codeBudget ||
			r.Status == http.StatusBadRequest && (strings.Contains(said, "insufficient") || strings.Contains(said, "deposit too low"))
	case ErrGone:
		return r.Status == http.StatusNotFound
	case ErrUnreachable, usererr.Unreachable:
		return r.temporary()
	}
	return false
}

// temporary reports whether the request is worth repeating.
func (r *Refusal) temporary() bool {
	return r.Status == http.StatusTooManyRequests ||
		r.Status >= 500 && r.Status != http.StatusNotImplemented && r.Code != codeNoProvider
}

// ConsoleConfig is everything that NewConsole needs.
type ConsoleConfig struct {
	API     string        // "": DefaultAPI
	Key     string        // never shown
	Timeout time.Duration // per request
	Pause   time.Duration // before the first repetition; doubles

	// Chain is a REST endpoint of Akash's chain, which lists the certificates of providers. If it is
	// empty, DefaultAPI comes with DefaultChain, and any other API is asked itself.
	Chain string
}

// Console is a client of Akash's Console API, whose wallet pays: https://akash.network/docs/api-documentation/console-api.
type Console struct {
	base   string
	chain  string
	key    string
	client *http.Client
	pause  time.Duration
}

// NewConsole checks the configuration. It sends no request.
func NewConsole(c ConsoleConfig) (*Console, error) {
	if c.API == "" {
		c.API = DefaultAPI
	}

	c.API = strings.TrimSuffix(c.API, "/")
	if c.Chain == "" && c.API == DefaultAPI {
		c.Chain = DefaultChain
	}

	if !isSafeBase(c.API) {
		return nil, errors.New("akash.api: is not an address that a key can be sent to; use for example " + DefaultAPI)
	}
	if c.Chain != "" && !isSafeBase(c.Chain) {
		return nil, errors.New("the chain's endpoint must be an HTTPS address, such as " + DefaultChain)
	}
	if c.Key == "" || strings.ContainsFunc(c.Key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, errors.New("akash.key: is empty or holds what no key does; make one at https://console.akash.network under Settings, API Keys")
	}
	if c.Timeout <= 0 {
		c.Timeout = defaultTimeout
	}
	if c.Pause <= 0 {
		c.Pause = defaultPause
	}

	chain := strings.TrimSuffix(cmp.Or(c.Chain, c.API), "/")
	return &Console{base: c.API, chain: chain, key: c.Key, pause: c.Pause, client: &http.Client{
		Timeout: c.Timeout,
		// A redirect would send the key to another host.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: httpclient.NewTransport(httpclient.Options{Proxy: http.ProxyFromEnvironment,
			IdleConnTimeout: time.Minute}),
	}}, nil
}

// Close closes idle connections.
func (c *Console) Close() { c.client.CloseIdleConnections() }

// Practice reports whether the API is on this machine, as that of `paradox akash practice` is. Its
// providers reach this machine's loopback addresses, which a real provider does not.
func (c *Console) Practice() bool {
	u, err := url.Parse(c.base)
	return err == nil && isLoopback(u.Hostname())
}

// isSafeBase reports whether an address is a base for requests that nobody in between can read or change.
func isSafeBase(address string) bool {
	u, err := url.Parse(address)
	return err == nil && u.Host != "" && u.User == nil && u.RawQuery == "" && u.Fragment == "" &&
		(u.Scheme == "https" || u.Scheme == "http" && isLoopback(u.Hostname()))
}

// isLoopback reports whether a host is this machine, to which a key may be sent unencrypted.
func isLoopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// request is a request to the API. Repeating one that is not idempotent could spend twice.
type request struct {
	method, path string
	base         string // "": the API
	body         any
	idempotent   bool
	anonymous    bool // sent without the key
}

// do sends a request, repeats it as far as that is safe, and returns the response's body.
func (c *Console) do(ctx context.Context, r request) ([]byte, error) {
	var body []byte
	if r.body != nil {
		var err error
		if body, err = json.Marshal(r.body); err != nil {
			return nil, fmt.Errorf("encoding the request: %w", err)
		}
	}

	policy := retrypolicy.NewBuilder[[]byte]().
		HandleIf(func(_ []byte, err error) bool { return retryable(err, r.idempotent) }).
		AbortIf(func([]byte, error) bool { return ctx.Err() != nil }).
		WithMaxRetries(maxRetries).WithBackoff(c.pause, max(maxPause, 2*c.pause)).WithJitterFactor(0.2).
		WithDelayFunc(func(e failsafe.ExecutionAttempt[[]byte]) time.Duration { return retryDelay(e.LastError()) }).
		ReturnLastFailure().Build()

	out, err := failsafe.With(policy).WithContext(ctx).Get(func() ([]byte, error) { return c.doOnce(ctx, r, body) })
	if err != nil && ctx.Err() != nil {
		err = errors.Join(ctx.Err(), err)
	}

	return out, err
}

// retryable reports whether a failed request may be repeated.
func retryable(err error, idempotent bool) bool {
	if no, ok := errors.AsType[*Refusal](err); ok {
		return no.Status == http.StatusTooManyRequests || idempotent && no.temporary()
	}
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		return true // it was not sent
	}
	return idempotent && errors.Is(err, ErrUnreachable)
}

// retryDelay returns the delay that the API asked for, or -1.
func retryDelay(err error) time.Duration {
	if no, ok := errors.AsType[*Refusal](err); ok && no.retryAfter > 0 {
		return no.retryAfter
	}
	return -1
}

// doOnce sends a request without repetition.
func (c *Console) doOnce(ctx context.Context, r request, body []byte) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, cmp.Or(r.base, c.base)+r.path, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("making the request: %w", err)
	}
	if !r.anonymous {
		req.Header.Set("x-api-key", c.key)
	}

	req.Header.Set("Accept", "application/json")
	if body != nil {
		req.Header.Set("Content-Type", "application/json")
	}

	resp, err := c.client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	defer resp.Body.Close()
	out, err := io.ReadAll(io.LimitReader(resp.Body, maxResponse+1))
	switch {
	case resp.StatusCode < 200 || resp.StatusCode > 299: // an incomplete body still counts
		return nil, refusal(resp, out)
	case err != nil:
		return nil, fmt.Errorf("%w: reading the answer: %w", ErrUnreachable, err)
	case len(out) > maxResponse:
		return nil, fmt.Errorf("%w: more than %d bytes", ErrResponse, maxResponse)
	}

	return out, nil
}

func refusal(resp *http.Response, body []byte) *Refusal {
	no := &Refusal{Status: resp.StatusCode}
	no.Code, no.Message = parseError(body)
	if no.Message == "" {
		no.Message = http.StatusText(resp.StatusCode)
	}
	if resp.StatusCode == http.StatusTooManyRequests || resp.Header.Get("Retry-After") != "" {
		wait, _ := httpclient.ParseRetryAfter(resp.Header.Get("Retry-After"), time.Now())
		no.retryAfter = min(max(wait, minRetryAfter), maxRetryAfter)
	}
	return no
}

// Create creates a deployment from an SDL and the values of the secrets that it refers to; the API's wallet signs.
// Akash's Console funds it from the account's credits and ignores the deposit, which is in US dollars.
// If the response is lost it returns ErrLost: the deployment may exist.
func (c *Console) Create(ctx context.Context, sdl string, deposit float64, secrets map[string]string) (*Created, error) {
	data := map[string]any{"sdl": sdl, "deposit": deposit}
	if len(secrets) > 0 {
		sealed, err := c.seal(ctx, secrets, sdl)
		if err != nil {
			return nil, err
		}
		data["sealedSecrets"] = sealed
	}

	out, err := c.do(ctx, request{method: http.MethodPost, path: "/v1/deployments", body: map[string]any{"data": data}})
	hideCredentials(err, sdl, secrets)
	if err == nil {
		var made *Created
		if made, err = parseCreated(out); err == nil {
			return made, nil
		}
	}
	no, refused := errors.AsType[*Refusal](err)
	dial, unsent := errors.AsType[*net.OpError](err)
	if refused && (no.Status < 500 || no.Status == http.StatusNotImplemented) || unsent && dial.Op == "dial" {
		return nil, err
	}
	return nil, fmt.Errorf("%w: %w", ErrLost, err)
}

// seal encrypts secrets to the API's current key. The seal is valid with that SDL alone, unless it is "".
func (c *Console) seal(ctx context.Context, secrets map[string]string, sdl string) (string, error) {
	out, err := c.do(ctx, request{method: http.MethodGet, path: "/v1/sdl-secrets-context", idempotent: true})
	if err != nil {
		return "", fmt.Errorf("asking for the key to seal secrets with: %w", err)
	}
	key, err := parseSealingKey(out)
	if err != nil {
		return "", err
	}
	return key.seal(secrets, sdl, time.Now())
}

// Deployments returns the account's deployments. Akash's Console lists the active ones alone.
func (c *Console) Deployments(ctx context.Context) ([]DeploymentInfo, error) {
	var all []DeploymentInfo
	for page := range maxPages {
		out, err := c.do(ctx, request{method: http.MethodGet, path: fmt.Sprintf("/v1/deployments?skip=%d&limit=%d", page*pageSize, pageSize), idempotent: true})
		if err != nil {
			return nil, err
		}

		lots, more, err := parseDeploymentInfos(out)
		if err != nil {
			return nil, err
		}

		if all = append(all, lots...); !more || len(lots) == 0 {
			return all, nil
		}
	}

	return nil, fmt.Errorf("%w: more than %d deployments in one account", ErrResponse, maxPages*pageSize)
}

// Deployment returns one deployment, with the provider's status of its lease.
func (c *Console) Deployment(ctx context.Context, dseq string) (*DeploymentInfo, error) {
	out, err := c.getDeployment(ctx, dseq)
	if err != nil {
		return nil, err
	}
	return parseDeploymentInfo(out, dseq)
}

// getDeployment returns the answer about a deployment. Its ErrGone is also an ErrNotVisible.
func (c *Console) getDeployment(ctx context.Context, dseq string) ([]byte, error) {
	out, err := c.get(ctx, "/v1/deployments/"+url.PathEscape(dseq))
	if errors.Is(err, ErrGone) {
		return nil, notVisible(fmt.Errorf("deployment %s: %w", dseq, err))
	}
	return out, err
}

// get returns the body of the answer to a GET request.
func (c *Console) get(ctx context.Context, path string) ([]byte, error) {
	return c.do(ctx, request{method: http.MethodGet, path: path, idempotent: true})
}

// Bids returns the providers' bids for a deployment.
func (c *Console) Bids(ctx context.Context, dseq string) ([]Bid, error) {
	out, err := c.do(ctx, request{method: http.MethodGet, path: "/v1/bids?dseq=" + url.QueryEscape(dseq), idempotent: true})
	if err != nil {
		return nil, err
	}
	return parseBids(out, dseq)
}

// Lease accepts a bid and sends the manifest to the provider. It is idempotent: if there is a lease, only the manifest is sent.
func (c *Console) Lease(ctx context.Context, manifest string, of LeaseID) (*DeploymentInfo, error) {
	return c.deploymentInfo(ctx, of.DSeq, request{method: http.MethodPost, path: "/v1/leases", idempotent: true, body: map[string]any{
		"manifest": manifest, "leases": []any{map[string]any{"dseq": of.DSeq, "gseq": of.GSeq, "oseq": of.OSeq, "provider": of.Provider}},
	}})
}

// Remove closes a deployment and its lease. The volume is deleted with them.
func (c *Console) Remove(ctx context.Context, dseq string) error {
	out, err := c.do(ctx, request{method: http.MethodDelete, path: "/v1/deployments/" + url.PathEscape(dseq), idempotent: true})
	if err != nil {
		return err
	}
	return parseRemoved(out)
}

func (c *Console) deploymentInfo(ctx context.Context, dseq string, r request) (*DeploymentInfo, error) {
	out, err := c.do(ctx, r)
	if err != nil {
		return nil, err
	}
	return parseDeploymentInfo(out, dseq)
}

// providerURL returns a provider's address as the chain has it.
func (c *Console) providerURL(ctx context.Context, provider string) (*url.URL, error) {
	out, err := c.getProvider(ctx, provider)
	if err != nil {
		return nil, err
	}
	return parseProvider(out)
}

// getProvider returns the Console's record of a provider.
func (c *Console) getProvider(ctx context.Context, provider string) ([]byte, error) {
	return c.do(ctx, request{
		method: http.MethodGet, path: "/v1/providers/" + url.PathEscape(provider), idempotent: true, anonymous: true,
	})
}
