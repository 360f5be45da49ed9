package rpc

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

// Bounds of one answer.
const (
	maxAnswer     = 64 << 20 // in bytes; 100 full pages in base64 are 9 MB
	maxRefusal    = 1 << 10  // in bytes; a longer answer is not examined for a rate limit
	maxRetryAfter = 2 * time.Minute
)

// answerError is an error that an endpoint answered. Its text is that of the endpoint, where
// solana-go prints a structure with its address in memory.
type answerError struct {
	said   *jsonrpc.RPCError
	status int // status is the HTTP status. It can be 0 unless that is above 400.
}

func (e *answerError) Error() string {
	return fmt.Sprintf("answer %d: %s", e.said.Code, e.said.Message)
}
func (e *answerError) Unwrap() error { return e.said }

// limitError is an endpoint's refusal of a request for a rate limit.
type limitError struct {
	err        error
	retryAfter time.Duration // retryAfter is 0 if the endpoint names no time.
	ofMethod   bool          // ofMethod is set if the endpoint says that the limit is that of one method.
	strayPause time.Duration // strayPause is set by the budget if only the refused request has to wait.
}

func (e *limitError) Error() string { return e.err.Error() }
func (e *limitError) Unwrap() error { return e.err }

// transport is an HTTP client that counts requests and bounds answers. Whoever reads the answer, it
// turns a rate limit into a limitError, and a gateway's HTTP status into an error.
type transport struct {
	client *http.Client
	calls  *meter
}

// Do is part of solana-go's HTTP client.
func (t *transport) Do(r *http.Request) (*http.Response, error) {
	t.calls.add()
	resp, err := t.client.Do(r)
	if err != nil {
		return nil, err
	}

	head, err := io.ReadAll(io.LimitReader(resp.Body, maxRefusal))
	if err == nil {
		err = refusalOf(resp.StatusCode, resp.Header.Get("Retry-After"), head)
	}
	if err != nil {
		_ = resp.Body.Close() // The first error is the one to report.
		return nil, err
	}

	resp.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(head), io.LimitReader(resp.Body, maxAnswer)), resp.Body}
	return resp, nil
}

// CloseIdleConnections is part of solana-go's HTTP client.
func (t *transport) CloseIdleConnections() { t.client.CloseIdleConnections() }

// refusalOf returns a *limitError if an answer is a rate limit, and another error if its status is
// above 400 or it refuses the commitment. Some providers pass Solana's own errors on with 400.
func refusalOf(status int, retryHeader string, body []byte) error {
	var answer struct{ Error *jsonrpc.RPCError }

	wait, _ := httpclient.ParseRetryAfter(retryHeader, time.Now())
	r := &limitError{retryAfter: min(wait, maxRetryAfter)}

	switch {
	case json.Unmarshal(body, &answer) == nil && answer.Error != nil && limits(answer.Error):
		r.err, r.ofMethod = &answerError{said: answer.Error}, strings.Contains(answer.Error.Message, "specific RPC call")
	case status == http.StatusTooManyRequests:
		r.err = statusError(status)
	case status <= http.StatusBadRequest && (answer.Error == nil || !namesCommitment(answer.Error)):
		return nil
	case answer.Error != nil && answer.Error.Message != "":
		return &answerError{said: answer.Error, status: status}
	default:
		return statusError(status)
	}
	return r
}

// readResponse decodes an answer, except for its result. Unlike solana-go, it ignores fields that it does not know.
func readResponse(r *http.Response) (*jsonrpc.RPCResponse, error) {
	var answer struct {
		JSONRPC string
		Result  json.RawMessage
		Error   *jsonrpc.RPCError
	}

	decoder := json.NewDecoder(r.Body)
	decoder.UseNumber()

	err := decoder.Decode(&answer)
	if err == nil && answer.JSONRPC == "" && answer.Result == nil && answer.Error == nil {
		err = errors.New("its answer is not JSON-RPC")
	}

	switch {
	case err != nil && r.StatusCode >= http.StatusBadRequest:
		return nil, statusError(r.StatusCode)
	case err != nil:
		return nil, fmt.Errorf("it does not answer as a Solana endpoint: %w", err)
	case string(answer.Result) == "null":
		answer.Result = nil
	}

	return &jsonrpc.RPCResponse{Result: []byte(answer.Result), Error: answer.Error}, nil
}

// statusError returns the error for an HTTP status that came without a JSON-RPC answer.
func statusError(status int) error {
	meaning := "and not as a Solana endpoint"
	if status == http.StatusTooManyRequests {
		meaning = "too many requests"
	}
	return jsonrpc.NewHTTPError(status, fmt.Errorf("it answers with status %d, %s", status, meaning))
}

// describe takes the Go method and the URL, which solana-go puts first, off the error of a request.
func describe(err error) error {
	if refusal, ok := errors.AsType[*limitError](err); ok {
		return refusal
	}
	if answer, ok := errors.AsType[*answerError](err); ok {
		return answer
	}

	if said, ok := errors.AsType[*jsonrpc.RPCError](err); ok {
		return &answerError{said: said}
	}

	if status, ok := errors.AsType[*jsonrpc.HTTPError](err); ok {
		return statusError(status.Code)
	}
	if failed, ok := errors.AsType[*url.Error](err); ok {
		return failed
	}
	if cause := errors.Unwrap(err); cause != nil && strings.HasPrefix(err.Error(), "rpc call ") {
		return fmt.Errorf("it does not answer as a Solana endpoint: %w", cause)
	}
	return err
}
