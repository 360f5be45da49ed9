package practice

import (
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
		"/api/status": `{"height":7,"peers":4}`,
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

// provider has no envelope (console: provider/http-schemas/provider.schema.ts).
func (c *Console) provider(w http.ResponseWriter, r *http.Request) {
	_ = json.NewEncoder(w).Encode(map[string]any{"owner": r.PathValue("address"), "hostUri": c.cfg.Provider})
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

// Provider returns the handler of the provider's own address, which serves logs and shells over HTTPS
// (provider: newRouter in gateway/rest/router.go).
func (c *Console) Provider() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /lease/{dseq}/{gseq}/{oseq}/logs", c.stream("logs", c.logs))
	mux.HandleFunc("GET /lease/{dseq}/{gseq}/{oseq}/shell", c.stream("shell", shell))
	return mux
}

// The provider's own close codes (provider: gateway/rest/router.go).
const closeNoLease, closeUnavailable = 4001, 4002

// stream opens a WebSocket for the bearer of a token with a scope, and drops the connection without a
// close frame when serve returns. The pod is nil where nodes are invented.
func (c *Console) stream(scope string, serve func(*websocket.Conn, *http.Request, *pod)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var d Deployment
		c.mu.Lock()
		if found := c.find(r.PathValue("dseq")); found != nil {
			d = *found
		}
		c.mu.Unlock()

		if !c.permits(r, &d, scope) {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}

		c.streams.Add(1) // before the upgrade, until which the server knows the connection
		defer c.streams.Done()
		conn, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()

		closeWith := func(code int) {
			frame := websocket.FormatCloseMessage(code, "")
			_ = conn.WriteControl(websocket.CloseMessage, frame, time.Now().Add(stopTime)) // The client may be gone.
			conn.Close()
		}
		if d.LeaseState == "closed" {
			closeWith(closeNoLease)
			return
		}

		stop := context.AfterFunc(r.Context(), func() { closeWith(closeUnavailable) })
		defer stop()
		serve(conn, r, d.pod)
	}
}

// logs streams the lines of a lease's container; with follow, until the container ends or the client
// leaves (provider: wsLogWriter in gateway/rest/router.go).
func (c *Console) logs(conn *websocket.Conn, r *http.Request, p *pod) {
	follow := r.URL.Query().Get("follow") == "true"
	left := make(chan struct{})
	c.streams.Go(func() {
		defer close(left)
		_, _, _ = conn.ReadMessage() // The client sends nothing, so this returns when the connection ends.
	})

	if p != nil {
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
