package akash

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// probeTimeout bounds the attempt to reach an ingress over HTTPS. A provider may drop such packets.
const probeTimeout = 5 * time.Second

// apiURLs returns the addresses of a node's API, with https where the ingress has a valid certificate.
// The provider's own names come first, since the operator's domain may still point to another node.
func (c *Console) apiURLs(ctx context.Context, svc Service, hosts []string) []string {
	slices.SortStableFunc(hosts, func(a, b string) int {
		return cmp.Compare(boolToInt(svc.accepts(a)), boolToInt(svc.accepts(b)))
	})

	urls := make([]string, len(hosts))
	var probes sync.WaitGroup
	for i, host := range hosts {
		probes.Go(func() { urls[i] = c.scheme(ctx, host) + host })
	}
	probes.Wait()

	return urls
}

// accepts reports whether host is one of the operator's own domains.
func (svc Service) accepts(host string) bool {
	return slices.ContainsFunc(svc.Expose, func(e Expose) bool {
		return slices.ContainsFunc(e.Accept, func(domain string) bool { return strings.EqualFold(domain, host) })
	})
}

// scheme returns "https://" if a browser would accept the host's certificate, and "http://" otherwise.
func (c *Console) scheme(ctx context.Context, host string) string {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodHead, "https://"+host+"/livez", nil)
	if err != nil || c.Practice() && !isLoopback(req.URL.Hostname()) {
		return "http://"
	}

	resp, err := c.client.Do(req)
	if err != nil {
		return "http://"
	}
	resp.Body.Close()

	return "https://"
}

// getFromNode returns the status line and the body of a node's answer.
func (c *Console) getFromNode(ctx context.Context, url string) (status string, body []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", nil, err
	}

	// This request carries no key, so it may follow an ingress's redirect.
	resp, err := (&http.Client{Transport: c.client.Transport}).Do(req)
	if err != nil {
		return "", nil, err
	}
	defer resp.Body.Close()
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxHealth))

	return resp.Status, body, err
}

// NetworkFile returns what a deployed node serves as its network file.
func (c *Console) NetworkFile(ctx context.Context, h *Health) ([]byte, error) {
	if len(h.URLs) == 0 {
		return nil, ErrNotReady
	}

	_, body, err := c.getFromNode(ctx, h.URLs[0]+"/network.json")
	return body, err
}
