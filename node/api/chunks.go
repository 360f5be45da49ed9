package api

import (
	"context"

	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

func (s *Server) registerChunks(o operations) {
	get(o, "/api/rounds/{height}/chunks", "getChunks", "rounds", "this node has not decided that height",
		func(ctx context.Context, in *HeightIn) (*wire.Chunks, error) {
			h, err := param.Height(string(in.Height))
			if err != nil {
				return nil, err
			}
			return s.backend.Chunks(ctx, h)
		})
}
