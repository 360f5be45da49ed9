// Package journal lists the intents that a home has submitted for a wallet, one JSON line each.
//
// The outbox forgets an intent without a reference once it has expired. With the journal, a payout can
// still tell that the nonce was used by this home, and not by a payout elsewhere.
package journal

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
)

// fileName is the journal's name in the directory of the wallet's outbox.
const fileName = "journal.jsonl"

// An Entry is an intent of the journal. A later entry with the same id replaces it.
type Entry struct {
	ID intent.ID `json:"id"`
	// Nonce is 0 unless the intent uses a nonce of the wallet's own key.
	Nonce uint64 `json:"nonce,omitempty"`
	// To and Memo are set for a payment with a memo, which may have paid a row.
	To   *intent.Key `json:"to,omitempty"`
	Memo string      `json:"memo,omitempty"`
	// Shares has the further payees of such a payment.
	Shares []intent.Key `json:"shares,omitempty"`
}

// Submitted returns the entry of an intent that a node has, or may have.
func Submitted(id intent.ID, i *intent.Intent) Entry {
	e := Entry{ID: id}
	if i.Signer == nil {
		e.Nonce = i.Nonce
	}

	if i.Kind == intent.Pay && i.Memo != "" {
		e.To = i.To
		e.Memo = i.Memo

		for _, s := range i.Shares {
			e.Shares = append(e.Shares, s.To)
		}
	}

	return e
}

// Dropped returns the entry of an intent that has used no nonce and paid nothing.
func Dropped(id intent.ID) Entry { return Entry{ID: id} }

// Append adds an entry. It is one write, so commands need no lock. The line break comes first, so that
// a line which a crash has cut does not spoil the next.
func Append(dir string, e Entry) error {
	line, err := json.Marshal(e)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	f, err := os.OpenFile(filepath.Join(dir, fileName), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = f.Write(append([]byte("\n"), line...))

	return errors.Join(err, f.Close())
}

// Create makes an empty journal unless there is one.
func Create(dir string) error {
	f, err := os.OpenFile(filepath.Join(dir, fileName), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	return f.Close()
}

// Read returns the entries by their ids. It leaves out damaged lines, whose nonces are then unexplained.
func Read(dir string) (map[intent.ID]Entry, error) {
	text, err := os.ReadFile(filepath.Join(dir, fileName))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("reading the home's journal: %w", err)
	}

	entries := map[intent.ID]Entry{}

	for line := range bytes.Lines(text) {
		var e Entry
		if json.Unmarshal(line, &e) == nil {
			entries[e.ID] = e
		}
	}

	return entries, nil
}
