package query

import (
	"context"

	"github.com/phantom-paradox/paradox/wire"
)

// Chunks returns the certificate and the chunks of a decided height.
func (rd *Reader) Chunks(_ context.Context, height uint64) (*wire.Chunks, error) {
	k, err := rd.round(height)
	if err != nil {
		return nil, err
	}

	out := &wire.Chunks{Certificate: k.rec.Certificate.Encode(), Chunks: make([]wire.Hex, len(k.rec.Chunks))}
	for i, chunk := range k.rec.Chunks {
		out.Chunks[i] = append(wire.Hex{}, chunk...)
	}
	return out, nil
}
