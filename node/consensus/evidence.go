package consensus

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
)

// contradictedItself begins the reason of a halt by evidence. Every release stores these words.
const contradictedItself = "this node's key has contradicted itself"

// addEvidence keeps evidence of a member that contradicted itself, and gossips it if it is new.
func (e *Engine) addEvidence(ev agreement.Evidence) {
	fresh, err := e.Records.AddEvidence(&ev)
	if err != nil {
		e.Logger.Warn("evidence could not be kept", "err", err)
	}

	v := &ev.A
	if fresh && err == nil {
		e.Metrics.Evidence.Inc()
		e.Logger.Warn("a member contradicted itself",
			"member", v.From, "height", v.Instance.Height, "view", v.View, "kind", v.Kind)
		e.BroadcastEvidence(ev)
	}

	// Evidence stops the key even if the disk has not taken it.
	if fresh && e.Key != nil && v.From == e.Self && v.Instance.Height >= e.liableFrom {
		e.halt(fmt.Sprintf("%s (%s at height %d view %d): another process has the key, or had it",
			contradictedItself, v.Kind, v.Instance.Height, v.View))
	}
}

// excusePast sets liableFrom when a height begins. Evidence is public and lasts for ever, so anyone could stop the key
// with that of a height before its start, or of one whose votes it has lost. Neither shows that a second process runs.
func (e *Engine) excusePast(height uint64) {
	if e.silence.covers(ledger.Instance{Height: height}) {
		e.liableFrom = height + 1
	} else if e.liableFrom == 0 {
		e.liableFrom = height
	}
}

// reviewEvidence deletes the stored evidence that does not verify, and ends a halt that came from it. The halt ends
// first, because after a crash in between only the evidence shows where the halt came from.
func reviewEvidence(c *Config) error {
	review, err := c.Records.ReviewEvidence(func(ev *agreement.Evidence) error { return ev.Verify(c.Network, c.Verify) })
	if err != nil {
		return err
	}

	haltedByEvidence := strings.HasPrefix(c.VoteLog.Halted(), contradictedItself)
	if haltedByEvidence && review.Slandered[c.Self] && !review.Proved[c.Self] {
		if err := c.VoteLog.Halt(""); err != nil {
			return err
		}
		c.Logger.Warn("this node votes again: the evidence that had stopped it was forged")
	}

	if err := review.Apply(); err != nil {
		return err
	}
	if members := len(review.Slandered); members > 0 {
		c.Logger.Warn("forged evidence was deleted", "members", members)
	}
	return nil
}
