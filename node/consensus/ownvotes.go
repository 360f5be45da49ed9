package consensus

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// A home that is restored as a whole, from a snapshot of a disk, brings an older vote log and the mark that belongs to it. What the
// others hold of this key's votes shows it: certificates with its signature, and evidence.

// compareVotes looks for this key's commit in a certificate that this node did not make. If the vote log does not hold it, the log is
// older than what the key has said.
func (e *Engine) compareVotes(d *decision) {
	signed := func(s ledger.MemberSignature) bool { return s.Member == e.Self }
	inst := d.header.Instance
	if e.Key == nil || e.lossCovers(inst) || !slices.ContainsFunc(d.cert.Signatures, signed) {
		return
	}

	held, err := e.VoteLog.Committed(inst, d.cert.View, d.digest)
	if err == nil && !held {
		err = e.VoteLog.MarkIncomplete(fmt.Sprintf("this key has committed at height %d, and the vote log does not hold it", inst.Height))
	}
	if err != nil {
		e.fail(fmt.Errorf("comparing the vote log with a certificate: %w", err))
	}
}

// lossCovers reports whether the vote log is known to lack votes of an instance. A log that was
// carried here should have them all, and one whose loss has a bound all after that.
func (e *Engine) lossCovers(inst ledger.Instance) bool {
	loss := e.silence.log.Loss()
	return e.VoteLog.Incomplete() && loss.Waiver != records.Carried &&
		(loss.Through.Height == 0 || agreement.CompareInstances(inst, loss.Through) <= 0)
}

// selfAccused stops the votes of a member against which there is evidence: it does not know why its key contradicts itself.
func (e *Engine) selfAccused(ev agreement.Evidence) {
	if e.Key != nil && ev.A.From == e.Self {
		e.halt(fmt.Sprintf("this node's key has contradicted itself (%s at height %d view %d): another process has the key, or had it",
			ev.A.Kind, ev.A.Instance.Height, ev.A.View))
	}
}

// addEvidence keeps evidence of a member that contradicted itself, and gossips it if it is new.
func (e *Engine) addEvidence(ev agreement.Evidence) {
	fresh, err := e.Records.AddEvidence(&ev)
	if err != nil {
		e.Logger.Warn("evidence could not be kept", "err", err)
		return
	}
	if fresh {
		e.Metrics.Evidence.Inc()
		e.Logger.Warn("a member contradicted itself", "member", ev.A.From, "height", ev.A.Instance.Height, "view", ev.A.View, "kind", ev.A.Kind)
		e.BroadcastEvidence(ev)
		e.selfAccused(ev)
	}
}
