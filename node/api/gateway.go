package api

import (
	"bytes"
	"context"
	"errors"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// The gateway serves the raw blocks of https://specs.ipfs.tech/http-gateways/trustless-gateway/. It follows no link,
// because each batch links to the whole history before it.

const (
	gatewayRoute = "/ipfs/"
	typeBlock    = "application/vnd.ipld.raw"
	// probeCID is the empty inline block, with which clients test a gateway. No other inline block is served, because
	// that would echo a stranger's bytes.
	probeCID = "bafkqaaa"

	gatewayRemedy = "Ask for /ipfs/CID?format=raw, or for /api/batches/CID?format=car to get a batch with its bundles."
)

// A BlockReader returns a block from the node's own store, or ErrNotFound. It asks no peer and no gateway, so nodes
// that name each other as gateways cannot loop.
type BlockReader func(ctx context.Context, id cid.Cid) ([]byte, error)

// describeGateway adds the gateway's operation to the document.
func describeGateway(o operations) {
	op := o.operation(http.MethodGet, gatewayRoute+"{cid}", "getBlock", "rounds")
	op.Parameters = []*huma.Param{
		{Name: "cid", In: "path", Required: true, Example: probeCID, Schema: &huma.Schema{Type: huma.TypeString}},
		{Name: "format", In: "query", Schema: &huma.Schema{Type: huma.TypeString, Enum: []any{"raw"}}},
	}

	block := map[string]*huma.MediaType{typeBlock: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}}
	op.Responses["200"] = &huma.Response{Description: "The block", Content: block}
	op.Responses["206"] = &huma.Response{Description: "A range of the block", Content: block}
	op.Responses["304"] = &huma.Response{Description: "The client has the block"}

	o.api.OpenAPI().AddOperation(&op)
}

func (s *Server) registerGateway(read BlockReader) {
	if read == nil {
		read = func(context.Context, cid.Cid) ([]byte, error) { return nil, wire.ErrNotFound }
	}

	s.mux.HandleFunc("GET "+gatewayRoute+"{cid}", func(w http.ResponseWriter, r *http.Request) {
		s.serveBlock(w, r, read)
	})

	noPath := func(w http.ResponseWriter, _ *http.Request) {
		problem.Write(w, problem.BadParameter("cid", "this gateway takes one CID and no path", gatewayRemedy))
	}
	s.mux.HandleFunc("GET "+gatewayRoute, noPath)
	s.mux.HandleFunc("GET /ipfs", noPath)
}

func (s *Server) serveBlock(w http.ResponseWriter, r *http.Request, read BlockReader) {
	h := w.Header()
	h.Set("Vary", "Accept")

	id, err := parseBlockCID(r.PathValue("cid"))
	if err != nil {
		problem.Write(w, problem.BadParameter("cid", "cid is not a valid CID", "Use a CID from /api/rounds."))

		return
	}

	if !wantsRawBlock(r) {
		problem.Write(w, problem.BadParameter("format", "this gateway serves only raw blocks", gatewayRemedy))

		return
	}

	name := id.String()

	var data []byte
	if name != probeCID {
		if data, err = read(r.Context(), id); err != nil {
			problem.Write(w, s.asProblem(err, "this node has no such block; only an archive keeps old ones"))

			return
		}
	}

	// Strangers choose bytes of blocks, and this is the origin of the wallet page, so a browser must never show one.
	h.Set("Content-Type", typeBlock)
	h.Set("Content-Disposition", `attachment; filename="`+name+`.bin"`)
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	h.Set("Etag", `"`+name+`.raw"`)
	h.Set("Cache-Control", "public, max-age=29030400, immutable")
	h.Set("Access-Control-Expose-Headers", "Content-Range, Etag")

	// Several ranges get the whole block, because a multipart answer can be many times larger.
	if strings.Contains(r.Header.Get("Range"), ",") {
		r = r.Clone(r.Context())
		r.Header.Del("Range")
	}

	overload.Hold(r.Context(), len(data))
	http.ServeContent(&blockWriter{ResponseWriter: w}, r, "", time.Time{}, bytes.NewReader(data))
}

// parseBlockCID checks the length first, because some bases take quadratic time to decode.
func parseBlockCID(text string) (cid.Cid, error) {
	if len(text) > param.MaxCID {
		return cid.Undef, errors.New("the CID is too long")
	}

	return cid.Decode(text)
}

// wantsRawBlock reports whether the query asks for a raw block or, if it names no format, the Accept header does.
func wantsRawBlock(r *http.Request) bool {
	if format := r.URL.Query().Get("format"); format != "" {
		return format == "raw"
	}

	for entry := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		if kind, parameters, _ := mime.ParseMediaType(entry); kind == typeBlock {
			weight, err := strconv.ParseFloat(parameters["q"], 64)

			return err != nil || weight > 0
		}
	}

	return false
}

// A blockWriter turns the refusals of http.ServeContent into problems that are not cached.
type blockWriter struct {
	http.ResponseWriter

	refused bool
}

func (w *blockWriter) WriteHeader(status int) {
	if status < http.StatusBadRequest {
		w.ResponseWriter.WriteHeader(status)

		return
	}

	w.refused = true
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Del("Content-Disposition")
	problem.Write(w.ResponseWriter,
		problem.New(status, problem.CodeBadRequest, "the block does not fit the request's range or condition"))
}

func (w *blockWriter) Write(b []byte) (int, error) {
	if w.refused {
		return len(b), nil
	}

	return w.ResponseWriter.Write(b)
}
