package load

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/memnet"
)

const (
	// postTimeout bounds one request, as the Go client does.
	postTimeout = 10 * time.Second
	// maxAnswer bounds an answer in bytes, at 4 KiB for each result of the longest list.
	maxAnswer = intent.MaxListLen << 12
)

// A poster submits lists by plain HTTP. It decodes only the codes of refusals, because the load generator shares the
// processors with the nodes that it measures.
type poster struct {
	http *http.Client
}

// newPoster returns a poster that keeps a connection to each node for each of its concurrent callers.
func newPoster(ctx context.Context, callers int) poster {
	direct := httpclient.NewTransport(httpclient.Options{DialContext: memnet.From(ctx).Dialer(0),
		MaxIdleConnsPerHost: callers})

	return poster{http: &http.Client{Transport: httpclient.NewNodeTransport(direct, http.ProxyFromEnvironment)}}
}

// post submits a list to the node at the base URL node, and does not retry. It returns a [client.Problem] if the
// node's response does not have one result for each intent.
func (p poster) post(ctx context.Context, node string, list []*intent.Signed) ([]client.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, postTimeout)
	defer cancel()

	encoded := bytes.NewReader(intent.EncodeList(list))

	request, err := http.NewRequestWithContext(ctx, http.MethodPost, node+"/api/intents", encoded)
	if err != nil {
		return nil, fmt.Errorf("submitting a list: %w", err)
	}

	request.Header.Set("Content-Type", "application/cbor")

	response, err := p.http.Do(request)
	if err != nil {
		return nil, fmt.Errorf("submitting a list: %w", err)
	}
	defer response.Body.Close()

	body, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return nil, fmt.Errorf("reading the answer to a list: %w", err)
	}

	return decodeResults(response.StatusCode, body, len(list))
}

// decodeResults returns the results in the answer to a list of count intents, with only their codes.
func decodeResults(status int, body []byte, count int) ([]client.Result, error) {
	var answer struct {
		Code    intent.Code
		Results []struct{ Code intent.Code }
	}

	if json.Unmarshal(body, &answer) != nil || len(answer.Results) != count {
		return nil, &client.Problem{StatusCode: status, Code: answer.Code}
	}

	results := make([]client.Result, count)
	for i, r := range answer.Results {
		results[i].Code = r.Code
	}

	return results, nil
}
