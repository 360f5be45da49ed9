package watching

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// Bounds of what a peer can stage. The vault's account fixes the number of events, so only their
// signatures, which no hash covers, need a limit: staging takes at most about 600 bytes per event.
const (
	// hintsPerEvent is the average number of signatures kept. Most transactions make an event of their own.
	hintsPerEvent = 4
	// spareHints lets a short run include heights that took many transactions.
	spareHints = 1024
)

// errHistory is returned for a peer's events that do not lead to what the accounts show.
var errHistory = errors.New("these events do not lead to the vault's account")

// A download is one peer's run of events up to a known cut.
type download struct {
	staged

	target ledger.Cut
	// inspect is optional. It sees each event as it comes, with the cut after it, and can refuse the run.
	inspect func(e *ledger.Event, at ledger.Cut) error
	hints   int // hints counts the signatures of the run.
}

// download asks peers until the events of one lead from the base to the target. The caller discards the
// area afterwards, whatever the result.
func (l *eventLog) download(sc *routine.Scope, d *download) error {
	return d.ask(sc, func(page []ledger.Event) error {
		if err := d.addPage(page); err != nil || len(d.unsaved) < l.cfg.ReplayPage {
			return err
		}
		return d.save(l.store)
	})
}

// ask passes peers' pages to take, which adds them, and returns nil if they have led to the target.
func (d *download) ask(sc *routine.Scope, take func([]ledger.Event) error) error {
	_, err := routine.Converse[any](sc, PeerEvents{After: d.base.Number, To: d.target.Number}, take)
	if err == nil && d.end() != d.target {
		return fmt.Errorf("%w: they end at event %d, not %d", errHistory, d.end().Number, d.target.Number)
	}
	return err
}

// addPage checks the next page, or the first page of another peer.
func (d *download) addPage(page []ledger.Event) error {
	if len(page) > 0 && page[0].Number == d.base.Number+1 {
		d.points = nil
		d.unsaved = nil
		d.hints = 0
	}

	for i := range page {
		if last := d.end().Number; page[i].Number != last+1 || last == d.target.Number {
			return fmt.Errorf("%w: event %d after %d", errHistory, page[i].Number, last)
		}
		e, err := d.hashedPart(&page[i])
		if err != nil {
			return err
		}

		d.add(&e)
		at := d.end()
		if at.Number == d.target.Number && at != d.target {
			return fmt.Errorf("%w: event %d has another hash", errHistory, at.Number)
		}
		if d.inspect == nil {
			continue
		}
		if err := d.inspect(&e, at); err != nil {
			return err
		}
	}
	return nil
}

// hashedPart returns the fields of a peer's event that its hash covers, with the peer's signatures as
// unverified hints. Beyond the run's allowance, only the last signature of an event is kept.
func (d *download) hashedPart(given *ledger.Event) (ledger.Event, error) {
	e, err := ledger.ParseEvent(given.Encode())
	if err != nil {
		return e, fmt.Errorf("%w: event %d: %w", errHistory, given.Number, err)
	}

	e.Number = given.Number
	e.Unverified = true

	e.Signature = given.Signature
	if d.hints+len(given.Signatures) <= spareHints+hintsPerEvent*len(d.points) {
		e.Signatures = given.Signatures
		d.hints += len(given.Signatures)
	}
	return e, nil
}
