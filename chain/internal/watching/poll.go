package watching

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// poll reads the account from every source and replays what led to it. The result counts only if enough sources agree
// on it.
func (m *Machine) poll(sc *routine.Scope) error {
	defer func() { m.board.reportUnread(&m.replayer.current().unread) }()

	m.trust.Panel = m.facts.Panel
	m.replayer.retryUnread(sc, m.cfg.RetryPause)
	m.trust.forgive(sc.Now())

	observations, err := m.observe(sc)
	if len(observations) < m.trust.need() {
		return err
	}

	good, conflict := m.sift(sc.Now(), observations)
	defer m.noteOpen(observations, good)

	if len(good) < m.trust.need() {
		return m.board.publishError(ErrMismatch, conflict)
	}

	if m.trust.agreed(eventNumbers(good)) > m.log.verified.number() {
		return m.replayer.catchUp(sc, good, conflict)
	}

	m.replayer.caughtUp(sc.Now())

	if !m.replayer.publishAgreed(sc.Now(), good, nil) && conflict != "" {
		return m.board.publishError(ErrMismatch, conflict)
	}

	return nil
}

// sift records who is contradicted, and returns the good observations. conflict describes a contradiction once it has
// lasted: where two contradict each other and there is no third, neither is believed.
func (m *Machine) sift(now time.Time, observations []observation) (good []observation, conflict string) {
	v := judge(observations, &m.log.Index)

	return v.good, m.trust.record(now, v, m.log.newest())
}

// noteOpen records whether a poll has left a question open: a source shows an event that is not verified yet, or is in
// doubt.
func (m *Machine) noteOpen(all, good []observation) {
	ahead := func(s observation) bool { return s.cut.Number > m.log.verified.number() }
	m.pace.open = slices.ContainsFunc(good, ahead) || slices.ContainsFunc(all, m.trust.isInDoubt)
}
