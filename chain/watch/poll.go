package watch

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// An observation is one source's view of the vault at one finalized slot.
type observation struct {
	source int
	vault  *vault.Vault // nil: there is none
	cut    ledger.Cut
	slot   uint64
	time   int64
}

// poll reads the account from every source and replays what led to it. The result counts only if enough sources agree on it.
func (w *Watcher) poll(ctx context.Context) error {
	defer w.publishUnread()
	w.retryUnread(ctx, w.cfg.RetryPause)
	w.forgive()
	w.need = min(chain.AgreeingSources, len(chain.OfOwnCluster(w.cfg.Sources)))

	observations, err := w.observe(ctx)
	if len(observations) < w.need {
		return err
	}

	good, conflict := w.consistent(observations)
	defer w.noteOpen(observations, good)
	if len(good) < w.need {
		return w.publishError(ErrMismatch, conflict)
	}

	known := w.verified.follower.Cut()
	if w.agreed(eventNumbers(good)) > known.Number {
		return w.catchUp(ctx, good, conflict)
	}

	w.gapsInRow, w.starts = 0, nil
	w.backlog.set(0)
	if !w.publishAgreed(good, nil) && conflict != "" {
		return w.publishError(ErrMismatch, conflict)
	}

	return nil
}

// observe asks all sources at once. Once enough have answered it waits for the slower ones no longer than patience.
func (w *Watcher) observe(ctx context.Context) ([]observation, error) {
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()
	type answer struct {
		observation
		err error
	}

	answers := make(chan answer, len(w.cfg.Sources))
	for i, s := range w.cfg.Sources {
		go func() {
			v, now, err := chain.ReadVault(ctx, s.RPC, w.addr.Vault, rpc.CommitmentFinalized)

			a := answer{observation{source: i, vault: v, slot: now.Slot, time: now.Time}, err}
			if v != nil {
				a.cut = ledger.Cut{Number: v.EventNumber, Hash: v.EventHash}
			}
			answers <- a
		}()
	}
	var out []observation

	var failures []answer
	for range w.cfg.Sources {
		a := <-answers
		if a.err != nil {
			failures = append(failures, a)
			continue
		}

		if out = append(out, a.observation); len(out) == w.need {
			defer time.AfterFunc(patience, cancel).Stop()
		}
	}
	slices.SortFunc(out, func(a, b observation) int { return a.source - b.source })
	slices.SortFunc(failures, func(a, b answer) int { return a.source - b.source })

	var errs []error
	for _, a := range failures {
		errs = append(errs, &chain.SourceError{Name: w.cfg.Sources[a.source].Name, Err: a.err})
	}

	return out, errors.Join(errs...)
}

func eventNumbers(observations []observation) []uint64 {
	out := make([]uint64, len(observations))
	for i := range observations {
		out[i] = observations[i].cut.Number
	}
	return out
}

// agreed returns the highest of these values that enough sources reach; 0 where there are too few.
func (w *Watcher) agreed(values []uint64) uint64 {
	if len(values) < w.need {
		return 0
	}
	values = slices.Clone(values)
	slices.Sort(values)
	return values[len(values)-w.need]
}

// consistent leaves out observations that contradict what is verified, and those that enough others contradict. conflict describes
// the contradiction once it has lasted: where two contradict each other and there is no third, neither is believed.
func (w *Watcher) consistent(observations []observation) (good []observation, conflict string) {
	var wrong []string

	known := w.verified.follower.Cut().Number
	for _, s := range observations {
		if n := s.cut.Number; n >= w.began.Number && n <= known && s.cut != w.cut(n) {
			wrong = append(wrong, w.recordDissent(s.source, byAccount, fmt.Sprintf("event %d has another hash in its account", n)))
			continue
		}
		good = append(good, s)
	}
	against := countConflicts(good)

	outvoted := func(s observation) bool { return against[s.source] >= chain.AgreeingSources }
	for _, s := range good {
		if outvoted(s) {
			wrong = append(wrong, w.dissenting(s))
		}
	}
	good = slices.DeleteFunc(good, outvoted)

	against = countConflicts(good)
	for _, s := range good {
		switch {
		case against[s.source] > 0:
			wrong = append(wrong, w.dissenting(s))
		case s.cut.Number <= known:
			w.clearDissent(s.source, byAccount)
			fallthrough
		default:
			delete(w.dissentPolls, s.source)
		}
	}

	return good, strings.Join(slices.DeleteFunc(wrong, func(s string) bool { return s == "" }), "; ")
}

// dissenting counts the polls in which others contradicted a source, and returns a description once it has lasted.
func (w *Watcher) dissenting(s observation) string {
	if w.dissentPolls[s.source]++; w.dissentPolls[s.source] < gapPolls {
		return ""
	}
	return w.recordDissent(s.source, byAccount, fmt.Sprintf("at slot %d its account is at event %d, which others contradict", s.slot, s.cut.Number))
}

// countConflicts counts for each source how many others contradict it.
func countConflicts(observations []observation) map[int]int {
	out := map[int]int{}
	for i, a := range observations {
		for _, b := range observations[i+1:] {
			if contradicts(a, b) || contradicts(b, a) {
				out[a.source]++
				out[b.source]++
			}
		}
	}
	return out
}

// contradicts reports whether a shows events that b, at the same finalised slot or a later one, lacks, or another event of the
// same number.
func contradicts(a, b observation) bool {
	return a.cut.Number > b.cut.Number && b.slot >= a.slot || a.cut.Number == b.cut.Number && a.cut.Hash != b.cut.Hash
}

// publishAgreed publishes the state on which enough sources agree, and returns false if too few do. A source counts if it is at the newest
// verified event, or at a later event of the replay. A source that is ahead of the replay counts only once the replay has reached it.
func (w *Watcher) publishAgreed(good []observation, replaying *replay) bool {
	f := w.verified.follower
	known := f.Cut()
	var slots, times []uint64
	var newest *observation

	missing := 0
	for i := range good {
		s := &good[i]

		switch {
		case s.cut != known && (replaying == nil || s.cut.Number <= known.Number || replaying.hashAt(s.cut.Number) != s.cut.Hash):
			continue
		case s.vault == nil:
			missing++
			continue
		case s.cut != known: // ahead: what it shows of the slots before the next event
			slots = append(slots, min(s.slot, replaying.points[known.Number-replaying.base.Number].slot-1))
		case !f.Agrees(s.vault):
			w.recordDissent(s.source, byAccount, fmt.Sprintf("its account at event %d is not what the events make", known.Number))

			continue
		default:
			slots = append(slots, s.slot)
			if newest == nil || s.slot > newest.slot {
				newest = s
			}
		}

		times = append(times, uint64(max(s.time, 0)))
	}

	if missing >= w.need && known.Number == 0 {
		w.publish(nil, vault.Clock{}, fmt.Errorf("%w: network %s has no vault on this cluster yet", chain.ErrNotReady, w.cfg.File.Name))
		return true
	}

	if len(slots) < w.need || newest == nil {
		return false
	}

	if slot := w.agreed(slots); w.believesSlot(slot) {
		w.publish(newest.vault, vault.Clock{Slot: slot, Time: int64(w.agreed(times))}, nil)
	}

	return true // a stale source: what is known stays
}

// believesSlot reports whether the slot that sources agree on now replaces the one that is known. A lower one is that of a source
// that lags, and what is known stays. But where the slot moves on below the known one, poll after poll, the known one was never
// reached: an endpoint showed a slot of the future, and without this no later answer would count.
func (w *Watcher) believesSlot(slot uint64) bool {
	if slot >= w.slotNow() {
		w.lowerPolls = 0
		return true
	}

	if w.lowerPolls == 0 {
		w.lowerFrom = slot
	}

	if w.lowerPolls++; w.lowerPolls < lowerPolls || slot <= w.lowerFrom {
		return false
	}
	w.cfg.Logger.Warn("watcher: the endpoints have been below a slot that was shown before; it is not believed any more", "slot", slot, "shown", w.slotNow())
	w.lowerPolls = 0

	return true
}

func (w *Watcher) slotNow() uint64 {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.now.Slot
}

// publishError puts the watcher into an error state and returns the error.
func (w *Watcher) publishError(state error, text string) error {
	err := fmt.Errorf("%w: %s", state, text)
	w.publish(nil, vault.Clock{}, err)
	return err
}

// publish makes a result visible to other goroutines. A nil v leaves account and moment as they are.
func (w *Watcher) publish(v *vault.Vault, now vault.Clock, err error) {
	w.mu.Lock()
	if v != nil {
		if now.Slot != w.now.Slot {
			w.moved = time.Now()
		}
		w.account, w.now = v, now
		if w.first.Slot == 0 || now.Slot < w.first.Slot {
			w.first = now
		}
	}
	w.err = err
	w.mu.Unlock()
	w.updates.Notify()
}

// A dissentKind is the subject on which a source is contradicted.
type dissentKind string

const (
	byAccount      dissentKind = "account"
	byTransactions dissentKind = "transactions"
)

// recordDissent notes that others contradict a source, logs it once, and returns its description.
func (w *Watcher) recordDissent(source int, why dissentKind, what string) string {
	name := w.cfg.Sources[source].Name
	if len(w.cfg.Sources) == 1 { // there is no other to believe
		return fmt.Sprintf("%s: %s", name, what)
	}
	w.mu.Lock()
	old, known := w.dissent[source]
	if !known || old.dissentKind != why {
		w.dissent[source] = Dissent{Source: source, Name: name, What: what, Since: time.Now(), dissentKind: why}
	}
	w.mu.Unlock()
	if !known {
		w.cfg.Logger.Warn("watcher: an RPC endpoint contradicts the others and is not believed", "endpoint", source+1, "name", name, "what", what)
	}
	return fmt.Sprintf("%s: %s", name, what)
}

// forgive gives sources whose transactions were contradicted a new chance after forgivePauses: they are replayed last, so nothing else
// would show that they are well again. One that still shows what is not so is named again at the next event.
func (w *Watcher) forgive() {
	for _, d := range w.Dissents() {
		if d.dissentKind == byTransactions && time.Since(d.Since) >= forgivePauses*w.cfg.RetryPause {
			w.clearDissent(d.Source, byTransactions)
		}
	}
}

// clearDissent takes a contradiction back.
func (w *Watcher) clearDissent(source int, why dissentKind) {
	w.mu.Lock()
	old, known := w.dissent[source]
	if known = known && old.dissentKind == why; known {
		delete(w.dissent, source)
	}
	w.mu.Unlock()
	if known {
		w.cfg.Logger.Info("watcher: an RPC endpoint is believed again", "endpoint", source+1, "name", old.Name)
	}
}
