package api

import (
	"context"
	"net/http"
	"reflect"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

const typeCAR = "application/vnd.ipld.car"

// carTime is how long a batch may take to be sent: 32 MiB over a slow line.
const carTime = 10 * time.Minute

// carBytes is what a download holds beside the block that it is sending and the root, for which the backend charges.
const carBytes = 256 << 10

type batchIn struct {
	CID    string `path:"cid" example:"bafyreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy"`
	Format string `query:"format" enum:"json,car"`
	Paging
}

// registerBatch registers the one path that answers either JSON or a CAR file.
func (s *Server) registerBatch(o operations) {
	op := o.operation(http.MethodGet, "/api/batches/{cid}", "getBatch", "rounds")
	schema := o.api.OpenAPI().Components.Schemas.Schema(reflect.TypeFor[wire.Batch](), true, "Batch")
	op.Responses["200"] = &huma.Response{Description: "The batch", Content: map[string]*huma.MediaType{
		typeJSON: {Schema: schema}, typeCAR: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}}}
	huma.Register(o.api, op, func(ctx context.Context, in *batchIn) (*huma.StreamResponse, error) {
		if _, err := cid.Decode(in.CID); err != nil || len(in.CID) > param.MaxCID {
			return nil, problem.BadParameter("cid", "cid is not a valid CID",
				"Use a CID from /api/rounds, such as bafyrei….")
		}
		if err := param.OneOf("format", in.Format, "json", "car"); err != nil {
			return nil, err
		}
		if in.Format == "car" {
			return &huma.StreamResponse{Body: func(hc huma.Context) { s.sendCAR(hc, in.CID) }}, nil
		}

		b, err := paged(in.Paging, func(p wire.Page) (*wire.Batch, error) { return s.backend.Batch(ctx, in.CID, p) })
		if err != nil {
			return nil, s.asProblem(err, noBatch)
		}
		return &huma.StreamResponse{Body: func(hc huma.Context) {
			hc.SetHeader("Content-Type", typeJSON)
			hc.SetStatus(http.StatusOK)
			_ = o.api.Marshal(hc.BodyWriter(), typeJSON, b) // the client has gone if this fails
		}}, nil
	})
}

const noBatch = "this node has no such batch"

// carWriter sends headers with the first bytes, so that an error before them can still be a problem.
type carWriter struct {
	w     http.ResponseWriter
	cid   string
	begun bool
}

func (c *carWriter) Write(b []byte) (int, error) {
	if !c.begun {
		c.begun = true
		c.w.Header().Set("Content-Type", typeCAR+"; version=1")
		c.w.Header().Set("Content-Disposition", `attachment; filename="`+c.cid+`.car"`)
		c.w.WriteHeader(http.StatusOK)
	}
	return c.w.Write(b)
}

// sendCAR sends a batch's blocks. An error in the middle breaks the connection: half a file must not look whole.
func (s *Server) sendCAR(hc huma.Context, cid string) {
	r, w := humago.Unwrap(hc)
	out := http.NewResponseController(w)
	until := time.Now().Add(carTime)
	if out.SetWriteDeadline(until) != nil || out.SetReadDeadline(until) != nil {
		panic(http.ErrAbortHandler)
	}

	overload.Hold(r.Context(), carBytes)

	if s.budget.IsOverdrawn() { // Downloads that are reading their blocks cannot be evicted.
		problem.Write(w, limited(time.Second))
		return
	}

	c := &carWriter{w: w, cid: cid}
	err := s.backend.BatchCAR(r.Context(), cid, c)
	if err == nil {
		return
	}

	if c.begun {
		s.log.Debug("a batch was not sent whole", "cid", cid, "err", err)
		panic(http.ErrAbortHandler)
	}

	problem.Write(w, s.asProblem(err, noBatch))
}
