package ledger

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
)

// A writer puts elements into a layer and keeps the keys that are derived from them (indexes, totals) consistent. Nothing
// else writes either.
type writer struct {
	*layer
	olds    map[string][]byte     // values before the layer, of the hashed elements written; nil: none
	totals  map[intent.Key]*total // read on first use, written by flush
	issuers map[string]*uint64
	further map[ownerMint][]uint32 // entries of an owner above the lowest, ascending
	listed  map[ownerMint]bool     // set once further also has those below the layer
}

// An ownerMint identifies the entries that a wallet has of one mint.
type ownerMint struct{ owner, mint intent.Key }

func newWriter(below Store) *writer {
	return &writer{
		layer: newLayer(below), olds: make(map[string][]byte), totals: make(map[intent.Key]*total),
		issuers: make(map[string]*uint64), further: make(map[ownerMint][]uint32), listed: make(map[ownerMint]bool),
	}
}

// element writes a hashed element; old is its present value.
func (w *writer) element(key, old, now []byte) {
	if _, seen := w.olds[string(key)]; !seen {
		w.olds[string(key)] = old
	}
	w.put(key, now)
}

// replacements returns the hashed elements that the layer changes.
func (w *writer) replacements() []replacement {
	out := make([]replacement, 0, len(w.olds))
	for k, old := range w.olds {
		if now := w.writes[k]; !bytes.Equal(old, now) {
			out = append(out, replacement{key: k, old: old, new: now})
		}
	}
	return out
}

// putHead writes the head.
func (w *writer) putHead(old, now *head) { w.element([]byte{kindHead}, old.encode(), now.encode()) }

// markerValue returns the value of index keys that need none. It is not empty, because stores differ about empty values.
func markerValue() []byte { return []byte{1} }

// flush writes the counters. The writer must not be used for writing afterwards.
func (w *writer) flush() {
	for mint, n := range w.totals {
		w.put(mintKey(mint), n.encode())
	}
	for issuer, n := range w.issuers {
		w.put(textKey(kindIssuer, issuer), binary.LittleEndian.AppendUint64(nil, *n))
	}
}

func readCounter(s Store, key []byte) (uint64, error) {
	v, err := s.Get(key)
	if err != nil || v == nil {
		return 0, err
	}
	if len(v) != 8 {
		return 0, corruptError("a counter", v)
	}
	return binary.LittleEndian.Uint64(v), nil
}

// counter returns the cached value of a counter, and reads it on first use.
func counter[K comparable](s Store, cache map[K]*uint64, id K, key []byte) (*uint64, error) {
	if n, ok := cache[id]; ok {
		return n, nil
	}
	n, err := readCounter(s, key)
	if err != nil {
		return nil, err
	}
	cache[id] = &n
	return &n, nil
}

// putEntry writes an entry; before is its present value, nil for a new entry.
func (w *writer) putEntry(before *Entry, e Entry) error {
	var old Entry
	var oldBytes []byte
	if before != nil {
		old, oldBytes = *before, before.encode()
	}

	if old.Balance != e.Balance {
		if w.totals[e.Mint] == nil {
			sum, err := readTotal(w, e.Mint)
			if err != nil {
				return err
			}
			w.totals[e.Mint] = &sum
		}
		w.totals[e.Mint].replace(old.Balance, e.Balance)
	}

	if old.RequestNumber != e.RequestNumber {
		if old.RequestNumber != 0 {
			w.put(requestKey(old.RequestNumber), nil)
		}
		if e.RequestNumber != 0 {
			w.put(requestKey(e.RequestNumber), entryKey(e.Mint, e.Number)[1:])
		}
	}
	if before == nil {
		if err := w.indexAccount(e); err != nil {
			return err
		}
	}
	w.element(entryKey(e.Mint, e.Number), oldBytes, e.encode())
	return nil
}

// removeEntry deletes an entry without a balance.
func (w *writer) removeEntry(e Entry) error {
	if e.RequestNumber != 0 {
		w.put(requestKey(e.RequestNumber), nil)
	}
	w.element(entryKey(e.Mint, e.Number), e.encode(), nil)
	return w.unindexAccount(e)
}

// indexAccount adds a new entry to the index of accounts: the lowest entry of (owner, mint), and those above it.
func (w *writer) indexAccount(e Entry) error {
	of := ownerMint{e.Owner, e.Mint}
	key := pairKey(kindAccount, e.Owner, e.Mint)
	v, err := w.Get(key)
	if err != nil {
		return err
	}
	if v == nil {
		w.put(key, binary.BigEndian.AppendUint32(nil, e.Number))
		return nil
	}

	list := w.further[of]
	number := e.Number
	if lowest := binary.BigEndian.Uint32(v); number < lowest {
		w.put(key, binary.BigEndian.AppendUint32(nil, number))
		number = lowest
	}

	at, _ := slices.BinarySearch(list, number)
	w.further[of] = slices.Insert(list, at, number)
	w.put(furtherKey(of, number), markerValue())
	return nil
}

// unindexAccount takes an entry out of the index. If it was the account, the owner's next entry is the account from now on.
func (w *writer) unindexAccount(e Entry) error {
	of := ownerMint{e.Owner, e.Mint}
	key := pairKey(kindAccount, e.Owner, e.Mint)
	v, err := w.Get(key)
	if err != nil {
		return err
	}

	gone := e.Number
	if v != nil && binary.BigEndian.Uint32(v) == e.Number {
		list, err := w.furtherEntries(of)
		if err != nil {
			return err
		}
		if len(list) == 0 {
			w.put(key, nil)
			return nil
		}
		gone = list[0]
		w.put(key, binary.BigEndian.AppendUint32(nil, gone))
	}

	w.further[of] = slices.DeleteFunc(w.further[of], func(n uint32) bool { return n == gone })
	w.put(furtherKey(of, gone), nil)
	return nil
}

// furtherEntries returns the entries of an owner above the lowest. Most owners have none.
func (w *writer) furtherEntries(of ownerMint) ([]uint32, error) {
	list := w.further[of]
	if w.listed[of] {
		return list, nil
	}
	prefix := pairKey(kindFurther, of.owner, of.mint)
	err := w.below.Iterate(prefix, func(key, _ []byte) bool {
		if _, written := w.writes[string(key)]; !written {
			list = append(list, binary.BigEndian.Uint32(key[len(prefix):]))
		}
		return true
	})
	slices.Sort(list)
	w.further[of] = list
	w.listed[of] = true
	return list, err
}

// putItem writes an item: old is nil for a new one, now nil for one that leaves.
func (w *writer) putItem(item string, old, now *itemState) error {
	var before, after itemState
	var oldBytes, nowBytes []byte
	if old != nil {
		before, oldBytes = *old, old.encode()
		w.put(holdingKey(old.owner, item), nil)
	}
	if now != nil {
		after, nowBytes = *now, now.encode()
		w.put(holdingKey(now.owner, item), markerValue())
	}

	if (old == nil) != (now == nil) {
		issuer := issuerText(item)
		n, err := counter(w, w.issuers, issuer, textKey(kindIssuer, issuer))
		if err != nil {
			return err
		}
		if *n++; now == nil {
			*n -= 2
		}
	}

	if before.request != after.request {
		if before.request != 0 {
			w.put(requestKey(before.request), nil)
		}
		if after.request != 0 {
			w.put(requestKey(after.request), []byte(item))
		}
	}
	w.element(textKey(kindItem, item), oldBytes, nowBytes)
	return nil
}

// putWindow writes the window of (wallet, signer); nil deletes it.
func (w *writer) putWindow(wallet, signer intent.Key, old, now *Nonces) {
	key := pairKey(kindWindow, wallet, signer)
	if old != nil && old.ForgetAt != 0 && (now == nil || now.ForgetAt != old.ForgetAt) {
		w.put(expiryKey(old.ForgetAt, key), nil)
	}
	var oldBytes []byte
	if old != nil {
		oldBytes = old.encode()
	}

	if now == nil {
		w.element(key, oldBytes, nil)
		return
	}
	if now.ForgetAt != 0 && (old == nil || old.ForgetAt != now.ForgetAt) {
		w.put(expiryKey(now.ForgetAt, key), markerValue())
	}
	w.element(key, oldBytes, now.encode())
}

// putSession writes a session of a wallet; now nil deletes it.
func (w *writer) putSession(wallet intent.Key, old, now *Session) {
	s := now
	if s == nil {
		s = old
	}
	key := sessionKey(wallet, s.Key, s.Mint)
	if old != nil && (now == nil || now.Expires != old.Expires) {
		w.put(expiryKey(old.Expires, key), nil)
	}

	var oldBytes []byte
	if old != nil {
		oldBytes = old.encode()
	}
	if now == nil {
		w.element(key, oldBytes, nil)
		return
	}
	if old == nil || old.Expires != now.Expires {
		w.put(expiryKey(now.Expires, key), markerValue())
	}
	w.element(key, oldBytes, now.encode())
}

// issuerText returns the issuer part of an item's text.
func issuerText(item string) string {
	for i := range len(item) {
		if item[i] == '/' {
			return item[:i]
		}
	}
	return item
}
