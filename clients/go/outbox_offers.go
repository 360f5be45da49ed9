package client

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/ledger"
)

// offerSuffix is the ending of a file that holds an offer as JSON.
const offerSuffix = ".offer"

// withdrawalSuffix is the ending of a [withdrawalFile].
const withdrawalSuffix = ".withdrawn"

// cancelledByUser is the reason why an offer has ended that its user has withdrawn.
const cancelledByUser = "its user has cancelled it"

// An offer is the history of a resting intent that upkeep has cancelled. It is kept until it expires.
type offer struct {
	// Intents are the first intent and its successors. All but the last are cancelled.
	Intents []storedIntent `json:"intents"`
	// Cancel is the upkeep's cancel, from before it is sent until its result is reported.
	Cancel *storedIntent `json:"cancel,omitempty"`
	// Ended is the reason why the offer gets no further successor, or empty.
	Ended string `json:"ended,omitempty"`
}

func (f *offer) end(reason string) { f.Ended = cmp.Or(f.Ended, reason) }

func (f *offer) current() *intent.Signed { return f.Intents[len(f.Intents)-1].Signed }

// cancelled returns the intent that Cancel cancels, or nil.
func (f *offer) cancelled() *intent.Signed { return f.withNonce(nonceKeyOf(f.Cancel.Signed)) }

func (f *offer) withNonce(key nonceKey) *intent.Signed {
	for _, i := range f.Intents {
		if nonceKeyOf(i.Signed) == key {
			return i.Signed
		}
	}

	return nil
}

// A storedIntent is written as the base64 of its wire form.
type storedIntent struct{ Signed *intent.Signed }

// MarshalText implements [encoding.TextMarshaler].
func (s storedIntent) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, s.Signed.Encode()), nil
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (s *storedIntent) UnmarshalText(text []byte) error {
	wire, err := base64.StdEncoding.AppendDecode(nil, text)
	if err != nil {
		return err
	}

	s.Signed, err = intent.Decode(wire)

	return err
}

func readOffer(path string) (f offer, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return f, err
	}

	if err := json.Unmarshal(text, &f); err != nil {
		return f, fmt.Errorf("%s is damaged: %w", path, err)
	}

	if len(f.Intents) == 0 || slices.Contains(f.Intents, storedIntent{}) || (f.Cancel != nil && f.cancelled() == nil) {
		return f, fmt.Errorf("%s is damaged: it lacks an intent", path)
	}

	return f, nil
}

// loadOffers reads the offers at the first call, and removes those that have expired. The caller holds o.mu.
func (o *Outbox) loadOffers() error {
	if o.offers == nil {
		files, err := o.findFiles(dirindex.Active)
		if err != nil {
			return err
		}

		offers := map[string]offer{}

		for _, file := range only(files, func(file string) bool { return filepath.Ext(file) == offerSuffix }) {
			switch f, err := readOffer(filepath.Join(o.dir, file)); {
			case err == nil:
				offers[file] = f
			case !errors.Is(err, fs.ErrNotExist): // The index also has an offer whose first write has failed.
				return err
			}
		}

		o.offers = offers
	}

	for name, f := range o.offers {
		if f.Cancel == nil && !mayStillSettle(f.current().Expires) {
			delete(o.offers, name)
			_ = o.removeFiles(name) // The next process tries again.
		}
	}

	return o.refresh()
}

// updateOffer changes the offer of an intent under the lock, and stores it. It begins one if there is none.
func (o *Outbox) updateOffer(of *intent.Signed, change func(*offer) error) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err := o.loadOffers(); err != nil {
		return err
	}

	name, f := o.findOffer(nonceKeyOf(of))
	if name == "" {
		name = rand.Text() + offerSuffix
		f = offer{Intents: []storedIntent{{Signed: of}}}
	}

	if err := change(&f); err != nil {
		return err
	}

	text, err := json.Marshal(f)
	if err != nil {
		return err
	}

	if err := o.writeActive(name, text); err != nil {
		return fmt.Errorf("writing to the outbox: %w", err)
	}

	o.offers[name] = f

	return nil
}

// findOffer returns the offer that has used a nonce, or an empty name. The caller holds o.mu.
func (o *Outbox) findOffer(key nonceKey) (string, offer) {
	for name, f := range o.offers {
		if f.withNonce(key) != nil {
			return name, f
		}
	}

	return "", offer{}
}

func (o *Outbox) endOffer(of *intent.Signed, reason string) error {
	return o.updateOffer(of, func(f *offer) error {
		f.end(reason)
		return nil
	})
}

func (o *Outbox) dropCancel(of *intent.Signed) error {
	return o.updateOffer(of, func(f *offer) error {
		f.Cancel = nil
		return nil
	})
}

// unfinishedOffers returns a key's offers that have a cancel, in the order of its nonces.
func (o *Outbox) unfinishedOffers(key nonceKey) (list []offer, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	err = o.loadOffers()

	for _, f := range o.offers {
		if f.Cancel != nil && f.current().From == key.wallet && f.current().SigningKey() == key.signer {
			list = append(list, f)
		}
	}

	slices.SortFunc(list, func(a, b offer) int { return cmp.Compare(a.Cancel.Signed.Nonce, b.Cancel.Signed.Nonce) })

	return list, err
}

// EndOffer keeps [Upkeep] from offering the wallet's ask with a nonce again. It returns the ask or its latest
// successor, which the caller must cancel, or nil if the ask is not the outbox's. An [Owner] calls it for each cancel.
func (o *Outbox) EndOffer(wallet intent.Key, nonce uint64) (latest *intent.Signed, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	key := nonceKey{wallet: wallet, signer: wallet, nonce: nonce}
	if err := o.loadOffers(); err != nil {
		return nil, err
	}

	latest = o.heldAsk(key)
	if latest == nil {
		return nil, nil
	}

	if err := o.writeWithdrawal(key, latest); err != nil {
		return nil, fmt.Errorf("writing to the outbox: %w", err)
	}

	// Upkeep stores a successor before it looks for that file, so of two processes at least one sees the other.
	if o.lock == nil {
		o.offers = nil
		o.indexes = newIndexes(o.dir) // One that is only in memory does not notice other processes.
		err = o.loadOffers()
	}

	if name, f := o.findOffer(key); name != "" {
		latest = f.current()
	}

	return latest, err
}

// EndOffer is [Outbox.EndOffer] for the outbox in a directory, which another process may have open.
func EndOffer(dir string, wallet intent.Key, nonce uint64) (latest *intent.Signed, err error) {
	unlocked := &Outbox{dir: dir, outboxState: &outboxState{swept: time.Now(), indexes: newIndexes(dir)}}
	latest, err = unlocked.EndOffer(wallet, nonce)

	return latest, unlessMissing(err)
}

// withdrawalFile returns the file which shows that the user has cancelled the ask with a nonce. It has the ask's
// expiry, after which another offer can get the nonce. A file that 0.7.0 has written is empty.
func withdrawalFile(key nonceKey) string {
	return fmt.Sprintf("%s-%d%s", key.wallet, key.nonce, withdrawalSuffix)
}

func (o *Outbox) withdrawalPath(key nonceKey) string {
	return filepath.Join(o.dir, withdrawalFile(key))
}

// withdrawalsAmong returns the nonces of the withdrawal files among some.
func withdrawalsAmong(files []string) (keys []nonceKey) {
	for _, file := range files {
		name, isWithdrawal := strings.CutSuffix(file, withdrawalSuffix)
		address, digits, _ := strings.Cut(name, "-")
		wallet, keyErr := intent.ParseKey(address)
		nonce, nonceErr := strconv.ParseUint(digits, 10, 64)

		if isWithdrawal && keyErr == nil && nonceErr == nil {
			keys = append(keys, nonceKey{wallet: wallet, signer: wallet, nonce: nonce})
		}
	}

	return keys
}

// writeWithdrawal writes the withdrawal file of a nonce. Only the holder of the lock may seal the index afterwards.
func (o *Outbox) writeWithdrawal(key nonceKey, latest *intent.Signed) error {
	text := fmt.Append(nil, latest.Expires)
	if o.lock == nil {
		return atomicfile.Write(o.withdrawalPath(key), text, 0o600)
	}

	return o.writeActive(withdrawalFile(key), text)
}

// writeActive stores a file that each process reads.
func (o *Outbox) writeActive(file string, text []byte) error {
	write := func() error { return atomicfile.Write(filepath.Join(o.dir, file), text, 0o600) }
	return o.indexes.open.Change(write, activeEntry(file))
}

// whyEnded returns the reason why an offer must not be made again, or an empty text.
func (o *Outbox) whyEnded(f *offer) string {
	for _, i := range f.Intents {
		text, err := os.ReadFile(o.withdrawalPath(nonceKeyOf(i.Signed)))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}

		if expires, err := strconv.ParseInt(string(text), 10, 64); err != nil || expires == i.Signed.Expires {
			return cancelledByUser
		}
	}

	return f.Ended
}

// isOnOffer reports whether an intent is an unexpired ask that its user has not cancelled. The caller holds o.mu.
func (o *Outbox) isOnOffer(s *intent.Signed) bool {
	return s.Kind == intent.Ask && time.Now().Unix() < s.Expires && !o.isWithdrawn(s)
}

// isWithdrawn reports whether an intent is an ask whose offer has been ended. The caller holds o.mu.
func (o *Outbox) isWithdrawn(s *intent.Signed) bool {
	name, f := o.findOffer(nonceKeyOf(s))
	if name == "" {
		f = offer{Intents: []storedIntent{{Signed: s}}}
	}

	return s.Kind == intent.Ask && o.whyEnded(&f) != ""
}

// storedOffer returns the latest successor of an ask, or else the ask, and whether a move of it is unfinished.
func (o *Outbox) storedOffer(ask *intent.Signed) (latest *intent.Signed, isMoving bool) {
	o.mu.Lock()
	defer o.mu.Unlock()

	name, f := o.findOffer(nonceKeyOf(ask))
	if name == "" || f.Intents[0].Signed.Sig != ask.Sig {
		return ask, false
	}

	return f.current(), f.Cancel != nil && o.whyEnded(&f) == ""
}

// heldAsk returns the outbox's unexpired ask with a nonce, or nil. The caller holds o.mu.
func (o *Outbox) heldAsk(key nonceKey) *intent.Signed {
	if _, f := o.findOffer(key); len(f.Intents) > 1 {
		return f.withNonce(key)
	}

	if h, isHeld := o.holdOn(key); isHeld && h.record.last().Kind == intent.Ask {
		return h.record.last()
	}

	return nil
}

// awaitsSuccessor reports whether an ask that is being moved needs a nonce. The caller holds o.mu.
func (o *Outbox) awaitsSuccessor(key nonceKey) bool {
	key.nonce -= ledger.NonceWindow

	for _, f := range o.offers {
		if f.Cancel != nil && nonceKeyOf(f.Cancel.Signed) == key {
			return true
		}
	}

	return false
}

// heldIntent returns the outbox's unexpired intent with a nonce, or nil.
func (o *Outbox) heldIntent(key nonceKey) *intent.Signed {
	o.mu.Lock()
	defer o.mu.Unlock()

	if h, isHeld := o.holdOn(key); isHeld {
		return h.record.last()
	}

	return nil
}

// holdNonceOf stores a record that only keeps other wishes from an intent's nonce. The caller holds o.mu.
func (o *Outbox) holdNonceOf(s *intent.Signed) error {
	r := &record{name: rand.Text(), suffix: sentSuffix, attempts: []*intent.Signed{s}, written: time.Now()}
	o.hold(r, true)
	o.indexUnnamed(r)

	if _, err := o.exemptNetworks(); err != nil { // The record would otherwise pass for one of an earlier release.
		return err
	}

	return o.write(r)
}
