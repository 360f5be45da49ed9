package api

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/phantom-paradox/paradox/wire"
)

// The endpoints of the committee: approvals of changes, and evidence against members.

// maxApproval bounds the body of an approval or a statement: the longest has 640 bytes.
const maxApproval = 1 << 10

// registerCommittee registers the evidence, and the paths that take what operators have signed.
func (s *Server) registerCommittee(o operations) {
	get(o, "/api/evidence", "getEvidence", "node", "",
		func(ctx context.Context, _ *none) (*wire.EvidenceList, error) { return s.backend.Evidence(ctx) })
	postSigned(o, "/api/members/approvals", "approveChange", Backend.Approve,
		"an approval in canonical dag-cbor, as paradox network admit, remove and amend make it")
	postSigned(o, "/api/successor/statements", "nameSuccessor", Backend.NameSuccessor,
		"a statement in canonical dag-cbor, as paradox network successor makes it")
}

// postSigned registers a path that passes a signed dag-cbor body to the backend; what describes it.
func postSigned[O any](
	o operations, path, id string, add func(Backend, context.Context, []byte) (*O, error), what string,
) {
	op := o.operation(http.MethodPost, path, id, "node")
	op.DefaultStatus = http.StatusAccepted
	op.MaxBodyBytes = maxApproval
	huma.Register(o.api, op, func(ctx context.Context, in *rawIn) (*body[O], error) {
		out, err := add(o.s.backend, ctx, in.RawBody)
		if err != nil {
			return nil, o.s.asProblem(err, "")
		}
		return &body[O]{out}, nil
	})

	o.api.OpenAPI().Paths[path].Post.RequestBody = cborBody(what)
}
