package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// idleSlots is the number of slots between two looks at a quiet vault. A look at every slot would hide an alarm
// that the engine fails to set.
const idleSlots = 4

var errBlind = errors.New("the endpoints do not answer")

// A view stands in for a node's watcher. It shows the final slots.
type view struct {
	node         *node
	shown        moment
	err          error
	blind, stale period
}

// restart forgets the cluster's time until the first look. The events are on disk.
func (v *view) restart() { v.shown.Time, v.err = 0, errBlind }

// poll schedules a look at the vault within a time, if that would show something new.
func (v *view) poll(within time.Duration) {
	p, w := v.node.process, v.node.w
	if p == nil {
		return
	}

	final, err := v.look()
	young := final.cut.Number > 0 && w.cluster.events[final.cut.Number-1].Slot+w.file.Params.CutMargin > v.shown.Slot
	changed := final != v.shown && (young || final.cut != v.shown.cut) || final.Slot >= v.shown.Slot+idleSlots
	if changed || !errors.Is(err, v.err) {
		p.later(w.between(0, within), func() {
			v.shown, v.err = v.look()
			p.engine.VaultChanged()
		})
	}
}

// look returns what the node's endpoints show now.
func (v *view) look() (moment, error) {
	switch w := v.node.w; {
	case v.blind.covers(w.now):
		return v.shown, errBlind
	case v.stale.covers(w.now):
		return v.shown, v.err
	default:
		return w.cluster.slots[w.cluster.final], nil
	}
}

// Head implements consensus.Vault.
func (v *view) Head() (ledger.Cut, uint64) { return v.shown.cut, v.shown.Slot }

// Time implements consensus.Vault.
func (v *view) Time() int64 { return v.shown.Time }

// TimeAt implements consensus.Vault.
func (v *view) TimeAt(slot uint64) int64 {
	return v.shown.Time - int64(time.Duration(v.shown.Slot-min(slot, v.shown.Slot))*slotTime/time.Second)
}

// Events implements consensus.Vault.
func (v *view) Events(after, to uint64) ([]ledger.Event, error) {
	if after > to || to > v.shown.cut.Number {
		return nil, fmt.Errorf("events after %d up to %d: the watcher has %d", after, to, v.shown.cut.Number)
	}
	return slices.Clone(v.node.w.cluster.events[after:to]), nil
}

// LogStart implements consensus.Vault.
func (*view) LogStart() uint64 { return 0 }

// Updates implements consensus.Vault. A Stepper is told of them by a call.
func (*view) Updates() <-chan struct{} { return nil }

// Err implements consensus.Vault.
func (v *view) Err() error { return v.err }
