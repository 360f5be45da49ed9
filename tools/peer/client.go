package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// pollEvery is the pause between two requests for something that has not happened yet.
	pollEvery = 25 * time.Millisecond
	// retryAfter is the pause before transactions are submitted again.
	retryAfter = 10 * time.Millisecond
	// maxAnswer is more than a full block of 4 MiB takes in base64.
	maxAnswer = 16 << 20
	// blocksPerPage is the most that the method blockchain returns.
	blocksPerPage = 20
)

// errRefused means that the application has refused a transaction, which no valid run has.
var errRefused = errors.New("the application refused a transaction")

// A client calls the JSON-RPC methods of a validator. It decodes only the fields that a run needs, because the load
// shares the processors with the validators.
type client struct {
	url  string
	http *http.Client
}

func newClient(url string) *client {
	return &client{url: url, http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: maxCallers}}}
}

type request struct {
	Version string `json:"jsonrpc"`
	ID      int    `json:"id"`
	Method  string `json:"method"`
	Params  any    `json:"params"`
}

type answer[T any] struct {
	ID     int
	Error  *struct{ Data string }
	Result T
}

// post sends one request or a list of them, and returns the body of the answer.
func (c *client) post(ctx context.Context, requests any) ([]byte, error) {
	body, err := json.Marshal(requests)
	if err != nil {
		return nil, err
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}

	response, err := c.http.Do(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	return io.ReadAll(io.LimitReader(response.Body, maxAnswer))
}

// await calls a method until it has a result.
func await[T any](ctx context.Context, c *client, method string, params any) (T, error) {
	for {
		var a answer[T]
		body, err := c.post(ctx, request{Version: "2.0", Method: method, Params: params})
		if err == nil {
			err = json.Unmarshal(body, &a)
		}
		if err == nil && a.Error != nil {
			err = errors.New(a.Error.Data)
		}
		if err == nil {
			return a.Result, nil
		}

		if ended := pause(ctx, pollEvery); ended != nil {
			return a.Result, fmt.Errorf("calling %s at %s: %w", method, c.url, errors.Join(ended, err))
		}
	}
}

// submit repeats transactions until the mempool has all of them. It refuses them while it rechecks.
func (c *client) submit(ctx context.Context, txs [][]byte) error {
	for {
		left, err := c.broadcast(ctx, txs)
		if len(left) == 0 {
			return err
		}
		if ended := pause(ctx, retryAfter); ended != nil {
			return fmt.Errorf("submitting to %s: %w", c.url, errors.Join(ended, err))
		}

		txs = left
	}
}

// broadcast submits transactions in one request. It returns those that have to be submitted again.
func (c *client) broadcast(ctx context.Context, txs [][]byte) (left [][]byte, err error) {
	requests := make([]request, len(txs))
	for i, tx := range txs {
		requests[i] = request{Version: "2.0", ID: i, Method: "broadcast_tx_sync", Params: map[string][]byte{"tx": tx}}
	}

	body, err := c.post(ctx, requests)
	if err != nil {
		return txs, err
	}

	if !bytes.HasPrefix(body, []byte("[")) { // A list of one has a bare answer.
		body = slices.Concat([]byte("["), body, []byte("]"))
	}
	var answers []answer[struct{ Code int }]
	if err := json.Unmarshal(body, &answers); err != nil {
		return txs, err
	}

	for _, a := range answers {
		switch {
		case a.ID < 0 || a.ID >= len(txs):
			return nil, fmt.Errorf("%s did not accept the request: %.200s", c.url, body)
		case a.Result.Code != 0:
			return nil, errRefused
		case a.Error != nil && !strings.Contains(a.Error.Data, "already"):
			left = append(left, txs[a.ID])
		}
	}
	return left, nil
}

// A blockMeta has the height of a block and the number of its transactions.
type blockMeta struct {
	Header struct {
		Height int `json:"height,string"`
	}
	Txs int `json:"num_txs,string"`
}

// follow reads the stored blocks in order until done returns true, and returns the height of that block.
func (c *client) follow(ctx context.Context, done func(blockMeta) bool) (int, error) {
	type page struct {
		Blocks []blockMeta `json:"block_metas"`
	}
	for height := 0; ; {
		params := map[string]string{"minHeight": strconv.Itoa(height + 1), "maxHeight": strconv.Itoa(height + blocksPerPage)}
		p, err := await[page](ctx, c, "blockchain", params) // It fails until there is a new block.
		if err != nil {
			return 0, err
		}

		for _, b := range slices.Backward(p.Blocks) {
			height = b.Header.Height
			if done(b) {
				return height, nil
			}
		}
	}
}

// lastTransaction returns the last transaction of a block.
func (c *client) lastTransaction(ctx context.Context, height int) ([]byte, error) {
	type result struct {
		Block struct{ Data struct{ Txs [][]byte } }
	}
	r, err := await[result](ctx, c, "block", map[string]string{"height": strconv.Itoa(height)})
	if err != nil {
		return nil, err
	}

	txs := r.Block.Data.Txs
	if len(txs) == 0 {
		return nil, fmt.Errorf("block %d of %s is empty", height, c.url)
	}
	return txs[len(txs)-1], nil
}

// awaitIndexed waits until the validator finds a transaction by its hash, which it can only after executing it.
func (c *client) awaitIndexed(ctx context.Context, tx []byte) error {
	hash := sha256.Sum256(tx)
	_, err := await[struct{}](ctx, c, "tx", map[string][]byte{"hash": hash[:]})
	return err
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
