package api

import (
	"context"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// A generationText is a generation as a text, for the reason that a heightText is one.
type generationText string

// Schema implements huma.SchemaProvider.
func (generationText) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{Type: huma.TypeInteger, Format: "int64", Minimum: new(float64), Examples: []any{0}}
}

// registerVoids registers the list of voids and the evidence of each.
func (s *Server) registerVoids(o operations) {
	get(o, "/api/voids", "listVoids", "rounds", "", func(ctx context.Context, in *Paging) (*wire.Voids, error) {
		return paged(*in, func(p wire.Page) (*wire.Voids, error) { return s.backend.Voids(ctx, p) })
	})

	type voidIn struct {
		HeightIn
		Generation generationText `path:"generation"`
	}

	get(o, "/api/voids/{height}/{generation}", "getVoid", "rounds", "this node has seen no such void",
		func(ctx context.Context, in *voidIn) (*wire.VoidEvidence, error) {
			height, err := param.Height(string(in.Height))
			if err != nil {
				return nil, err
			}
			generation, err := strconv.ParseUint(string(in.Generation), 10, 32)
			if err != nil {
				return nil, problem.BadParameter("generation", "generation must be a number of 0 or more",
					"GET /api/voids lists the heights with their generations.")
			}
			return s.backend.VoidEvidence(ctx, height, uint32(generation))
		})
}
