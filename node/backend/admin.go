package backend

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/snapshot"
)

// maxHistoryBody bounds the body of serveHistory: three short fields.
const maxHistoryBody = 1 << 10

// AdminHandler returns what the operator's own listener serves: profiles, metrics and snapshots, changes of the bounds of the history, and the end
// of the node's votes.
func (be *Backend) AdminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /snapshot", be.serveSnapshot)
	mux.HandleFunc("POST /history", be.serveHistory)
	mux.HandleFunc("POST /retire", be.serveRetire)
	mux.HandleFunc("GET /votes", be.serveVotes)
	mux.Handle("/metrics", promhttp.HandlerFor(be.Metrics.Registry, promhttp.HandlerOpts{}))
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
func (be *Backend) serveRetire(w http.ResponseWriter, r *http.Request) {
	if fromPage(w, r) {
		return
	}
	if err := be.Retire(r.Context()); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "this node votes no more")
}

// serveHistory changes how much history the running node keeps.
func (be *Backend) serveHistory(w http.ResponseWriter, r *http.Request) {
	if fromPage(w, r) {
		return
	}
	var in api.HistoryLimits

	body := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxHistoryBody))
	body.DisallowUnknownFields()
	err := body.Decode(&in)
	if err == nil {
		err = be.SetHistory(in)
	}
	if err != nil {
		http.Error(w, `history: `+err.Error()+`; send for instance {"size": "2GiB"}`, http.StatusBadRequest)
		return
	}
	fmt.Fprintln(w, "history:", be.Pruner.Report().Limits)
}

// serveSnapshot writes a snapshot of the running node. One that fails on its way lacks its end, which an import
// notices, and the connection breaks.
func (be *Backend) serveSnapshot(w http.ResponseWriter, _ *http.Request) {
	if err := http.NewResponseController(w).SetWriteDeadline(time.Time{}); err != nil {
		be.Logger.Warn("a snapshot has to be written within the deadline of profiles", "err", err)
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	out := &countingWriter{ResponseWriter: w}
	if _, err := snapshot.Export(be.Store, be.File, out); err != nil {
		be.Logger.Warn("a snapshot was not written", "err", err)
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
