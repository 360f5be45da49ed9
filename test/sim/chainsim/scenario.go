package chainsim

import (
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/txform/future"
)

// The situations that Result.Reached counts beside faults and lies.
const (
	Backfill     = "events from a peer"
	SettledLong  = "settled height of several transactions"
	Undone       = "height that was undone"
	RaisedBid    = "raised bid"
	Crash        = "crash"
	LostDisk     = "lost disk"
	DamagedLog   = "damaged log"
	FailingDisk  = "writes that fail"
	Flood        = "flood of wake-ups"
	Strangers    = "strangers that name the vault"
	Crowd        = "crowd that outbids the usual cap"
	LastingCrowd = "crowd that stays"
	Dissent      = "endpoint that is named as contradicted"
	SetAside     = "transaction that was set aside"
	WatcherError = "watcher that reports an error"
	Obscured     = "settling transaction that no endpoint can show"

	SharedProvider = "provider that serves all nodes"
)

// Situations returns the keys of Result.Reached.
func Situations() []string {
	all := []string{
		Backfill, SettledLong, Undone, RaisedBid, Crash, LostDisk, DamagedLog, FailingDisk, Flood, Strangers,
		Crowd, LastingCrowd, Dissent, SetAside, WatcherError, Obscured, SharedProvider,
		RefusedProcessed, UnreadableEntry, NamedDeposit, NamedMethod,
	}
	for _, form := range future.IDForms() {
		all = append(all, string(form))
	}

	for _, f := range slices.Concat(mishaps(), liesToWatchers(), liesToSettlers()) {
		all = append(all, string(f))
	}

	for _, lie := range peerLies() {
		all = append(all, string(lie))
	}

	return all
}

// drawActs schedules the traffic and the faults of a run.
func (w *world) drawActs() {
	for range 2 + w.IntN(8) {
		w.After(w.between(0, w.span), w.traffic)
	}

	if w.oneIn(6) { // In a busy vault, endpoints are rarely at the same event.
		w.drawBusyVault()
	}

	if w.oneIn(4) {
		w.drawBacklog()
	}

	w.obscures = w.oneIn(4)

	if w.file.Params.Slice != 0 && w.oneIn(10) { // The bid rises once a transaction has expired.
		w.Reach(Crowd)
		w.crowd = w.span + 2*blockhashLife*SlotTime
	}

	for _, n := range w.nodes {
		w.drawMishaps(n)

		if !w.oneIn(4) { // Some lies come with true events, which would hide a watcher that is stuck.
			w.After(w.span, func() { n.peers.Lie = "" })
		}

		for range w.IntN(3) {
			w.After(w.between(0, w.span), func() { w.mishap(n) })
		}
	}
}

// drawBusyVault draws an event in every slot until the faults end.
func (w *world) drawBusyVault() {
	c := w.cluster
	deposit := c.Addr.Deposit(c.Payer, c.Tokens, c.mint, payee, 1)

	for at := time.Duration(0); at < w.span; at += SlotTime {
		w.After(at, func() { w.waiting = append(w.waiting, deposit) })
	}
}

// drawBacklog draws more events than a watcher reads at once, and a crash of each node while it replays them.
func (w *world) drawBacklog() {
	c := w.cluster
	deposit := c.Addr.Deposit(c.Payer, c.Tokens, c.mint, payee, 1)
	w.waiting = slices.Repeat([]solana.Instruction{deposit}, 20+w.IntN(30))

	for _, n := range w.nodes {
		w.After(time.Duration(w.finality+1)*SlotTime+w.between(0, 2*time.Second), func() {
			w.note("%s: %s", n.name, Crash)
			n.stop()
			n.start()
		})
	}
}

// obscure can make a settler's transaction unreadable for a while. The events of others pass it meanwhile.
func (w *world) obscure(t *Transaction) {
	if !w.obscures || w.now >= w.span || !w.oneIn(2) {
		return
	}

	c := w.cluster
	w.Reach(Obscured)
	w.waiting = append(w.waiting, c.Addr.Deposit(c.Payer, c.Tokens, c.mint, payee, 1))

	t.unreadable = true
	w.After(w.between(0, w.span-w.now), func() { t.unreadable = false })
}

// traffic makes events, or transactions that only name the vault.
func (w *world) traffic() {
	c := w.cluster

	for range 1 + w.IntN(6) {
		switch w.IntN(4) {
		case 0:
			w.waiting = append(w.waiting, c.Addr.Deposit(c.Payer, c.Tokens, c.mint, payee, 1+w.Uint64N(100)))
		case 1:
			w.waiting = append(w.waiting, c.Addr.Request(ownerOf(saver), c.mint, saver, 1+w.Uint64N(100)))
		case 2:
			w.Reach(Strangers)
			w.waiting = append(w.waiting, slices.Repeat([]solana.Instruction{c.Naming()}, 1+w.IntN(8))...)
		}
	}
}

// mishap lets something happen to a node's machine.
func (w *world) mishap(n *node) {
	kind := pick(w.Env, Crash, Crash, Crash, LostDisk, DamagedLog, FailingDisk, Flood, Flood)
	lasts := w.between(0, 3*time.Second)

	if kind == LostDisk && w.preyed { // A second allowance would leave it nothing to settle with.
		kind = Crash
	}

	w.note("%s: %s for %v", n.name, kind, lasts.Round(time.Millisecond))
	w.Reach(kind)

	switch kind {
	case FailingDisk:
		n.diskFails = w.now + lasts
	case Flood:
		for at := time.Duration(0); at < lasts; at += 20 * time.Millisecond {
			w.After(at, n.wake)
		}
	default:
		n.stop()

		if kind == LostDisk {
			n.replaceDisk()
		}

		if kind == DamagedLog {
			n.damageLog()
		}

		w.After(lasts, n.start)
	}
}
