package api

import (
	"context"

	"github.com/phantom-paradox/paradox/node/api/internal/param"
	"github.com/phantom-paradox/paradox/wire"
)

// A ChunksBackend also hands out what it takes to settle a height.
type ChunksBackend interface {
	// Chunks returns the certificate and the chunks of a decided height.
	Chunks(ctx context.Context, height uint64) (*wire.Chunks, error)
}

func (s *Server) registerChunks(o operations) {
	get(o, "/api/rounds/{height}/chunks", "getChunks", "rounds", "this node has not decided that height",
		func(ctx context.Context, in *HeightIn) (*wire.Chunks, error) {
			h, err := param.Height(string(in.Height))
			if err != nil {
				return nil, err
			}
			b, ok := s.backend.(ChunksBackend)
			if !ok {
				return nil, wire.ErrNotFound
			}
			return b.Chunks(ctx, h)
		})
}
