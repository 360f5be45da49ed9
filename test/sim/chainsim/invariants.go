package chainsim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
)

const (
	// settleTime is how long a height can take once the faults have ended: a turn of a minute at each of two endpoints
	// that lie, the life of a blockhash, and a minute for the takeover and the transactions.
	settleTime = 4 * time.Minute
	// followTime is how long a watcher can take after that to have the newest event.
	followTime = 2 * time.Minute
	// lieTime is added to that for each transaction and each endpoint that has lied to the watcher. The endpoints' turns
	// double until one is long enough for a whole replay, and a liar wastes its own.
	lieTime = time.Second
	// doubledTurns is added to settleTime beside two endpoints that mislead a settler, since both turns can be doubled.
	doubledTurns = 2 * time.Minute
	// endTime is added to a watcher's limit for its settler, which cannot end a height before the watcher shows it: the
	// pass that is under way, a poll, and two requests about its transactions.
	endTime = 5 * time.Second

	// mostPolls bounds the polls in pollWindow: a burst of 16, ten wake-ups a second, and those of the timer.
	mostPolls  = 16 + 20 + 4
	pollWindow = 2 * time.Second
)

// MostSigned returns how many transactions a settler can sign for a height of some chunks, from its start until some
// time after the decision. It is the bound that docs/spec/endpoints.md states.
func MostSigned(chunks int, after, poll time.Duration) int {
	return 8*(chunks+2) + int(after/(4*poll))
}

// spending is what one node has signed for a height.
type spending struct {
	starts int
	signed int
	refill uint64         // refill is what its payer has received since the decision, in lamports.
	raised []*Transaction // raised has those at a price above the usual cap, since it has had its disk.
}

// checkLog checks what the node's watcher has published.
func (n *node) checkLog() {
	checked, err := n.w.cluster.CheckWatcher(n.watcher, n.endpoints, n.checked)
	if err != nil {
		n.w.fail("%s: %v", n.name, err)
	}

	if checked != n.checked {
		n.w.note("%s has event %d", n.name, checked)
	}

	n.checked = checked

	if err := n.watcher.Err(); errors.Is(err, watch.ErrGap) || errors.Is(err, watch.ErrMismatch) {
		n.w.Reach(WatcherError)
	}

	if len(n.watcher.Dissents()) > 0 {
		n.w.Reach(Dissent)
	}

	if n.watcher.UnreadCount() > 0 {
		n.w.Reach(SetAside)
	}
}

// checkOldEvents checks the whole log again, since the watcher may have replaced its older points by marks.
func (n *node) checkOldEvents() {
	if err := n.w.cluster.checkEvents(n.watcher, 0); err != nil {
		n.w.fail("%s: %v", n.name, err)
	}
}

// checkPolls counts a poll.
func (n *node) checkPolls() {
	n.polls = append(n.polls, n.w.now)
	if i := len(n.polls) - mostPolls/2; i >= 0 && n.w.now-n.polls[i] < pollWindow {
		n.w.Reach(ManyPolls)
	}

	if len(n.polls) <= mostPolls {
		return
	}

	if n.w.now-n.polls[0] < pollWindow {
		n.w.fail("%s polls more than %d times in %v", n.name, mostPolls, pollWindow)
	}

	n.polls = n.polls[1:]
}

// checkSigned counts a new transaction of a settler as spent, since an endpoint can have it executed at any time.
func (w *world) checkSigned(t *Transaction) {
	n := w.nodes[slices.IndexFunc(w.nodes, func(n *node) bool { return n.payer == t.payer() })]

	// A settler works on its oldest job that is not over.
	all := w.decisions()
	i := slices.IndexFunc(all, n.worksOn)

	if i < 0 {
		return // Its job has been removed while the transaction was on its way.
	}

	d := all[i]
	s := d.spent[n]

	most := s.starts * MostSigned(len(d.Chunks), w.now-d.at, settlerPoll)
	s.signed++

	if s.signed > most/2 {
		w.Reach(HalfOfQuota)
	}

	if s.signed > most {
		w.fail("%s has signed %d transactions for height %d in %v", n.name, s.signed, d.Header.Height, w.now-d.at)
	}

	if t.isRaised() {
		w.Reach(RaisedBid)

		s.raised = append(s.raised, t)
		w.checkRaised(n, s)
	}
}

// isRaised reports whether a transaction bids more than the usual cap, and more than ranking it above others explains.
func (t *Transaction) isRaised() bool {
	price, _ := bank.Price(&t.tx.Message)

	return price > 2*settle.DefaultMaxPrice
}

// worksOn reports whether a node's settler has a decision that is not over for it.
func (n *node) worksOn(d *decision) bool {
	status, _ := n.settler.Status(d.Header.Height)
	over := []settle.Stage{settle.StageSettled, settle.StageDropped, settle.StagePassed}

	return n.holds(d) && !slices.Contains(over, status.Stage)
}

// checkRaised checks that the raised fees which were paid, or can still be, are at most half of the payer's funds.
func (w *world) checkRaised(n *node, s *spending) {
	var fees uint64

	for _, t := range s.raised {
		if t.shown != nil || w.cluster.isValid(t) {
			fees += bank.Fee(&t.tx.Message)
		}
	}

	switch {
	case w.file.Params.Slice == 0:
		w.fail("%s raises its bid on a network without a window", n.name)
	case countHad(n.endpoints, Fault.hoards) > 1:
	case fees > (w.funds+s.refill)/2:
		w.fail("%s has signed raised fees of %d lamports, and had %d", n.name, fees, w.funds+s.refill)
	case fees > w.funds/4:
		w.Reach(HalfOfAllowance)
	}
}

// refillEmptyPayer plays the operator of a preyed node, whose endpoint can use up its little SOL by fees at the usual
// prices (docs/runbooks/settlement-lag.md). It does so once per height, and only when that height is late.
func (w *world) refillEmptyPayer(d *decision) {
	const emptyBelow = 2_000_000 // Lamports for the account's rent and one large fee.

	n := w.nodes[0]
	isLate := w.now > d.at+settleTime

	if !w.preyed || !isLate || d.refilledAt != 0 || w.cluster.accounts[n.payer].Lamports >= emptyBelow {
		return
	}

	refill := w.funds - w.cluster.accounts[n.payer].Lamports

	w.note("%s has an empty fee payer, which is refilled", n.name)
	w.cluster.SetBalance(n.payer, w.funds)

	d.refilledAt = w.now
	d.spent[n].refill = refill
}

// checkProgress ends the run when nothing is left that must happen, and fails it when that has taken too long.
func (w *world) checkProgress() {
	if d := w.decided; d != nil && w.isHeld(d) {
		w.refillEmptyPayer(d)

		w.busy = w.now

		if w.now > max(w.span, w.crowd, d.at, d.refilledAt)+w.settleLimit() {
			w.fail("height %d has not settled", d.Header.Height)
		}

		return
	}

	for _, n := range w.nodes {
		if lacks, extra := n.lacks(); lacks != "" {
			if w.now > max(w.span, w.busy)+n.followLimit()+extra {
				w.fail("%s %s", n.name, lacks)
			}

			return
		}
	}

	for _, n := range w.nodes { // An event can have changed after it was compared.
		n.checked = 0
		n.checkLog()
		n.countOdds()
	}

	w.finished = len(w.waiting) == 0
	w.done = w.done || (w.finished && w.cluster.change == nil)
}

// settleLimit returns how long a height can take after the faults have ended.
func (w *world) settleLimit() time.Duration {
	if slices.ContainsFunc(w.nodes, func(n *node) bool { return countHad(n.endpoints, Fault.misleadsSettler) > 1 }) {
		return followTime + settleTime + doubledTurns
	}

	return followTime + settleTime
}

// followLimit returns how long a node's watcher can take after that to have the newest event.
func (n *node) followLimit() time.Duration {
	liars := countHad(n.endpoints, Fault.liesToWatcher)

	return followTime + time.Duration(liars*len(n.w.cluster.history))*lieTime
}

// isHeld reports whether a node has a decision.
func (w *world) isHeld(d *decision) bool {
	return slices.ContainsFunc(w.nodes, func(n *node) bool { return n.process != nil && n.holds(d) })
}

// lacks describes what a node that can follow the vault has not done yet, or returns "". extra is how long that can
// take beyond followLimit.
func (n *node) lacks() (what string, extra time.Duration) {
	switch {
	case n.process == nil:
		return "is down", 0
	case !n.canFollow():
		return "", 0
	case n.checked < uint64(len(n.w.cluster.Events)) || n.watcher.Err() != nil:
		return fmt.Sprintf("has event %d of %d: %v", n.checked, len(n.w.cluster.Events), n.watcher.Err()), 0
	case n.isBehind():
		return "shows a slot or a time from before the end of the faults", 0
	case n.w.decided != nil:
		return "has not taken the decided height", 0
	}

	for _, d := range n.w.concluded {
		if n.worksOn(d) {
			return fmt.Sprintf("still works on height %d", d.Header.Height), endTime
		}
	}

	return "", 0
}

// isBehind reports whether a node's watcher shows a moment before the end of the faults.
func (n *node) isBehind() bool {
	_, shown := n.watcher.Finalized()

	return shown.Slot < uint64(n.w.span/SlotTime) || shown.Time < startTime+int64(n.w.span/time.Second)
}
