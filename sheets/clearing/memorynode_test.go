package clearing

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/wire"
)

// A memoryNode admits, selects and executes payments with the real ledger, and settles each height at once. It
// serves what payers ask of node/api/openapi.json, without sockets, so that time can be virtual.
type memoryNode struct {
	t      *testing.T
	net    *intent.Network
	member ed25519.PrivateKey
	rivals *duplicates.Watch

	mu      sync.Mutex
	opening *ledger.Opening
	// intents are all that were admitted, in the order of their arrival.
	intents []*admitted
	// pruned is the newest height that is deleted.
	pruned uint64
	// losesFirstAnswers makes each submission arrive twice, as when a client retries it.
	losesFirstAnswers bool
	// hidesShares leaves the rows of shares out of its histories.
	hidesShares bool
}

type admitted struct {
	ledger.Candidate

	state  client.State
	height uint64
	time   int64
	why    *client.Reason
}

// must returns a value that only a broken fixture fails to produce.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

func newMemoryNode(t *testing.T, f *network.File, owners []intent.Key) *memoryNode {
	n := &memoryNode{t: t, net: f.Intents(), rivals: duplicates.NewWatch(),
		opening: must(must(ledger.Genesis(f)).Open(nil))}
	n.member = consensustest.NewMember(t, "member", 0).Key

	for k, owner := range append([]intent.Key{f.FeeOwner}, owners...) {
		for _, m := range f.Mints {
			n.emit(ledger.Event{Tag: ledger.EventOpen, Mint: m.Mint, Entry: uint32(k), Owner: owner})
		}
	}

	return n
}

func (n *memoryNode) emit(e ledger.Event) {
	e.Number = n.opening.Cut().Number + 1
	n.opening = must(n.opening.Extend([]ledger.Event{e}))
}

// entry returns a wallet's entry in the first mint. It has the same number in each.
func (n *memoryNode) entry(owner intent.Key) ledger.Entry {
	entries := must(n.opening.Accounts(owner))

	return entries[slices.IndexFunc(entries, func(e ledger.Entry) bool { return e.Mint == n.net.Mints[0].Mint })]
}

func (n *memoryNode) deposit(owner intent.Key, amount uint64) {
	e := n.entry(owner)
	n.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: e.Mint, Entry: e.Number, Amount: amount})
	n.settle()
}

func (n *memoryNode) in(state client.State) []*admitted {
	return slices.DeleteFunc(slices.Clone(n.intents), func(a *admitted) bool { return a.state != state })
}

// settle makes a height of the pending intents that are covered, and drops those that can never be taken.
func (n *memoryNode) settle() {
	var pool []ledger.Candidate

	pending := n.in(client.Pending)
	for _, a := range pending {
		pool = append(pool, a.Candidate)
	}

	now := max(time.Now().Unix(), n.opening.MinTime())
	selection := must(n.opening.Select(pool, ledger.SelectParams{Time: now}))

	for _, skipped := range selection.Pending {
		pending[skipped.Place].why = &client.Reason{Code: skipped.Code}
		if skipped.Permanent {
			pending[skipped.Place].state = client.Dropped
		}
	}

	if len(selection.Taken) == 0 {
		return
	}

	result := must(n.opening.Execute(&ledger.Input{Intents: selection.Intents, Time: now}))
	settled := ledger.Event{
		Number: n.opening.Cut().Number + 1, Tag: ledger.EventSettled, Height: result.Height(), Digest: result.StateDigest,
	}
	n.opening = must(result.State(settled.Digest).Open([]ledger.Event{settled}))

	for _, k := range selection.Taken {
		pending[k].state = client.Settled
		pending[k].height = result.Height()
		pending[k].time = now
	}
}

func (n *memoryNode) isPruned(a *admitted) bool {
	return a.state == client.Settled && a.height <= n.pruned
}

func (n *memoryNode) find(id intent.ID) *admitted {
	if at := slices.IndexFunc(n.intents, func(a *admitted) bool { return a.ID == id }); at >= 0 {
		return n.intents[at]
	}

	return nil
}

func (n *memoryNode) isPooled(wallet intent.Key, nonce uint64) bool {
	return slices.ContainsFunc(n.intents, func(a *admitted) bool {
		return a.state == client.Pending && a.Signed.From == wallet && a.Signed.Nonce == nonce
	})
}

func (n *memoryNode) submit(s *intent.Signed) client.Result {
	id := must(s.ID(n.net))

	switch a := n.find(id); {
	case a != nil && n.isPruned(a):
		return client.Result{ID: &id, Code: intent.Pruned}
	case a != nil:
		return client.Result{ID: &id, State: a.state}
	case n.isPooled(s.From, s.Nonce):
		return client.Result{ID: &id, Code: intent.Equivocation}
	}

	if refusal, found := errors.AsType[*intent.Error](n.opening.Admit(&s.Intent, time.Now().Unix(), nil)); found {
		return client.Result{ID: &id, Code: refusal.Code, Detail: refusal.Detail}
	}

	candidate := ledger.Candidate{ID: id, Signed: s, Size: paymentBytes, Bundle: ledger.BlockCID(id[:])}
	n.intents = append(n.intents, &admitted{Candidate: candidate, state: client.Pending})

	return client.Result{ID: &id, State: client.Pending}
}

func (n *memoryNode) submitAll(contentType string, body []byte) any {
	var results []client.Result

	list := must(intent.DecodeList(body))

	payments := make([]*duplicates.Payment, len(list))

	for k, s := range list {
		if s.Kind == intent.Pay {
			terms := duplicates.Terms{From: s.From, To: *s.To, Mint: *s.Mint, Amount: s.Amount, Memo: s.Memo}
			payments[k] = &duplicates.Payment{Terms: terms, Nonce: s.Nonce, Created: s.Created}
		}
	}

	turn := n.rivals.Begin(contentType, payments)
	defer turn.End()

	for k, s := range list {
		result := client.Result{Code: intent.Equivocation, Field: duplicates.Field, Detail: turn.Warning(k)}
		if result.Detail == "" {
			result = n.submit(s)
		}

		if result.Code == "" && result.State != client.Dropped {
			turn.Admitted(k)
		}

		results = append(results, result)
	}

	n.settle()

	return map[string]any{"results": results}
}

func (n *memoryNode) status(id intent.ID) any {
	switch a := n.find(id); {
	case a == nil || n.isPruned(a):
		return nil
	case a.state == client.Dropped:
		return client.IntentStatus{ID: id, State: a.state, Dropped: a.why}
	case a.state == client.Pending:
		return client.IntentStatus{ID: id, State: a.state, Pending: a.why, Intent: must(a.Signed.JSON(n.net))}
	default:
		h := ledger.Header{Network: n.net.Hash, Instance: ledger.Instance{Height: a.height}, Batch: a.Bundle, Time: a.time}
		accepted := &client.Acceptance{Height: a.height, Proof: consensustest.Receipt(n.member, h, id)}

		return client.IntentStatus{ID: id, State: a.state, Intent: must(a.Signed.JSON(n.net)), Accepted: accepted}
	}
}

// statuses answers the list with which a client asks about more than a few intents at once.
func (n *memoryNode) statuses(body []byte) any {
	var asked wire.StatusIDs
	if err := json.Unmarshal(body, &asked); err != nil {
		n.t.Errorf("got %v, want a list of ids", err)
	}

	var entries []map[string]any

	for _, id := range asked.IDs {
		entry := map[string]any{"problem": notFound()}
		if s := n.status(id); s != nil {
			entry = map[string]any{"status": s}
		}

		entries = append(entries, entry)
	}

	return map[string]any{"statuses": entries}
}

func notFound() any {
	return map[string]any{"status": http.StatusNotFound, "title": "Not Found", "code": "not_found"}
}

func (n *memoryNode) nonce(wallet intent.Key) client.Nonce {
	window := must(n.opening.NonceWindow(wallet, wallet))
	isTaken := func(nonce uint64) bool { return window.Used(nonce) || n.isPooled(wallet, nonce) }
	answer := client.Nonce{Wallet: wallet, Signer: wallet, Floor: window.Floor, Next: window.Next(isTaken)}

	for k := range uint64(len(n.intents) + 1) {
		answer.Taken += map[bool]string{false: "0", true: "1"}[isTaken(answer.Next+k)]
	}

	return answer
}

func (n *memoryNode) wallet(key intent.Key) client.Wallet {
	e := n.entry(key)
	w := client.Wallet{Wallet: key, Height: n.opening.SettledHeight()}
	w.Entries = []client.Account{{Mint: e.Mint, Balance: e.Balance, Spendable: e.Spendable()}}

	for _, a := range n.in(client.Pending) {
		if a.Signed.From == key {
			w.Pending = append(w.Pending, a.ID)
		}
	}

	return w
}

func (n *memoryNode) history(wallet intent.Key, r *http.Request) (page client.History) {
	if n.pruned > 0 {
		page = client.History{Missing: []client.Gap{{First: 1, Last: n.pruned}}, Notice: "Heights are missing."}
	}

	for _, a := range n.intents {
		s := a.Signed
		x := client.Happening{
			ID: &a.ID, State: a.state, Height: a.height, Time: cmp.Or(a.time, s.Created),
			Counterparty: s.To, Mint: s.Mint, Amount: &s.Amount, Memo: s.Memo, Signer: s.Signer, Nonce: s.Nonce,
		}
		kind := cmp.Or(intent.Kind(r.FormValue("kind")), s.Kind)

		switch {
		case s.From != wallet, n.isPruned(a), kind != s.Kind, cmp.Or(r.FormValue("memo"), s.Memo) != s.Memo:
		case a.state == client.Settled:
			page.History = append(page.History, n.rowsOf(x, s.Shares, r.FormValue("with"))...)
		case a.state == client.Pending:
			page.Unsettled = append(page.Unsettled, n.rowsOf(x, s.Shares, r.FormValue("with"))...)
		}
	}

	slices.SortStableFunc(page.History, func(a, b client.Happening) int { return int(b.Height) - int(a.Height) })

	from, _ := strconv.Atoi(r.FormValue("after")) // The first page has no cursor.

	to := min(from+must(strconv.Atoi(r.FormValue("limit"))), len(page.History))
	if to < len(page.History) {
		page.Next = strconv.Itoa(to)
	}

	page.History = page.History[from:to]

	return page
}

// rowsOf returns the row of a payment and those of its shares, or only that of one payee.
func (n *memoryNode) rowsOf(x client.Happening, shares []intent.Share, with string) []client.Happening {
	rows := []client.Happening{x}

	for _, s := range shares {
		x.Leg, x.Counterparty, x.Amount = wire.ShareLeg, &s.To, &s.Amount
		rows = append(rows, x)
	}

	return slices.DeleteFunc(rows, func(row client.Happening) bool {
		return (with != "" && with != row.Counterparty.String()) || (n.hidesShares && row.Leg != "")
	})
}

// answer returns the body for a request, or nil if the node does not know what it names.
func (n *memoryNode) answer(r *http.Request) any {
	n.mu.Lock()
	defer n.mu.Unlock()

	switch path := strings.Split(strings.TrimPrefix(r.URL.Path, "/api/"), "/"); {
	case path[0] == "statuses":
		return n.statuses(must(io.ReadAll(r.Body)))
	case r.Method == http.MethodPost:
		body := must(io.ReadAll(r.Body))
		if n.losesFirstAnswers {
			n.submitAll(r.Header.Get("Content-Type"), body)
		}

		return n.submitAll(r.Header.Get("Content-Type"), body)
	case path[0] == "status":
		return map[string]bool{"synced": true}
	case path[0] == "network":
		return map[string]any{"hash": n.net.Hash, "epochs": []any{}}
	case path[0] == "user":
		return n.nonce(must(intent.ParseKey(r.FormValue("wallet"))))
	case path[0] == "intents":
		return n.status(must(intent.ParseID(path[1])))
	case path[0] == "wallets" && len(path) == 2:
		return n.wallet(must(intent.ParseKey(path[1])))
	case path[0] == "wallets":
		return n.history(must(intent.ParseKey(path[1])), r)
	}

	n.t.Errorf("got a request for %s, want one that the node serves", r.URL)

	return nil
}

// A connection reaches a memoryNode. It calls between after the node has answered, and before the client knows.
type connection struct {
	node    *memoryNode
	between func(*http.Request)
}

func (c connection) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := r.Context().Err(); err != nil {
		return nil, err
	}

	w := httptest.NewRecorder()

	body := c.node.answer(r)
	if body == nil {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)

		body = notFound()
	}

	c.between(r)

	if err := errors.Join(json.NewEncoder(w).Encode(body), r.Context().Err()); err != nil {
		return nil, err
	}

	return w.Result(), nil
}

// An openVault has an entry for each of some owners, so that a payout to them opens none.
type openVault struct {
	payout.Vault

	owners []intent.Key
}

func (v openVault) EntriesFor(
	context.Context, intent.Key, []intent.Key, func(intent.Key) (uint32, bool),
) (entries []vault.Entry, _ error) {
	for _, owner := range v.owners {
		entries = append(entries, vault.Entry{Owner: owner})
	}

	return entries, nil
}

func (openVault) CheckOwners(context.Context, []intent.Key) (map[intent.Key]error, error) {
	return nil, nil
}

func (openVault) CheckPayees(context.Context, []intent.Key, []intent.Mint) (map[intent.Key]error, error) {
	return nil, nil
}

func (openVault) OpenEntriesCost(context.Context, int) (rent, fees uint64, _ error) { return 0, 0, nil }
