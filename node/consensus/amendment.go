package consensus

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/network"
)

// ErrAmended ends an engine whose settled state has other rules than its file. Its node starts again with those.
var ErrAmended = errors.New("the network has adopted an amendment")

// endIfAmended ends the loop, and reports true, if the settled state has other rules than the engine's parts. So no
// height is begun or executed under old rules.
func (e *Engine) endIfAmended() bool {
	isSame := func(a, b network.Adoption) bool { return reflect.DeepEqual(a, b) }
	if slices.EqualFunc(e.settled.File().Amendments, e.File.Amendments, isSame) {
		return false
	}

	e.failed = ErrAmended

	return true
}

// endHaltAtAdoption ends the halt of a release that could not execute an adoption. This one has executed that height,
// or has taken a state that lists it, so nothing is left for a person to judge.
func endHaltAtAdoption(c *Config, rules *network.File) error {
	var (
		height uint64
		how    string
	)

	// Every release stores these words, with "settled" or "certified".
	_, err := fmt.Sscanf(c.VoteLog.Halted(), "height %d is %s but this node computes otherwise:", &height, &how)
	if isOther := err != nil || !rules.AdoptedAt(height); isOther {
		return nil
	}

	// Only the first reason of a halt is stored, so this one may hide evidence against the key.
	evidence, err := c.Records.Evidence()
	if err != nil {
		return err
	}

	isOwn := func(ev *agreement.Evidence) bool { return ev.A.From == c.Self && ev.A.Instance.Height >= height }
	if slices.ContainsFunc(evidence, isOwn) {
		return nil
	}

	if err := c.VoteLog.Halt(""); err != nil {
		return err
	}

	c.Logger.Warn("this node votes again: it had stopped at an amendment that it now knows", "height", height)

	return nil
}

// whyLaterRules is Status.Why of a node that cannot read the amendment of a decided height.
func whyLaterRules(height uint64) string {
	return fmt.Sprintf("%v at height %d; upgrade this node", network.ErrLaterRules, height)
}
