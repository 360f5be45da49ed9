package admin

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/phantom-paradox/paradox/node/statesync/cutoffs"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
	"github.com/phantom-paradox/paradox/node/statesync/homeproof"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/wire"
)

// maxHistoryBody bounds the body of serveHistory: three short fields.
const maxHistoryBody = 1 << 10

// maxStall is how long an export waits for its reader. The database keeps all old versions meanwhile.
const maxStall = 10 * time.Minute

// AdminHandler returns what the operator's own listener serves: profiles, metrics and snapshots, changes of the
// bounds of the history, and the end of the node's votes.
func (op *Operator) AdminHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /snapshot", op.fromHome(op.serveSnapshot))
	mux.HandleFunc("POST /history", op.serveHistory)
	mux.HandleFunc("POST "+movefile.RetireRoute, op.fromHome(op.serveRetire))
	mux.HandleFunc("GET /move", op.fromHome(op.serveMove))
	mux.HandleFunc("GET /cutoffs", op.fromHome(op.serveCutoffs))
	mux.Handle("/metrics", promhttp.HandlerFor(op.Metrics.Registry, promhttp.HandlerOpts{}))
	return mux
}

// fromHome refuses a request unless its sender has read this node's home.
func (op *Operator) fromHome(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !homeproof.Holds(op.Settings, r) {
			http.Error(w, "this node obeys only a `paradox` of its release in its own home; "+
				"if admin.listen leads to the node of another home, give each node a port of its own", http.StatusForbidden)
			return
		}
		next(w, r)
	}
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

// serveSnapshot writes a snapshot of the running node.
func (op *Operator) serveSnapshot(w http.ResponseWriter, r *http.Request) {
	op.serveStream(w, r, func(out io.Writer) error {
		_, err := op.Changes.Export(out)
		return err
	})
}

// serveMove writes what follows the keys in the move file of a retired node.
func (op *Operator) serveMove(w http.ResponseWriter, r *http.Request) {
	home := movefile.Home{Settings: op.Settings, Duties: duties.Of(op.Settings), Store: op.Store, File: op.File}
	withHistory := !r.URL.Query().Has(movefile.WithoutHistory)

	op.serveStream(w, r, func(out io.Writer) error { return home.Write(out, withHistory) })
}

// serveStream answers with an export of any length. One that fails on its way lacks its end, which an import
// notices, and the connection breaks.
func (op *Operator) serveStream(w http.ResponseWriter, r *http.Request, export func(io.Writer) error) {
	w.Header().Set("Content-Type", "application/octet-stream")
	out := &streamWriter{to: w}
	if err := export(out); err != nil {
		op.Logger.Warn("an export was not written", "route", r.URL.Path, "err", err)
		if out.hasBegun {
			panic(http.ErrAbortHandler)
		}
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// A streamWriter limits the time of each write instead of the whole response's.
type streamWriter struct {
	to       http.ResponseWriter
	hasBegun bool
}

func (s *streamWriter) Write(b []byte) (int, error) {
	s.hasBegun = true
	_ = http.NewResponseController(s.to).SetWriteDeadline(time.Now().Add(maxStall)) // A broken connection fails below.

	return s.to.Write(b)
}

// serveCutoffs writes the node's cutoffs, if it has any.
func (op *Operator) serveCutoffs(w http.ResponseWriter, _ *http.Request) {
	data, err := cutoffs.Export(op.Store, op.File)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}

	w.Header().Set("Content-Type", "application/octet-stream")
	if _, err := w.Write(data); err != nil {
		op.Logger.Warn("the cutoffs were not written", "err", err)
	}
}
