package akash

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/gorilla/websocket"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// DefaultChain is the REST endpoint of Akash's chain that Akash's own Console uses.
const DefaultChain = "https://rpc.akt.dev/rest"

// providerHandshake bounds the opening of a stream, including the lookup of the provider's certificate.
const providerHandshake = 45 * time.Second

// ErrImpostor means that whoever answers at a provider's address has not proven to be that provider.
var ErrImpostor = errors.New("the provider's certificate cannot be verified")

// A stream is a request for one of a provider's WebSockets.
type stream struct {
	lease   LeaseID
	scope   string // scope is the last element of the path, and the one permission of the token.
	service string // service is the name in the token, if the caller knows it.
	query   url.Values
	life    time.Duration // life is how long the token is valid.
	refusal error         // refusal is the sentinel of a provider that does not open the stream.
}

// open opens a stream. The connection is closed when ctx ends or release is called.
func (c *Console) open(ctx context.Context, s stream) (conn *websocket.Conn, release func(), err error) {
	host, err := c.providerURL(ctx, s.lease.Provider)
	if err != nil {
		return nil, nil, err
	}
	token, err := c.token(ctx, s)
	if err != nil {
		return nil, nil, err
	}

	config := c.providerTLS(ctx, s, host)
	u := url.URL{
		Scheme: "wss", Host: host.Host, RawQuery: s.query.Encode(),
		Path: fmt.Sprintf("/lease/%s/%d/%d/%s", s.lease.DSeq, s.lease.GSeq, s.lease.OSeq, s.scope),
	}
	dialer := websocket.Dialer{
		Proxy: http.ProxyFromEnvironment, HandshakeTimeout: providerHandshake, TLSClientConfig: config,
	}

	//nolint:bodyclose // The dialer has read what there is.
	conn, resp, err := dialer.DialContext(ctx, u.String(), http.Header{"Authorization": {"Bearer " + token}})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil, nil, ctx.Err()
	case errors.Is(err, ErrImpostor):
		return nil, nil, err
	case resp != nil:
		return nil, nil, usererr.Advise(
			fmt.Errorf("%w: %s says %d %s", s.refusal, host.Host, resp.StatusCode, http.StatusText(resp.StatusCode)),
			usererr.Command("check that the node has started", "akash", "status"))
	default:
		return nil, nil, fmt.Errorf("%w: %s", s.refusal, printable(err.Error()))
	}

	closed := make(chan struct{})
	stop := context.AfterFunc(ctx, func() { conn.Close(); close(closed) })

	return conn, func() {
		if !stop() {
			<-closed
		}

		conn.Close()
	}, nil
}

// providerTLS returns the configuration for a connection to a stream's provider at host.
func (c *Console) providerTLS(ctx context.Context, s stream, host *url.URL) *tls.Config {
	return &tls.Config{
		InsecureSkipVerify: true, // Most providers sign their own certificates.
		VerifyConnection: func(state tls.ConnectionState) error {
			return c.verifyProvider(ctx, s.lease.Provider, host.Hostname(), state.PeerCertificates)
		},
	}
}

// token returns a JWT that the account's wallet has signed, and that permits one stream's scope for one
// deployment. The Console gives no wider token to the key of a project. The claims follow chain-sdk's
// specs/jwt-schema.json, which demands the name of a service, although no provider compares it.
func (c *Console) token(ctx context.Context, s stream) (string, error) {
	dseq, err := strconv.ParseUint(s.lease.DSeq, 10, 64)
	if err != nil {
		return "", fmt.Errorf("the deployment's number: %w", err)
	}

	permission := map[string]any{"provider": s.lease.Provider, "access": "granular", "deployments": []any{
		map[string]any{"dseq": dseq, "scope": []string{s.scope}, "services": []string{cmp.Or(s.service, "node")}},
	}}

	out, err := c.do(ctx, request{
		method: http.MethodPost, path: "/v1/create-jwt-token", idempotent: true,
		body: map[string]any{"data": map[string]any{
			"ttl":    int(s.life / time.Second),
			"leases": map[string]any{"access": "granular", "permissions": []any{permission}},
		}},
	})
	if err != nil {
		return "", err
	}

	return parseToken(out)
}

// verifyProvider accepts what Akash's own provider proxy accepts: a certificate for the provider's host
// from a public authority, or one that the provider has published on the chain.
func (c *Console) verifyProvider(ctx context.Context, provider, host string, certs []*x509.Certificate) error {
	leaf, options := certs[0], x509.VerifyOptions{DNSName: host, Intermediates: x509.NewCertPool()}
	for _, cert := range certs[1:] {
		options.Intermediates.AddCert(cert)
	}
	if _, err := leaf.Verify(options); err == nil {
		return nil
	}

	if now := time.Now(); now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		return fmt.Errorf("%w: it is not valid at this time", ErrImpostor)
	}

	query := url.Values{
		"filter.owner": {provider}, "filter.serial": {leaf.SerialNumber.String()}, "filter.state": {"valid"},
	}
	out, err := c.do(ctx, request{
		method: http.MethodGet, base: c.chain, path: "/akash/cert/v1/certificates/list?" + query.Encode(),
		idempotent: true, anonymous: true,
	})
	if err != nil {
		return fmt.Errorf("%w: the chain's endpoint %s does not list certificates; --chain-api names another",
			ErrImpostor, c.chain)
	}
	if !published(out, leaf.Raw) {
		return fmt.Errorf("%w: %s has not published the one that %s shows; nothing was sent", ErrImpostor, provider, host)
	}

	return nil
}

// published reports whether the chain's list has a certificate, in DER, as a valid one.
func published(list, der []byte) bool {
	var l struct {
		Certificates []struct {
			Certificate struct {
				State string `json:"state"`
				PEM   []byte `json:"cert"`
			} `json:"certificate"`
		} `json:"certificates"`
	}
	if json.Unmarshal(list, &l) != nil {
		return false
	}

	for _, e := range l.Certificates {
		block, _ := pem.Decode(e.Certificate.PEM)
		if block != nil && e.Certificate.State == "valid" && bytes.Equal(block.Bytes, der) {
			return true
		}
	}

	return false
}
