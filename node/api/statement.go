package api

import (
	"context"

	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

type statementIn struct {
	HeightIn
	Key string `path:"key"`
	Paging
}

func (s *Server) registerStatement(o operations) {
	get(o, "/api/rounds/{height}/wallets/{key}", "getStatement", "rounds",
		"this node has not decided that height, or no longer has its batch",
		func(ctx context.Context, in *statementIn) (*wire.Statement, error) {
			h, err := param.Height(string(in.Height))
			if err != nil {
				return nil, err
			}
			key, err := param.Key("key", in.Key)
			if err != nil {
				return nil, err
			}
			return paged(in.Paging, func(p wire.Page) (*wire.Statement, error) { return s.backend.Statement(ctx, h, key, p) })
		})
}
