package watching

import (
	"errors"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// A quick source must not take the place of a slow one, and a slow one must not hold up the polls. So a poll never
// cancels a read. An answer that comes too late for it counts in the next one, since what is finalised stays true.
const (
	// patience is how long a poll waits for the other sources once enough agree.
	patience = 250 * time.Millisecond
	// doubtPatience is how long it waits for a read while enough sources have answered, but differently.
	doubtPatience = 2 * time.Second
	// observeTimeout bounds a read. It is longer than a pool's own patience with an endpoint.
	observeTimeout = 30 * time.Second
	// closeSlots and closeSeconds are how far apart two answers can be and still agree.
	closeSlots   = 8
	closeSeconds = 4
)

// A lookout reads the account from one source, one request at a time.
type lookout struct {
	busy  bool      // busy is set while a read is under way.
	began time.Time // began is when that read began.
	// seen and err are the result of the last read that has ended.
	seen *observation
	err  error
}

// observe returns the newest answer of each source of the panel. It also asks the others, so that they can return.
func (m *Machine) observe(sc *routine.Scope) ([]observation, error) {
	for source := range m.lookouts {
		m.lookouts[source].ask(sc, source, m.cfg.Sources[source])
	}

	m.awaitAnswers(sc)

	var (
		out  []observation
		errs []error
	)

	for source, l := range m.lookouts {
		errs = append(errs, l.err)

		if l.seen != nil && m.trust.has(source) {
			l.seen.late = l.busy
			out = append(out, *l.seen)
		}
	}

	return out, errors.Join(append(errs, sc.Err())...)
}

// ask begins a read, unless one is under way.
func (l *lookout) ask(sc *routine.Scope, source int, name string) {
	if l.busy {
		return
	}

	l.busy = true
	l.began = sc.Now()

	sc.Go(func() {
		a, err := routine.Ask[Account](sc.WithTimeout(observeTimeout), ReadVault{Source: source})
		if err != nil {
			*l = lookout{err: &chain.SourceError{Name: name, Err: err}}

			return
		}

		*l = lookout{seen: &observation{source: source, vault: a.Vault, slot: a.Clock.Slot, time: a.Clock.Time}}
		if a.Vault != nil {
			l.seen.cut = ledger.Cut{Number: a.Vault.EventNumber, Hash: a.Vault.EventHash}
		}
	})
}

// awaitAnswers waits until enough sources have answered, then for them to agree, and then briefly for the rest.
func (m *Machine) awaitAnswers(sc *routine.Scope) {
	need := m.trust.need()
	allEnded := func() bool { return m.lastBegun().IsZero() }

	sc.WaitFor(time.Time{}, func() bool { return allEnded() || len(m.answers()) >= need })
	sc.WaitFor(m.lastBegun().Add(doubtPatience), func() bool { return allEnded() || mostAlike(m.answers()) >= need })
	sc.WaitFor(sc.Now().Add(patience), allEnded)
}

// lastBegun returns when the newest of the panel's open reads began, or the zero time if all have ended.
func (m *Machine) lastBegun() (at time.Time) {
	for _, source := range m.trust.Panel {
		if l := &m.lookouts[source]; l.busy && l.began.After(at) {
			at = l.began
		}
	}

	return at
}

// answers returns those that the panel has given since observe asked.
func (m *Machine) answers() (out []*observation) {
	for _, source := range m.trust.Panel {
		if l := &m.lookouts[source]; !l.busy && l.seen != nil {
			out = append(out, l.seen)
		}
	}

	return out
}

// mostAlike returns the largest number of answers that agree with one of them. A source that stands still shows the
// right event for as long as the vault is quiet, so the moments must be close too.
func mostAlike(answers []*observation) (most int) {
	for _, a := range answers {
		differs := func(b *observation) bool {
			return a.cut != b.cut || distance(a.slot, b.slot) > closeSlots || distance(a.time, b.time) > closeSeconds
		}
		most = max(most, len(slices.DeleteFunc(slices.Clone(answers), differs)))
	}

	return most
}

func distance[T int64 | uint64](a, b T) uint64 { return uint64(max(a, b) - min(a, b)) }
