package faucet

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// maxRecords bounds the wallets that had a gift in one period: the file stays below 2 MB, which is written anew for each gift.
const maxRecords = 4096

// maxGiftLog bounds the file in bytes: maxRecords records take less.
const maxGiftLog = 8 << 20

// The states of a part of a gift. Between begun and sent nothing leaves this machine.
const (
	begun = ""
	none  = "none" // this gift has no such part
	sent  = "sent" // perhaps
	done  = "done"
)

// A part is a transaction of a gift.
type part struct {
	State     string `json:"state"`
	Signature string `json:"signature,omitempty"`
}

// A record is one wallet's gift.
type record struct {
	Wallet  intent.Key `json:"wallet"`
	From    string     `json:"from,omitempty"` // who asked: an address, or a network of IPv6
	Request string     `json:"request,omitempty"`
	Time    int64      `json:"time"`
	SOL     part       `json:"sol"`
	Tokens  part       `json:"tokens"`

	// Deposit is the symbol of the token that Tokens deposits, if any. It does not change once Tokens is sent.
	Deposit string `json:"deposit,omitempty"`
}

func over(p part) bool { return p.State == done || p.State == none }

func (r *record) complete() bool { return over(r.SOL) && over(r.Tokens) }

// empty reports whether no part of the gift can have been sent.
func (r *record) empty() bool {
	for _, p := range []part{r.SOL, r.Tokens} {
		if p.State != begun && p.State != none {
			return false
		}
	}
	return true
}

// A giftLog records the gifts of the last period. The caller holds the lock.
type giftLog struct {
	path    string
	network intent.Hash
	unlock  func() error
	list    []*record // the oldest first
}

type giftLogFile struct {
	Version int         `json:"version"`
	Network intent.Hash `json:"network"`
	Records []*record   `json:"records"`
}

const giftLogVersion = 1

// openGiftLog locks the file against other faucets and reads it.
func openGiftLog(path string, net intent.Hash) (*giftLog, error) {
	unlock, err := lock(path + ".lock")
	if err != nil {
		return nil, err
	}
	b := &giftLog{path: path, network: net, unlock: unlock}
	if err := b.load(); err != nil {
		return nil, errors.Join(err, unlock())
	}
	return b, nil
}

func (b *giftLog) load() error {
	text, err := os.ReadFile(b.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("faucet: state: %w", err)
	}
	list, err := parseGiftLog(text, b.network)
	if err != nil {
		return fmt.Errorf("faucet: state %s: %w; name another --state, or delete it to forget who had gifts", b.path, err)
	}
	b.list = list
	return nil
}

// parseGiftLog reads a state file.
func parseGiftLog(text []byte, net intent.Hash) ([]*record, error) {
	if len(text) > maxGiftLog {
		return nil, fmt.Errorf("it has %d bytes", len(text))
	}
	var f giftLogFile
	if err := json.Unmarshal(text, &f); err != nil {
		return nil, err
	}
	switch {
	case f.Version != giftLogVersion:
		return nil, fmt.Errorf("version %d is not %d", f.Version, giftLogVersion)
	case f.Network != net:
		return nil, fmt.Errorf("it is of the network %s, not %s", f.Network, net)
	case len(f.Records) > maxRecords:
		return nil, fmt.Errorf("it has %d records", len(f.Records))
	}

	seen := map[intent.Key]bool{}
	for _, r := range f.Records {
		if r == nil || seen[r.Wallet] {
			return nil, errors.New("a record is empty, or stands twice")
		}
		seen[r.Wallet] = true
		for _, p := range []part{r.SOL, r.Tokens} {
			if p.State != begun && p.State != none && p.State != sent && p.State != done {
				return nil, fmt.Errorf("%q is not a valid state", p.State)
			}
		}
	}
	return f.Records, nil
}

// save writes the log durably.
func (b *giftLog) save() error {
	text, err := json.Marshal(giftLogFile{giftLogVersion, b.network, b.list})
	if err != nil {
		return fmt.Errorf("faucet: encoding the state: %w", err)
	}
	if err := atomicfile.Write(b.path, text, 0o600); err != nil {
		return fmt.Errorf("faucet: writing the state: %w", err)
	}
	return nil
}

func (b *giftLog) close() error { return b.unlock() }

// prune deletes the records of older gifts.
func (b *giftLog) prune(before time.Time) {
	n := 0
	for n < len(b.list) && b.list[n].Time <= before.Unix() {
		n++
	}
	b.list = b.list[n:]
}

func (b *giftLog) of(wallet intent.Key) *record {
	for _, r := range b.list {
		if r.Wallet == wallet {
			return r
		}
	}
	return nil
}

// from returns the number of gifts to an address, and the oldest one.
func (b *giftLog) from(address string) (n int, oldest *record) {
	for _, r := range b.list {
		if r.From != address {
			continue
		}
		if oldest == nil {
			oldest = r
		}
		n++
	}
	return n, oldest
}

func (b *giftLog) add(r *record) bool {
	if len(b.list) >= maxRecords {
		return false
	}
	b.list = append(b.list, r)
	return true
}

func (b *giftLog) forget(r *record) {
	for i := range b.list {
		if b.list[i] == r {
			b.list = append(b.list[:i:i], b.list[i+1:]...)
			return
		}
	}
}
