package watching

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// forgivePauses is how many RetryPauses an endpoint is held to show wrong transactions: ten minutes by default.
const forgivePauses = 20

// A dissentKind is the subject on which a source is contradicted.
type dissentKind string

const (
	byAccount      dissentKind = "account"
	byTransactions dissentKind = "transactions"
)

// A Dissent is a source that others contradict.
type Dissent struct {
	Source int
	Name   string
	What   string
	Since  time.Time

	kind dissentKind
}

// trust decides which sources are believed, and in which order they are replayed.
type trust struct {
	// Panel is that of the present poll.
	Panel

	cfg *Config
	// dissents is sorted by source. Views share it, so it is never changed in place.
	dissents []Dissent
	sources  []standing
}

// A standing is what a source has done lately.
type standing struct {
	disputedPolls int       // disputedPolls counts the polls in a row in which it was contradicted.
	unlisted      time.Time // unlisted is when it last failed to list transactions.
	overran       time.Time // overran is when one of its turns last ended.
	overruns      int       // overruns counts its turns that have ended since the last verified event (turn.go).

	ahead   observation // ahead is an answer whose time counts once its event is verified.
	vouched int64       // vouched is the time of its last answer that counts.
}

func newTrust(cfg *Config) *trust {
	return &trust{Panel: fullPanel(len(cfg.Sources)), cfg: cfg, sources: make([]standing, len(cfg.Sources))}
}

// agreedAccount returns the account at the newest event that enough sources have reached. Of several it returns the
// earliest, since one source's slot may lie in the future.
func (t *trust) agreedAccount(good []observation) observation {
	number := t.agreed(eventNumbers(good))

	var at *observation

	for i := range good {
		if s := &good[i]; s.cut.Number == number && (at == nil || s.slot < at.slot) {
			at = s
		}
	}

	return *at
}

// timeWithout returns a time at which a source has shown no event after a verified one, or 0. An answer that is ahead
// says nothing about that, since events have no times. So it is kept, and the time also moves on in a busy vault.
func (t *trust) timeWithout(s *observation, verified uint64) int64 {
	source := &t.sources[s.source]

	switch {
	case s.cut.Number <= verified:
		source.vouched = s.time
	case source.ahead.cut.Number <= verified:
		source.vouched = source.ahead.time
	case source.ahead.cut.Number < s.cut.Number:
		return source.vouched
	}

	source.ahead = *s

	return source.vouched
}

// record notes who was contradicted in a poll, given the newest verified event. It returns a description of the
// contradictions that have lasted.
func (t *trust) record(now time.Time, v *verdict, known uint64) (conflict string) {
	var wrong []string

	for _, s := range v.refuted {
		what := fmt.Sprintf("event %d has another hash in its account", s.cut.Number)
		wrong = append(wrong, t.recordDissent(now, s.source, byAccount, what))
	}

	for _, s := range slices.Concat(v.outvoted, v.disputed) {
		t.sources[s.source].disputedPolls++
		if t.sources[s.source].disputedPolls >= gapPolls {
			what := fmt.Sprintf("at slot %d its account is at event %d, which others contradict", s.slot, s.cut.Number)
			wrong = append(wrong, t.recordDissent(now, s.source, byAccount, what))
		}
	}

	for _, s := range v.undisputed {
		t.sources[s.source].disputedPolls = 0
		if s.cut.Number <= known {
			t.clearDissent(s.source, byAccount)
		}
	}

	return strings.Join(wrong, "; ")
}

// isInDoubt reports whether a source is contradicted, and has not been so for long enough to be named.
func (t *trust) isInDoubt(s observation) bool {
	n := t.sources[s.source].disputedPolls

	return n > 0 && n < gapPolls
}

// find returns the index that a source's dissent has or would have.
func (t *trust) find(source int) (index int, found bool) {
	return slices.BinarySearchFunc(t.dissents, source, func(d Dissent, source int) int { return d.Source - source })
}

// dissentsBy reports whether a source is contradicted on a subject.
func (t *trust) dissentsBy(source int, why dissentKind) bool {
	i, known := t.find(source)

	return known && t.dissents[i].kind == why
}

// recordDissent notes that others contradict a source, logs it once, and returns its description.
func (t *trust) recordDissent(now time.Time, source int, why dissentKind, what string) string {
	d := Dissent{Source: source, Name: t.cfg.Sources[source], What: what, Since: now, kind: why}

	switch i, known := t.find(source); {
	case len(t.sources) == 1: // There is no other to believe.
	case !known:
		t.dissents = slices.Insert(slices.Clone(t.dissents), i, d)
		t.cfg.Logger.Warn("watcher: an RPC endpoint contradicts the others and is not believed",
			"endpoint", source+1, "name", d.Name, "what", what)
	case t.dissents[i].kind != why:
		t.dissents = slices.Replace(slices.Clone(t.dissents), i, i+1, d)
	}

	return fmt.Sprintf("%s: %s", d.Name, what)
}

// clearDissent takes a contradiction back.
func (t *trust) clearDissent(source int, why dissentKind) {
	if !t.dissentsBy(source, why) {
		return
	}

	t.dissents = slices.DeleteFunc(slices.Clone(t.dissents), func(d Dissent) bool { return d.Source == source })
	t.cfg.Logger.Info("watcher: an RPC endpoint is believed again", "endpoint", source+1, "name", t.cfg.Sources[source])
}

// forgive gives sources whose transactions were contradicted a new chance after forgivePauses: they are replayed last,
// so nothing else would show that they are well again. One that still shows what is not so is named again at the next
// event.
func (t *trust) forgive(now time.Time) {
	for _, d := range t.dissents {
		if now.Sub(d.Since) >= forgivePauses*t.cfg.RetryPause {
			t.clearDissent(d.Source, byTransactions)
		}
	}
}

// replayOrder returns the sources of good observations in their order. Those that are late come last, unless they are
// being replayed.
func (t *trust) replayOrder(now time.Time, good []observation, replayed int) []int {
	var prompt, late []int

	for _, source := range t.order(now, replayed) {
		switch i := slices.IndexFunc(good, func(s observation) bool { return s.source == source }); {
		case i < 0:
		case good[i].late && source != replayed:
			late = append(late, source)
		default:
			prompt = append(prompt, source)
		}
	}

	return append(prompt, late...)
}

// order returns the panel: first the one that is being replayed, then by how many turns they have used up, and among
// equals last those whose transactions were contradicted, took too long lately, or could not be listed just now.
func (t *trust) order(now time.Time, replayed int) []int {
	rank := func(source int) int {
		s := &t.sources[source]

		switch {
		case source == replayed:
			return -1
		case t.dissentsBy(source, byTransactions), now.Sub(s.unlisted) < t.cfg.RetryPause,
			now.Sub(s.overran) < forgivePauses*t.cfg.RetryPause:
			return 2*s.overruns + 1
		default:
			return 2 * s.overruns
		}
	}

	out := slices.Clone(t.Panel)
	slices.SortStableFunc(out, func(a, b int) int { return rank(a) - rank(b) })

	return out
}
