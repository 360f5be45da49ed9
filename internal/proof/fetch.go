package proof

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// maxBytes bounds the file that is read: a batch of 32 MiB with its certificates fits.
const maxBytes = 64 << 20

// Read reads a proof, and refuses input that is too large to be one.
func Read(r io.Reader) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	switch {
	case err != nil:
		return nil, fmt.Errorf("reading the proof: %w", err)
	case len(data) > maxBytes:
		return nil, usererr.Input.Errorf("it is larger than %d MiB, so it is neither a receipt nor a batch", maxBytes>>20)
	}
	return data, nil
}

// FetchBatch asks a node for a batch as a CAR file.
func FetchBatch(ctx context.Context, node *client.Client, batch string) ([]byte, error) {
	car, err := node.Batch(ctx, batch, true)
	if err != nil {
		return nil, err
	}
	defer car.Close()
	return Read(car)
}

// FetchReceipt asks a node for an intent with its receipt.
func FetchReceipt(ctx context.Context, node *client.Client, id intent.ID) ([]byte, error) {
	s, err := node.Intent(ctx, id)
	if err != nil {
		return nil, err
	}
	if s.Accepted == nil {
		return nil, fmt.Errorf("%w: no height has taken %s, so there is no receipt; its state is %s: "+
			"`paradox intent show` has the reason", usererr.Check, id, s.State)
	}
	return json.Marshal(s)
}
