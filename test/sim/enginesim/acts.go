package enginesim

import (
	"time"

	"github.com/phantom-paradox/paradox/node/committee/membership"
)

// perform does an act of the scenario.
func (w *world) perform(a Act) {
	w.reach(string(a.Kind))
	if a.For > 0 {
		w.note("%s (%d) for %v", a.Kind, a.Who, a.For.Round(time.Millisecond))
	} else {
		w.note("%s (%d)", a.Kind, a.Who)
	}

	switch a.Kind {
	case Crash, PowerCut, LoseMark, LoseDisk, OldDisk, OldHome, LoseSlices, Resume, Move:
		w.nodes[a.Who].crashSoon(a)
	case BackUp:
		w.nodes[a.Who].backUp()
	case FailReads:
		w.nodes[a.Who].badReads.extend(w.now + a.For)
	case FailWrites:
		w.nodes[a.Who].badWrites.extend(w.now + a.For)
	case FillDisk, CrowdDisk:
		w.nodes[a.Who].fillDisk(a)
	case CopyKey:
		w.nodes[a.Who].proveCopy()
	case StepClock, LeapClock:
		w.nodes[a.Who].stepClock(a)
	case Overload:
		w.overloaded.extend(w.now + a.For)
	case Meddle:
		w.strangers.meddle(a.For)
	case Partition:
		w.links.partitions = append(w.links.partitions, partition{side: a.Who, until: w.now + a.For})
	case Outage:
		w.links.outage.extend(w.now + a.For)
	case Loss:
		w.links.lossy.extend(w.now + a.For)
	case Blind:
		w.nodes[a.Who].view.blind.extend(w.now + a.For)
	case Stale:
		w.nodes[a.Who].view.stale.extend(w.now + a.For)
	case Admit, Remove:
		w.approve(a)
	case Amend:
		w.approveAmendment(a)
	case Halt, SlowFinality, SlowClock, Crowd, Unpaid:
		w.cluster.faults[a.Kind] = max(w.cluster.faults[a.Kind], w.now+a.For)
	default:
		w.wallets.perform(a)
	}
}

// A period is a fault that lasts until a time of the run.
type period time.Duration

func (p *period) extend(until time.Duration) { *p = max(*p, period(until)) }

func (p period) covers(now time.Duration) bool { return now < time.Duration(p) }

// approve lets the operators of all honest members approve a change. The approvals spread with links.sync.
func (w *world) approve(a Act) {
	who := w.nodes[a.Who]
	change := membership.Change{Remove: &who.key.public}
	if a.Kind == Admit {
		member := who.member(1)
		change = membership.Change{Admit: &member, Join: membership.SignJoin(who.key.private, w.net.Hash, &member)}
	}

	for _, n := range w.nodes {
		if n.role.Weight > 0 && n.honest() {
			now := w.time().Add(n.role.Skew).Unix()
			n.approval = membership.Sign(n.key.private, w.net.Hash,
				membership.Approval{Change: change, Made: now, Expires: now + lifetime})
		}
	}
	w.links.sync()
}

// endFaults stops the Byzantine nodes for good, and begins to wait for the covered payments.
func (w *world) endFaults() {
	w.note("the faults end")

	for _, n := range w.nodes {
		if !n.honest() && n.liar.isOver() {
			n.stop()
		}
	}
	w.every(slotTime, w.oracle.checkProgress)
}
