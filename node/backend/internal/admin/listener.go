package admin

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/phantom-paradox/paradox/node/internal/cutoffs"
	"github.com/phantom-paradox/paradox/node/internal/unsettled"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

// maxHistoryBody bounds the body of serveHistory: three short fields.
const maxHistoryBody = 1 << 10

// AdminHandler returns what the operator's own listener serves: profiles, metrics and snapshots, changes of the bounds of the history, and the end
// of the node's votes.
func (op *Operator) AdminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /snapshot", op.serveSnapshot)
	mux.HandleFunc("POST /history", op.serveHistory)
	mux.HandleFunc("POST /retire", op.serveRetire)
	mux.HandleFunc("GET /votes", op.serveVotes)
	mux.HandleFunc("GET /unsettled", op.serveUnsettled)
	mux.HandleFunc("GET /cutoffs", op.serveCutoffs)
	mux.Handle("/metrics", promhttp.HandlerFor(op.Metrics.Registry, promhttp.HandlerOpts{}))
	return mux
}

// fromPage refuses requests of pages in a browser: browsers name the origin of what a page posts.
func fromPage(w http.ResponseWriter, r *http.Request) bool {
	if r.Header.Get("Origin") == "" && r.Header.Get("Sec-Fetch-Site") == "" {
		return false
	}
	http.Error(w, "this is for programs of the operator, not for pages in a browser", http.StatusForbidden)
	return true
}

// serveRetire ends the node's votes for good, before its keys move to another home.
func (op *Operator) serveRetire(w http.ResponseWriter, r *http.Request) {
	if fromPage(w, r) {
		return
	}
	if err := op.Retire(r.Context()); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "this node votes no more")
}

// serveHistory changes how much history the running node keeps.
func (op *Operator) serveHistory(w http.ResponseWriter, r *http.Request) {
	if fromPage(w, r) {
		return
	}
	var in wire.HistoryLimits

	body := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxHistoryBody))
	body.DisallowUnknownFields()
	err := body.Decode(&in)
	if err == nil {
		err = op.SetHistory(in)
	}
	if err != nil {
		http.Error(w, `history: `+err.Error()+`; send for instance {"size": "2GiB"}`, http.StatusBadRequest)
		return
	}
	fmt.Fprintln(w, "history:", op.Pruner.Report().Limits)
}

// serveSnapshot writes a snapshot of the running node. One that fails on its way lacks its end, which an import
// notices, and the connection breaks.
func (op *Operator) serveSnapshot(w http.ResponseWriter, _ *http.Request) {
	if err := http.NewResponseController(w).SetWriteDeadline(time.Time{}); err != nil {
		op.Logger.Warn("a snapshot has to be written within the deadline of profiles", "err", err)
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	out := &countingWriter{ResponseWriter: w}
	if _, err := op.Changes.Export(out); err != nil {
		op.Logger.Warn("a snapshot was not written", "err", err)
		if out.n > 0 {
			panic(http.ErrAbortHandler)
		}
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// countingWriter counts the bytes of a response's body.
type countingWriter struct {
	http.ResponseWriter
	n int64
}

func (c *countingWriter) Write(b []byte) (int, error) {
	n, err := c.ResponseWriter.Write(b)
	c.n += int64(n)
	return n, err
}

// serveVotes writes the vote log of a retired node, or nothing if the log is incomplete.
func (op *Operator) serveVotes(w http.ResponseWriter, _ *http.Request) {
	data, err := records.ExportVotes(op.Store)
	op.serveBytes(w, data, err)
}

// serveUnsettled writes what the node holds of the height above its settled state, if anything.
func (op *Operator) serveUnsettled(w http.ResponseWriter, r *http.Request) {
	data, err := unsettled.Export(r.Context(), op.Store, op.File)
	op.serveBytes(w, data, err)
}

// serveCutoffs writes the node's cutoffs, if it has any.
func (op *Operator) serveCutoffs(w http.ResponseWriter, _ *http.Request) {
	data, err := cutoffs.Export(op.Store, op.File)
	op.serveBytes(w, data, err)
}

// serveBytes answers with the result of an export.
func (op *Operator) serveBytes(w http.ResponseWriter, data []byte, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/octet-stream")
	if _, err := w.Write(data); err != nil {
		op.Logger.Warn("a part of a move was not written", "err", err)
	}
}
