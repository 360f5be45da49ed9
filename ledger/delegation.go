package ledger

import (
	"encoding/binary"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
)

// A Delegation is an entry owner's permission for a key to act in the entry's mint, given to the vault and not signed as an intent: so
// an address of a program, which cannot sign a text, can have sessions too (docs/spec/events.md).
type Delegation struct {
	Key     intent.Key
	Actions uint8  // bits as in a session's element; none of them ends the session
	Volume  uint64 // base units, gross, fees included
	End     uint64 // unix seconds
}

// DelegationBytes is the length of an encoded delegation.
const DelegationBytes = 32 + 1 + 8 + 8

// Encode returns the delegation as instruction and event carry it.
func (d *Delegation) Encode() []byte {
	b := make([]byte, 0, DelegationBytes)
	b = append(append(b, d.Key[:]...), d.Actions)
	b = binary.LittleEndian.AppendUint64(b, d.Volume)
	return binary.LittleEndian.AppendUint64(b, d.End)
}

// ParseDelegation reads what Encode writes.
func ParseDelegation(b [DelegationBytes]byte) Delegation {
	return Delegation{
		Key: intent.Key(b[:32]), Actions: b[32], Volume: binary.LittleEndian.Uint64(b[33:]), End: binary.LittleEndian.Uint64(b[41:]),
	}
}

// ActionBits returns the bits of actions in a delegation. Actions that no session can have are left out.
func ActionBits(actions []intent.Action) uint8 {
	s := Session{Actions: actions}
	return s.actionBits()
}

// latestEnd bounds when a delegated session ends, in unix seconds: some 35,000 years from now, and no sum of times overflows.
const latestEnd = 1 << 40

// session returns the session that the delegation opens after a header of the given time, or nil if it opens none.
func (d *Delegation) session(mint intent.Key, now int64) *Session {
	s := &Session{Key: d.Key, Mint: mint, Max: d.Volume, Expires: int64(min(d.End, latestEnd)), Actions: actionsOf(d.Actions)}
	if len(s.Actions) == 0 || s.Expires <= now {
		return nil
	}
	return s
}

// delegatedWallet holds a wallet's sessions while events are applied. No other event changes it.
type delegatedWallet struct {
	sessions map[sessionID]*Session
	windows  map[intent.Key]bool // of session keys
}

// delegatedWallet returns a wallet's sessions, which are read when the first event needs them.
func (o *Opening) delegatedWallet(wallet intent.Key) (*delegatedWallet, error) {
	if d := o.delegated[wallet]; d != nil {
		return d, nil
	}
	before := StateReader{table: o.run.below}
	sessions, err := before.Sessions(wallet)
	if err != nil {
		return nil, err
	}
	keys, err := before.windowKeys(wallet, o.head.time)
	if err != nil {
		return nil, err
	}

	d := &delegatedWallet{sessions: make(map[sessionID]*Session), windows: make(map[intent.Key]bool)}
	for k := range sessions {
		d.sessions[sessionID{sessions[k].Key, sessions[k].Mint}] = &sessions[k]
	}
	for _, k := range keys {
		d.windows[k] = true
	}
	if o.delegated == nil {
		o.delegated = make(map[intent.Key]*delegatedWallet)
	}
	o.delegated[wallet] = d
	return d, nil
}

// applyDelegated ends the session of the delegation's key, and opens the new one if there is room for it.
func (o *Opening) applyDelegated(e *Event) error {
	entry, ok, err := readEntry(o.events, e.Mint, e.Entry)
	if err != nil {
		return err
	}
	if !ok {
		return fmt.Errorf("%w: entry %d of %s is not open", ErrConflict, e.Entry, e.Mint)
	}
	wallet, key := entry.Owner, e.Delegation.Key
	if key == wallet {
		return nil // the window of a wallet's own key must never be forgotten
	}

	o.run.lastEvents[wallet] = e.Number
	d, err := o.delegatedWallet(wallet)
	if err != nil {
		return err
	}
	id := sessionID{key, e.Mint}
	old, opened := d.sessions[id], e.Delegation.session(e.Mint, o.head.time)
	if old == nil && len(d.sessions) >= MaxSessions || !d.windows[key] && len(d.windows) >= MaxWindows {
		opened = nil
	}

	if old != nil || opened != nil {
		o.events.putSession(wallet, old, opened)
	}

	if old != nil {
		o.run.withdrawn.add(Subject{Wallet: wallet, Key: key, Mint: e.Mint}, Cutoff{Revoked: old.Expires})
	}

	if old != nil && opened == nil {
		o.run.withdrawn.add(Subject{Wallet: wallet, Key: key}, Cutoff{})
		o.run.withdrawn.add(Subject{Wallet: wallet, Key: key, Mint: e.Mint}, Cutoff{Ended: Stamp{Created: o.head.time}})
	}

	if opened == nil {
		delete(d.sessions, id)
		return nil
	}
	d.sessions[id], d.windows[key] = opened, true
	return o.keepWindow(wallet, key, opened.Expires+o.longestAge())
}

// keepWindow makes the nonce window of a session key last until a time at least.
func (o *Opening) keepWindow(wallet, key intent.Key, until int64) error {
	old, there, err := o.window(wallet, key)
	if err != nil {
		return err
	}
	now := old
	now.ForgetAt = max(old.ForgetAt, until)
	if there {
		o.events.putWindow(wallet, key, &old, &now)
	} else {
		o.events.putWindow(wallet, key, nil, &now)
	}
	return nil
}

// longestAge returns the longest lifetime of an intent, in seconds.
func (o *Opening) longestAge() int64 {
	m := o.file.MaxAge
	return max(m.Default, m.Ask, m.Session)
}
