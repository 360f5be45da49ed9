package client

import (
	"net/http"
	"strings"
)

// A queryTransport adds the query of a node's address, in which a proxy can take a key, to the requests to that node.
// The rest of the client never sees the query, so no error or link has it.
type queryTransport struct {
	next http.RoundTripper
	// queries has the query of each node, which can be empty, by its base URL.
	queries map[string]string
}

// withQueries returns next itself if no node has a query.
func withQueries(next http.RoundTripper, queries map[string]string) http.RoundTripper {
	for _, query := range queries {
		if query != "" && next != nil {
			return &queryTransport{next: next, queries: queries}
		}
	}

	return next
}

func (t *queryTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	var found string

	for node := range t.queries {
		if len(node) > len(found) && strings.HasPrefix(r.URL.String(), node+"/") {
			found = node
		}
	}

	if query := t.queries[found]; query != "" {
		r = r.Clone(r.Context())
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+query, "&")
	}

	return t.next.RoundTrip(r)
}

// CloseIdleConnections is called by the client's Close.
func (t *queryTransport) CloseIdleConnections() {
	(&http.Client{Transport: t.next}).CloseIdleConnections()
}
