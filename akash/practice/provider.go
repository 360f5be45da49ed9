package practice

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/gorilla/websocket"
)

// NodePeer is the peer id of the node that is invented where none runs.
const NodePeer = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"

// handleNode adds the few answers of a node that `paradox akash status` asks for. They are invented: no node runs.
func handleNode(mux *http.ServeMux) {
	for path, body := range map[string]string{
		"/health":     `{"status":"healthy","checks":[{"name":"practice","status":"healthy","detail":"no node runs here"}]}`,
		"/api/status": `{"height":7,"peers":4,"voting":"observer"}`,
		"/api/peers":  fmt.Sprintf(`{"id":%q,"addresses":[],"peers":[],"bootstrap":[]}`, NodePeer),
	} {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, body)
		})
	}
}

// logLines returns the frames that the provider streams for a lease.
func logLines() []string {
	return []string{
		`{"name":"node-0","message":"This is practice: no node runs. On Akash these are the lines of your node's log."}`,
		`{"name":"node-0","message":"level=INFO msg=ready height=7 peers=4"}`,
	}
}

// provider has no envelope (console: provider/http-schemas/provider.schema.ts). Its lastOnlineDate is that of the last
// successful check (console: utils/map/provider.ts).
func (c *Console) provider(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()

	address := r.PathValue("address")
	now := c.cfg.Now().UTC()
	record := map[string]any{
		"owner": address, "hostUri": c.cfg.Provider, "isOnline": true, "lastOnlineDate": now, "lastCheckDate": now,
	}

	for _, d := range c.all {
		if d.Lease == address { // The newest lease decides.
			record["isOnline"] = d.OfflineSince.IsZero()
			record["lastOnlineDate"] = cmp.Or(d.OfflineSince, now).UTC()
		}
	}

	_ = json.NewEncoder(w).Encode(record)
}

// certificates answers as the chain's REST gateway (chain-sdk: proto/node/akash/cert/v1/query.proto).
func (c *Console) certificates(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	list := []any{}
	owner := r.URL.Query().Get("filter.owner")
	if c.cert != nil && slices.ContainsFunc(c.all, func(d *Deployment) bool { return d.Lease == owner }) {
		text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.cert})
		list = append(list, map[string]any{
			"certificate": map[string]any{"state": "valid", "cert": text}, "serial": r.URL.Query().Get("filter.serial"),
		})
	}

	_ = json.NewEncoder(w).Encode(map[string]any{"certificates": list})
}

// Provider returns the handler of the provider's own address, which serves logs, shells and manifests over HTTPS
// (provider: newRouter in gateway/rest/router.go).
func (c *Console) Provider() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /lease/{dseq}/{gseq}/{oseq}/logs", c.stream("logs", c.logs))
	mux.HandleFunc("GET /lease/{dseq}/{gseq}/{oseq}/shell", c.stream("shell", shell))
	mux.HandleFunc("GET /lease/{dseq}/{gseq}/{oseq}/manifest", c.manifest)
	return mux
}

// The provider's own close codes (provider: gateway/rest/router.go).
const closeNoLease, closeUnavailable = 4001, 4002

// admit returns a copy of the deployment that a request to a provider is about. If the provider is offline, or the
// token lacks the scope, it answers the request and returns nil.
func (c *Console) admit(w http.ResponseWriter, r *http.Request, scope string) *Deployment {
	var d Deployment
	c.mu.Lock()
	if found := c.find(r.PathValue("dseq")); found != nil {
		d = *found
	}
	c.mu.Unlock()

	if !d.OfflineSince.IsZero() {
		panic(http.ErrAbortHandler) // This is how a handler drops its connection.
	}
	if !c.permits(r, &d, scope) {
		w.WriteHeader(http.StatusUnauthorized)
		return nil
	}

	return &d
}

// isOutOfReach reports whether a provider finds no lease for a deployment in its cluster.
func (d *Deployment) isOutOfReach() bool { return d.LeaseState == "closed" || d.ClusterDown }

// stream opens a WebSocket for the bearer of a token with a scope, and drops the connection without a
// close frame when serve returns.
func (c *Console) stream(scope string, serve func(*websocket.Conn, *http.Request, *Deployment)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		d := c.admit(w, r, scope)
		if d == nil {
			return
		}

		c.streams.Add(1) // before the upgrade, until which the server knows the connection
		defer c.streams.Done()
		conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()

		stop := context.AfterFunc(r.Context(), func() { closeWith(conn, closeUnavailable) })
		defer stop()
		serve(conn, r, d)
	}
}

func closeWith(conn *websocket.Conn, code int) {
	frame := websocket.FormatCloseMessage(code, "")
	_ = conn.WriteControl(websocket.CloseMessage, frame, time.Now().Add(stopTime)) // The client may be gone.
	conn.Close()
}

// logs streams the lines of a lease's container; with follow, until the container ends or the client
// leaves (provider: wsLogWriter in gateway/rest/router.go).
func (c *Console) logs(conn *websocket.Conn, r *http.Request, d *Deployment) {
	if d.isOutOfReach() {
		closeWith(conn, closeNoLease)
		return
	}

	follow := r.URL.Query().Get("follow") == "true"
	left := make(chan struct{})
	c.streams.Go(func() {
		defer close(left)
		_, _, _ = conn.ReadMessage() // The client sends nothing, so this returns when the connection ends.
	})

	if p := d.pod; p != nil {
		tail, err := strconv.Atoi(r.URL.Query().Get("tail"))
		if err != nil || tail < 0 {
			tail = maxLogLines
		}

		p.currentLog().read(tail, follow, left, func(line string) error {
			return conn.WriteJSON(map[string]string{"name": p.name + "-0", "message": line})
		})

		return
	}

	c.mu.Lock()
	frames := slices.Clone(c.said)
	c.mu.Unlock()

	for _, f := range frames {
		if conn.WriteMessage(websocket.TextMessage, []byte(f)) != nil {
			return
		}
	}
	if follow {
		<-left
	}
}
