package client

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// A busyNode settles all its pending intents in one height, serves lists of statuses, and counts requests.
type busyNode struct {
	*payer

	mu       sync.Mutex
	height   uint64
	statuses map[intent.ID]*wire.IntentStatus
	history  []Happening
	// requests has, by the last part of the path, how many requests have counted against the rate limit.
	requests map[string]int
	// falsify changes a list before the node at the host "liar" sends it. The host "old" lacks the route.
	falsify func(*wire.Statuses)
}

func newBusyNode(t *testing.T) *busyNode {
	t.Helper()

	n := &busyNode{payer: newPayer(t), statuses: map[intent.ID]*wire.IntentStatus{}, requests: map[string]int{}}
	n.box.node.http.Transport = inMemory(n.serve)

	return n
}

func (n *busyNode) client(first string, others ...string) *Client {
	c, err := New(first, others...)
	if err != nil {
		n.t.Fatal(err)
	}

	return c.WithTransport(inMemory(n.serve))
}

// add makes so many pending payments. Each has its nonce as the memo.
func (n *busyNode) add(count int) (ids []intent.ID) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for range count {
		nonce := len(n.statuses) + 1
		ids = append(ids, n.take(n.signedElsewhere(func(i *intent.Intent) {
			i.Nonce = uint64(nonce)
			i.Memo = strconv.Itoa(nonce)
		})))
	}

	return ids
}

func (n *busyNode) take(s *intent.Signed) intent.ID {
	id := idOf(n.net, &s.Intent)
	text, _ := s.JSON(n.net) // It has been signed.

	n.set(s, Pending)
	n.statuses[id] = &wire.IntentStatus{
		ID: id, State: Pending, Intent: text, Progress: &Progress{Step: wire.StepHeld, Height: n.height + 1},
	}

	return id
}

func (n *busyNode) drop(id intent.ID) {
	n.mu.Lock()
	defer n.mu.Unlock()

	n.set(n.known[id], Dropped)
	n.statuses[id] = &wire.IntentStatus{ID: id, State: Dropped, Dropped: &Reason{Code: intent.Expired}}
}

func (n *busyNode) settle() {
	n.mu.Lock()
	defer n.mu.Unlock()

	ids := slices.SortedFunc(maps.Keys(n.statuses), func(a, b intent.ID) int { return bytes.Compare(a[:], b[:]) })
	if ids = only(ids, func(id intent.ID) bool { return n.states[id] == Pending }); len(ids) == 0 {
		return
	}

	n.height++

	tree := (&ledger.Outcome{Accepted: ids}).Tree()
	h := ledger.Header{Network: n.net.Hash, Time: n.now.Unix(), Batch: ledger.BlockCID(nil), OutcomeRoot: tree.Root()}
	h.Height = n.height
	h.VRFProof = make([]byte, 81)
	sig := ed25519.Sign(n.key, ledger.CommitMessage(h.Network, h.Instance, 0, h.Digest()))
	commits := []ledger.MemberSignature{{Member: intent.Key(n.key[32:]), Sig: intent.Signature(sig)}}

	for k, id := range ids {
		s := n.statuses[id]
		s.State = Settled
		s.Accepted = &wire.Acceptance{Height: n.height}
		s.Settled = &Settlement{Transactions: []string{"signature"}}

		receipt := ledger.Receipt{ID: id, Proof: *tree.Proof(k)}
		receipt.Certificate = ledger.Certificate{Body: h.Body(), Signatures: commits}

		if text, err := receipt.MarshalJSON(); err != nil || json.Unmarshal(text, &s.Accepted.Proof) != nil {
			n.t.Errorf("got %v and %s, want a receipt", err, text)
		}

		n.set(n.known[id], Settled)
		n.history = slices.Insert(n.history, 0, Happening{ID: &id, Height: n.height, Memo: n.known[id].Memo})
	}
}

// takeCount returns the number of requests since its last call.
func (n *busyNode) takeCount() (sum int) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for _, count := range n.requests {
		sum += count
	}

	n.t.Logf("requests: %v", n.requests)
	clear(n.requests)

	return sum
}

func (n *busyNode) serve(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()

	name := path.Base(r.URL.Path)

	id, notID := intent.ParseID(name)
	if notID == nil {
		name = "status"
	}

	n.requests[name]++

	switch {
	case name == "statuses" && r.URL.Host != "old":
		json.NewEncoder(w).Encode(n.list(r))
	case name == "status" && n.statuses[id] != nil:
		json.NewEncoder(w).Encode(n.statuses[id])
	case name == "history":
		json.NewEncoder(w).Encode(n.page(r))
	case name == "intents":
		json.NewEncoder(w).Encode(n.submit(r))
	case name == "nonce", name == "network.json":
		n.payer.serve(w, r)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

func (n *busyNode) submit(r *http.Request) (answer wire.Results) {
	body, _ := io.ReadAll(r.Body)
	list, _ := intent.DecodeList(body)

	for _, s := range list {
		result := n.admit(s)
		if result.Code == "" && n.statuses[*result.ID] == nil {
			n.take(s)
		}

		answer.Results = append(answer.Results, result)
	}

	return answer
}

func (n *busyNode) list(r *http.Request) (answer wire.Statuses) {
	var request wire.StatusIDs

	json.NewDecoder(r.Body).Decode(&request)
	n.requests["statuses"] += wire.StatusRequests(len(request.IDs)) - 1

	places := map[uint64]*int{}

	for _, id := range request.IDs {
		if n.statuses[id] == nil {
			unknown := &wire.Problem{Status: http.StatusNotFound}
			answer.Statuses = append(answer.Statuses, wire.StatusEntry{Problem: unknown})

			continue
		}

		own, shared, _ := n.statuses[id].Split()
		entry := wire.StatusEntry{Status: own}

		if shared != nil {
			if places[own.Accepted.Height] == nil {
				places[own.Accepted.Height] = new(len(answer.Heights))
				answer.Heights = append(answer.Heights, *shared)
			}

			entry.Height = places[own.Accepted.Height]
		}

		answer.Statuses = append(answer.Statuses, entry)
	}

	if r.URL.Host == "liar" {
		n.falsify(&answer)
	}

	return answer
}

func (n *busyNode) page(r *http.Request) (page History) {
	q := r.URL.Query()
	from, _ := strconv.Atoi(q.Get("after"))
	limit, _ := strconv.Atoi(q.Get("limit"))
	isPayee := strings.Contains(r.URL.Path, intent.Key{7}.String())

	rows := only(n.history, func(h Happening) bool { return isPayee && (!q.Has("memo") || h.Memo == q.Get("memo")) })
	if page.History = rows[from:]; len(page.History) > limit {
		page.History = page.History[:limit]
		page.Next = strconv.Itoa(from + limit)
	}

	return page
}
