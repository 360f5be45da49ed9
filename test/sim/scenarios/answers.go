package scenarios

import (
	"cmp"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// An honest node answers as node/backend/query does. Its file retention.go has the rules of missing heights.

// read returns the answer to a GET, or nil if the node does not know what that names.
func (n *node) read(r *http.Request) any {
	key := func(text string) intent.Key { return must(intent.ParseKey(text)) }

	switch path := strings.Split(strings.TrimPrefix(r.URL.Path, "/api/"), "/"); {
	case path[0] == "status":
		return map[string]any{
			"synced": true, "generation": n.sees().generation, "chain": map[string]int64{"time": n.sees().ticked},
			"height": n.sees().opening.SettledHeight(),
		}
	case r.URL.Path == "/api/vault/events":
		return n.events(must(strconv.ParseUint(r.FormValue("after"), 10, 64)))
	case path[0] == "user":
		return n.sees().nonces(key(r.FormValue("wallet")), key(cmp.Or(r.FormValue("signer"), r.FormValue("wallet"))))
	case path[0] == "intents" && n.mood == lying && n.forges:
		return n.forgedStatus(must(intent.ParseID(path[1])))
	case path[0] == "intents":
		return n.status(must(intent.ParseID(path[1])))
	case path[0] == "asks":
		return n.asks()
	case path[0] == "wallets" && len(path) == 2:
		return n.wallet(key(path[1]))
	case path[0] == "wallets":
		return n.history(key(path[1]), r)
	}

	return nil
}

// known returns an intent unless the node has never had it, or has forgotten it.
func (n *node) known(id intent.ID) *entry {
	if n.forgotten[id] {
		return nil
	}

	return n.sees().find(id)
}

// missing describes the heights that the node lacks, if one of them is no older than a time.
func (n *node) missing(since int64) wire.Incomplete {
	if n.pruned == 0 || n.prunedTime < since {
		return wire.Incomplete{}
	}

	return wire.NewIncomplete([]wire.Gap{{First: 1, Last: n.pruned}}, nil)
}

func (n *node) admit(s *intent.Signed) client.Result {
	id := must(s.ID(n.net))
	if e := n.known(id); e != nil {
		return client.Result{ID: &id, State: e.state}
	}

	why := n.sees().refusal(s)
	if why == nil && n.mood == full {
		why = &intent.Error{Code: intent.PoolFull}
	}

	if why == nil {
		if s.Kind == intent.Pay {
			n.taken++
		}

		n.sees().add(id, s)
		n.add(id, s)

		return client.Result{ID: &id, State: client.Pending}
	}

	window := must(n.sees().opening.NonceWindow(s.From, s.SigningKey()))
	mayBeUsed := window.Used(s.Nonce) || (s.Signer != nil && s.Expires <= time.Now().Unix())

	if gaps := n.missing(s.Created).Missing; gaps != nil && mayBeUsed && s.Kind != intent.Cancel {
		return client.Result{ID: &id, Code: intent.Pruned, Detail: wire.MaybeSettled(gaps, nil)}
	}

	return client.Result{ID: &id, Code: why.Code, Field: why.Field, Detail: why.Detail}
}

func (n *node) status(id intent.ID) any {
	e := n.known(id)
	if e == nil {
		return nil
	}

	s := client.IntentStatus{ID: id, State: e.state, Intent: must(e.Signed.JSON(n.net))}

	switch {
	case e.state == client.Dropped:
		s.Dropped = &client.Reason{Code: e.code}
	case e.state != client.Pending:
		s.Accepted = &client.Acceptance{Height: e.height, Proof: e.receipt}
		if n.mood == boasting {
			s.State = client.Settled
		}
	case e.code != "":
		s.Pending = &client.Reason{Code: e.code, Stalled: strings.Contains(string(e.code), "session")}
	}

	return s
}

// forgedStatus calls every payment settled that has left the wallet. Every second forgery continues the one before.
func (n *node) forgedStatus(id intent.ID) any {
	at := slices.IndexFunc(n.heard, func(s *intent.Signed) bool { return s.Kind == intent.Pay && must(s.ID(n.net)) == id })
	if at < 0 {
		return n.status(id)
	}

	receipt, height := n.forge(id, 1+n.forgeries%2)
	n.forgeries++

	return client.IntentStatus{
		ID: id, State: client.Settled, Intent: must(n.heard[at].JSON(n.net)),
		Accepted: &client.Acceptance{Height: height, Proof: receipt},
	}
}

// events lists the vault's settlements after an event, on one page.
func (n *node) events(after uint64) any {
	var list []map[string]string

	for _, e := range n.sees().settlements {
		if e.Number > after {
			list = append(list, map[string]string{"event": hex.EncodeToString(e.Encode())})
		}
	}

	return map[string]any{"events": list}
}

func (v *view) nonces(wallet, signer intent.Key) client.Nonce {
	isPooled := map[uint64]bool{}
	for _, e := range v.pooled(wallet, signer) {
		isPooled[e.Signed.Nonce] = true
	}

	window := must(v.opening.NonceWindow(wallet, signer))
	next := window.Next(func(nonce uint64) bool { return isPooled[nonce] })
	taken := slices.Repeat([]byte{'0'}, ledger.NonceWindow)

	for nonce := next; nonce <= window.Floor+ledger.NonceWindow; nonce++ {
		if isPooled[nonce] || window.Used(nonce) {
			taken[nonce-next] = '1'
		}
	}

	return client.Nonce{Floor: window.Floor, Next: next, Taken: strings.TrimRight(string(taken), "0")}
}

func (n *node) asks() (page client.Asks) {
	for _, e := range n.sees().where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask }) {
		page.Asks = append(page.Asks, client.OpenAsk{ID: e.ID, Intent: must(e.Signed.JSON(n.net))})
	}

	return page
}

func (n *node) wallet(key intent.Key) client.Wallet {
	w := client.Wallet{Wallet: key, Height: n.sees().opening.SettledHeight()}

	for _, e := range must(n.sees().opening.Accounts(key)) {
		w.Entries = append(w.Entries, client.Account{Mint: e.Mint, Balance: e.Balance, Spendable: e.Spendable()})
	}

	for _, e := range n.sees().where(func(e entry) bool { return e.isPooled() && e.Signed.From == key }) {
		w.Pending = append(w.Pending, e.ID)
	}

	return w
}

// history lists what a wallet has signed, on one page.
func (n *node) history(wallet intent.Key, r *http.Request) client.History {
	since, _ := strconv.ParseInt(r.FormValue("since"), 10, 64) // Most requests have none.
	lacks := n.missing(since)
	page := client.History{Missing: lacks.Missing, First: lacks.First, Notice: lacks.Notice}
	fits := func(name, value string) bool { return cmp.Or(r.FormValue(name), value) == value }

	for _, e := range n.sees().where(func(e entry) bool { return e.Signed.From == wallet && !n.forgotten[e.ID] }) {
		for _, row := range rowsOf(e) {
			with := cmp.Or(row.Counterparty, &wallet).String()

			switch {
			case !fits("kind", row.Kind), !fits("direction", row.Direction), !fits("with", with):
			case e.isPooled():
				page.Unsettled = append(page.Unsettled, row)
			case e.state == client.Settled:
				page.History = append(page.History, row)
			}
		}
	}

	slices.SortStableFunc(page.History, func(a, b client.Happening) int { return cmp.Compare(b.Height, a.Height) })

	return page
}

// rowsOf returns the rows of an intent in its wallet's history. Each share has one of its own.
func rowsOf(e entry) []client.Happening {
	s := e.Signed
	row := client.Happening{
		ID: &e.ID, Kind: string(s.Kind), State: e.state, Height: e.height, Time: e.time, Direction: client.Neither,
		Counterparty: s.To, Mint: s.Mint, Amount: &s.Amount, Memo: s.Memo, Signer: s.Signer, Nonce: s.Nonce,
	}

	if s.Kind != intent.Pay {
		return []client.Happening{row}
	}

	row.Direction = client.Outward
	rows := []client.Happening{row}

	for _, share := range s.Shares {
		row.Leg = wire.ShareLeg
		row.Counterparty = &share.To
		row.Amount = &share.Amount
		rows = append(rows, row)
	}

	return rows
}
