//go:build compat

package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// programTimeout bounds a program that hangs. The limits of its calls add up to three minutes at most.
const programTimeout = 15 * time.Minute

// A call is one entry in the script of a program in testdata/programs. Each program reads the fields that it needs.
type call struct {
	topic string

	// Action is what spare.mjs does, and Method how a payment is read: status or waitFor.
	Action string `json:"action,omitzero"`
	Method string `json:"method,omitzero"`
	// Limit is how many seconds each request to the client may wait, as stopwatch.mjs counts them.
	Limit int `json:"limit,omitzero"`
	// ID is the payment that is read or refunded.
	ID string `json:"id,omitzero"`

	// Count equal payments of Amount TUSD go to Acme in a row. No other call of the story has their Memo.
	Count   int    `json:"count"`
	Amount  int    `json:"amount"`
	Memo    string `json:"memo,omitzero"`
	IsNamed bool   `json:"isNamed,omitzero"`

	// IsFrozen is the state of the spare node, and Restarts gives the call a new client.
	IsFrozen bool `json:"isFrozen,omitzero"`
	Restarts bool `json:"restarts,omitzero"`

	// Shares is what the store shares with the program: a connection, or a pool of Size connections.
	Shares string `json:"shares,omitzero"`
	Size   int    `json:"size,omitzero"`
	// IsWrapped passes a driver as a function, and an item as an object.
	IsWrapped bool `json:"isWrapped,omitzero"`

	// Device names an outbox. Lifetime is in seconds, and zero stands for the default.
	Device   string `json:"device,omitzero"`
	Lifetime int    `json:"lifetime,omitzero"`
	Renews   bool   `json:"renews,omitzero"`
	// IsLost marks a payment that will not settle. A program does not send it, and a command does not wait for it.
	IsLost bool `json:"isLost,omitzero"`
}

// An outcome is what a program has seen of a call.
type outcome struct {
	ID, Error string
	IsLate    bool
	// Waits has the seconds that each request has used of its limit.
	Waits []float64
	// Marks is the number of rows that the program's transaction has left.
	Marks float64
}

// drawPayments draws a call with at least so many equal payments.
func drawPayments(s *story, topic string, least int) call {
	return call{
		topic:   topic,
		Count:   least + s.random.IntN(2),
		Amount:  1 + s.random.IntN(5),
		Memo:    fmt.Sprint("order ", s.random.Uint64()),
		IsNamed: true,
	}
}

func shuffled[T any](s *story, list ...T) []T {
	s.random.Shuffle(len(list), func(a, b int) { list[a], list[b] = list[b], list[a] })

	return list
}

// runProgram runs a program with the version's client and the firm's key, and returns the result of each call.
func (s *story) runProgram(name string, calls ...call) (results []outcome) {
	dir := filepath.Join(s.dir, "programs")
	if _, err := os.Stat(dir); err != nil {
		must(s.t, os.CopyFS(dir, os.DirFS("testdata/programs")))
		must(s.t, os.Symlink(s.net.version.path("clients", "js", "node_modules"), filepath.Join(dir, "node_modules")))
	}

	clients, err := filepath.Abs("../../clients")
	must(s.t, err)

	script, err := json.Marshal(map[string]any{
		"node":     s.net.api,
		"network":  filepath.Join(s.net.home, "network.json"),
		"key":      s.toAddresses.Replace("Firm.json"),
		"to":       s.toAddresses.Replace("Acme"),
		"database": os.Getenv(databaseVariable),
		"drivers":  filepath.Join(clients, "js", "test", "postgres", "package.json"),
		"store":    s.dir,
		"calls":    calls,
	})
	must(s.t, err)

	interpreter := "node"
	if filepath.Ext(name) == ".py" {
		interpreter = filepath.Join(clients, "python", ".venv", "bin", "python")
	}

	ctx, cancel := context.WithTimeout(s.t.Context(), programTimeout)
	defer cancel()

	out, err := output(ctx, s.dir, "env", "PYTHONPATH="+s.net.version.path("clients", "python"),
		"PYTHONDONTWRITEBYTECODE=1", interpreter, filepath.Join(dir, name), string(script))
	must(s.t, err)
	s.decode(&results, out)

	for k, c := range calls {
		entry, err := json.Marshal(c)
		must(s.t, err)

		fmt.Fprintf(&s.log, "%s %s\n  %+v\n", name, entry, results[k])
	}

	return results
}

// paidByMemo waits until the firm has nothing under way, and returns the TUSD that it has paid under each memo.
func (s *story) paidByMemo() amounts {
	var page struct {
		History, Unsettled []struct{ Memo, Amount string }
	}

	s.net.until(s.t, "the end of the firm's payments", func() bool {
		var wallet struct{ Pending []string }

		page.Unsettled = nil

		s.get(&wallet, "/api/wallets/Firm")
		s.get(&page, "/api/wallets/Firm/history?kind=pay&direction=out&limit=200")

		return len(wallet.Pending)+len(page.Unsettled) == 0
	})

	paid := amounts{}

	for _, row := range page.History {
		units, err := strconv.ParseFloat(row.Amount, 64)
		must(s.t, err)

		paid[row.Memo] += units / baseUnits
	}

	return paid
}

// stepOf returns the step of a call, given what the firm has paid under each memo.
func stepOf(c call, r outcome, paid amounts) step {
	seen := step{
		topic:  c.topic,
		isLate: r.IsLate,
		got:    amounts{"Acme": paid[c.Memo]},
		truth:  amounts{"Acme": float64(c.Count * c.Amount)},
	}
	if r.Error != "" {
		seen.exit = 1
	}

	return seen
}

// sellEqualItems is a page at which the firm buys several items of one price, a few seconds apart.
func sellEqualItems(s *story) {
	s.join("Firm", 100)
	s.join("Acme", 1)

	var calls []call

	for _, isWrapped := range shuffled(s, false, true) {
		c := drawPayments(s, "equal purchases in a row", 2)
		c.IsNamed = false
		c.IsWrapped = isWrapped
		calls = append(calls, c)
	}

	results := s.runProgram("shop.mjs", calls...)
	paid := s.paidByMemo()

	for k, c := range calls {
		s.record(stepOf(c, results[k], paid))
	}
}
