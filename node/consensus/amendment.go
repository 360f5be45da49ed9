package consensus

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// ErrAmended ends an engine whose settled state has other rules than its file. Its node starts again with those.
var ErrAmended = errors.New("the network has adopted an amendment")

// hasRulesOf reports whether the state has the same amendments as a file.
func (s *settledState) hasRulesOf(file *network.File) bool {
	isSame := func(a, b network.Adoption) bool { return reflect.DeepEqual(a, b) }

	return slices.EqualFunc(s.File().Amendments, file.Amendments, isSame)
}

// endHaltAtAdoption ends the halt of a release that could not execute an adoption. This one has executed that height,
// or has taken a state that lists it, so nothing is left for a person to judge.
func endHaltAtAdoption(c *Config, rules *network.File) error {
	var (
		at  uint64
		how string
	)

	_, err := fmt.Sscanf(c.VoteLog.Halted(), height.DisagreementFormat, &at, &how)
	if isOther := err != nil || !rules.AdoptedAt(at); isOther {
		return nil
	}

	// Only the first reason of a halt is stored, so this one may hide evidence against the key.
	evidence, err := c.Records.Evidence()
	if err != nil {
		return err
	}

	isOwn := func(ev *agreement.Evidence) bool { return ev.A.From == c.Self && ev.A.Instance.Height >= at }
	if slices.ContainsFunc(evidence, isOwn) {
		return nil
	}

	if err := c.VoteLog.Halt(""); err != nil {
		return err
	}

	c.Logger.Warn("this node votes again: it had stopped at an amendment that it now knows", "height", at)

	return nil
}

// whyLaterRules is Status.Why of a node that cannot read the amendment of a decided height.
func whyLaterRules(height uint64) string {
	return fmt.Sprintf("%v at height %d; upgrade this node", network.ErrLaterRules, height)
}
