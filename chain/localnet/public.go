package localnet

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/phantom-paradox/paradox/internal/forwarded"
)

const (
	// maxPublicBody bounds a stranger's request, and maxPublicCall one call in it. The longest ordinary
	// call names 256 signatures, in 23 kB.
	maxPublicBody = 64 << 10
	maxPublicCall = 32 << 10
	// maxPublicAnswer bounds the answer to a request: a dozen full pages of the vault.
	maxPublicAnswer = 2 << 20
	// publicWriteTime is how long a stranger may take to read an answer.
	publicWriteTime = 20 * time.Second
	// maxStrangers is the number of addresses whose limits are remembered, in some megabytes.
	maxStrangers = 16 << 10
)

// A publicEndpoint serves JSON-RPC to strangers.
type publicEndpoint struct {
	server  *Server
	proxies forwarded.Proxies
	now     func() time.Time

	// turn is held while a request is answered, so that only one at a time takes memory and processor
	// time. It guards the strangers.
	turn      chan struct{}
	strangers *simplelru.LRU[netip.Prefix, *stranger]
}

// PublicHandler returns the JSON-RPC endpoint for strangers, over HTTP and without subscriptions. It limits
// the calls, the airdrops and the new accounts of each address. The proxies may name their clients. The
// server needs Bounds.
func (s *Server) PublicHandler(proxies []netip.Prefix, now func() time.Time) http.Handler {
	strangers, _ := simplelru.NewLRU[netip.Prefix, *stranger](maxStrangers, nil) // It fails only for a size of 0.
	return &publicEndpoint{server: s, proxies: proxies, now: now, turn: make(chan struct{}, 1), strangers: strangers}
}

func (p *publicEndpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if allowBrowsers(w, r) {
		return
	}
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "this endpoint takes JSON-RPC by POST, and has no subscriptions", http.StatusMethodNotAllowed)
		return
	}

	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxPublicBody))
	if err != nil {
		http.Error(w, "request body too large", http.StatusRequestEntityTooLarge)
		return
	}

	answer := p.answer(r, body)
	if answer == nil {
		w.Header().Set("Retry-After", "1")
		http.Error(w, "Too Many Requests", http.StatusTooManyRequests)
		return
	}

	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(publicWriteTime)) // Not every writer has one.
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(answer) // The client has gone if this fails.
}

// answer answers a call or a batch of calls. It returns nil if the client has to wait.
func (p *publicEndpoint) answer(r *http.Request, body []byte) []byte {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-r.Context().Done():
		return nil
	}

	from := p.strangerOf(r)
	if from.exhausted() {
		return nil
	}

	from.room = maxPublicAnswer

	var batch []json.RawMessage
	if json.Unmarshal(body, &batch) != nil || len(batch) == 0 || len(batch) > maxBatch {
		return p.call(from, body)
	}

	answers := make([][]byte, len(batch))
	for i, call := range batch {
		answers[i] = p.call(from, call)
	}
	return append(append([]byte{'['}, bytes.Join(answers, []byte{','})...), ']')
}

func (p *publicEndpoint) strangerOf(r *http.Request) *stranger {
	address, _ := p.proxies.Client(r)
	who := forwarded.Household(address)

	from, known := p.strangers.Get(who)
	if !known {
		from = newStranger(p.now)
		p.strangers.Add(who, from)
	}
	return from
}

// call answers one call, and charges the stranger for it.
func (p *publicEndpoint) call(from *stranger, body []byte) []byte {
	var q rpcRequest

	exhausted := from.exhausted()
	from.spend(callCost + requestByteCost*len(body))

	switch {
	case len(body) > maxPublicCall:
		return encode(failed(nil, refused("a call has at most %d bytes", maxPublicCall)))
	case json.Unmarshal(body, &q) != nil:
		return encode(failed(nil, &rpcError{Code: codeParse, Message: "Parse error"}))
	case exhausted:
		return encode(failed(q.ID, &rpcError{Code: http.StatusTooManyRequests, Message: "Too many requests"}))
	}

	q.from = from
	room := from.room
	began := p.now()
	answer := encode(p.server.call(&q))

	from.room = min(from.room, room-len(answer))
	from.spend(max(room-from.room, timeCost(p.now().Sub(began))))
	if from.room < 0 {
		return encode(failed(q.ID, refused("the answer is too large; ask for less, and in base64")))
	}
	return answer
}

func encode(r *rpcResponse) []byte {
	b, err := json.Marshal(r)
	if err != nil {
		b, _ = json.Marshal(failed(r.ID, err)) // An error always encodes.
	}
	return b
}
