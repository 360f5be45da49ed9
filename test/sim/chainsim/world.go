package chainsim

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sort"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// startTime is the unix time at which every run begins.
	startTime = 1_800_000_000
	// longDropTime is a drop time that no run reaches, in seconds.
	longDropTime = 3600
	// maxEvents ends a run in which a machine spins.
	maxEvents = 2_000_000
)

// A Result is the outcome of a run.
type Result struct {
	// Err names the invariant that was broken, and is nil if all held.
	Err error
	// Trace is a checksum of the times of all steps.
	Trace uint64
	// Reached counts the faults, lies and situations that the run had.
	Reached map[string]int
}

// A world is one run.
type world struct {
	*Env

	ctx    context.Context
	story  io.Writer
	result Result
	done   bool
	// finished is set once all is settled and followed. A run with a change then has a last part (future.go).
	finished bool

	now   time.Duration
	queue []event // queue is sorted, with the next event last.
	// span is the time within which faults begin and end, and busy is when a height was last under way.
	span, busy time.Duration
	// crowd is until when only transactions with raised bids get into blocks, or none if preyed is set.
	crowd time.Duration
	// leastPrice is the bid of a crowd that stays for the whole run, or 0.
	leastPrice uint64
	// obscures is set if no endpoint can show some transactions of settlers until the faults end.
	obscures bool

	file    *network.File
	member  solana.PrivateKey
	cluster *Cluster
	waiting []solana.Instruction // waiting has the instructions of wallets and strangers for the next slot.
	nodes   []*node
	// provider is an endpoint that serves all nodes with more than one, or nil.
	provider *Endpoint
	// funds is what a fee payer has when a height is decided, in lamports.
	funds uint64
	// preyed is set if the only node has little SOL, and prefers an endpoint that keeps its transactions.
	preyed bool

	finality  int
	takeover  time.Duration
	heights   int // heights is how many more the committee can decide.
	decided   *decision
	concluded []*decision

	// sizes draws the sizes of indexes, and changes no other choice.
	sizes *rand.Rand
}

// An event is a function that is due at a time.
type event struct {
	at time.Duration
	do func()
}

// Run runs a seed until all is settled or an invariant is broken. If story is set, it gets a line for all that happens.
func Run(ctx context.Context, seed uint64, story io.Writer) Result {
	w := &world{ctx: ctx, story: story, result: Result{Reached: map[string]int{}}}
	w.Env = &Env{Rand: rand.New(rand.NewPCG(seed, 3)), After: w.after}
	w.sizes = rand.New(rand.NewPCG(seed, 4))
	w.Reach = func(what string) { w.result.Reached[what]++ }

	if seed%8 == 7 {
		w.Reach(LastingCrowd)
		w.leastPrice = lastingBid
	}

	w.found()
	w.drawActs()

	if seed%5 == 3 {
		w.drawChange()
	}

	w.after(SlotTime, w.tick)

	for events := 0; !w.done; events++ {
		if events == maxEvents {
			w.fail("a machine spins: the run has taken %d events", events)
		}

		next := w.queue[len(w.queue)-1]
		w.queue = w.queue[:len(w.queue)-1]
		w.now = next.at
		w.result.Trace = w.result.Trace*31 + uint64(w.now)

		next.do()
	}

	for _, n := range w.nodes {
		n.stop()
	}

	return w.result
}

// found makes the network and its vault, and starts the nodes.
func (w *world) found() {
	w.span = w.between(4*time.Second, 25*time.Second)
	w.finality = pick(w.Env, 0, 1, 4, 32)
	w.takeover = pick(w.Env, 0, 3*time.Second)
	w.heights = 1 + w.IntN(4)
	w.funds = 2 * solana.LAMPORTS_PER_SOL
	w.member = Key("member")

	w.file = &network.File{
		Version: network.Version, Name: "chainsim", ProgramID: intent.Key{3}, CodeHash: model.CodeHash(),
		WithdrawDelay: 40, DropTime: pick[uint64](w.Env, 5, longDropTime, longDropTime, longDropTime),
		Gap: network.LocalGap, FeeOwner: intent.Key{4}, Mints: []intent.Mint{{Mint: intent.Key{5}, Symbol: "USDC"}},
		Members: []network.Member{{Name: "m", Key: intent.Key(w.member[ed25519.SeedSize:]), Weight: 1}},
		Params:  network.LocalParams(),
	}
	if w.oneIn(2) {
		w.file.Params.SetWindow(2*time.Second, 1)
		w.preyed = w.oneIn(4)
	}

	c := NewCluster(w.file)
	c.Clock = vault.Clock{Slot: 1, Time: startTime}
	c.Signed = w.checkSigned
	c.Happened = func(e *ledger.Event) { w.note("event %d: %v", e.Number, e.Tag) }
	w.cluster = c

	must(c.Execute(c.Addr.CreateVault(c.Payer, chain.Founding(w.file)), c.Addr.AddPurse(c.Payer, c.mint)))

	for _, entry := range []uint32{spender, payee, saver} {
		must(c.Execute(c.Addr.OpenEntry(c.Payer, c.mint, intent.Key(ownerOf(entry)), entry),
			c.Addr.Deposit(c.Payer, c.Tokens, c.mint, entry, 1_000_000)))
	}

	c.EndBlock(0)
	w.note("faults until %v, finality %d, drop time %d s, window: %t",
		w.span.Round(time.Millisecond), w.finality, w.file.DropTime, w.file.Params.Slice != 0)

	nodes := pick(w.Env, 1, 1, 1, 2, 3)
	if w.preyed {
		nodes = 1
		w.funds /= 64
		w.crowd = w.span + 40*time.Second // Otherwise the other endpoint lands the height before the bid has risen.
	}

	if nodes > 1 && w.oneIn(2) {
		w.Reach(SharedProvider)
		w.provider = w.drawEndpoint("provider")
		w.drawLiar(w.provider)
	}

	for i := range nodes {
		n := newNode(w, fmt.Sprint("n", i))
		w.nodes = append(w.nodes, n)
		n.start()
	}
}

// tick makes a slot.
func (w *world) tick() {
	w.after(SlotTime, w.tick)

	c := w.cluster
	before, _ := c.Final()

	c.Clock = vault.Clock{Slot: c.Clock.Slot + 1, Time: w.time().Unix()}
	for _, ix := range w.waiting {
		must(c.Execute(ix))
		c.history[len(c.history)-1].unreadable = ix.ProgramID() != c.Addr.Program && w.oneIn(16)
	}

	w.waiting = nil

	if w.finished && c.change.last == nil {
		w.hideDeposit()
	}

	c.Include(func(t *Transaction, run func()) {
		// The others wait for a later leader, and can come out of order.
		if !w.oneIn(8) && w.outbidsCrowd(t) {
			run()
			w.obscure(t)
		}
	})
	c.EndBlock(w.finality)

	if after, _ := c.Final(); after != before {
		for _, n := range w.nodes {
			n.wake()
		}
	}

	if w.finished {
		w.checkNamed()

		return
	}

	w.decide()

	if w.now > w.span {
		w.checkProgress()
	}
}

// lastingBid is met by one doubling of a settler's lowest price.
const lastingBid = 1_500

func (w *world) outbidsCrowd(t *Transaction) bool {
	price, _ := bank.Price(&t.tx.Message)

	return price >= w.leastPrice && (w.now >= w.crowd || (t.isRaised() && !w.preyed))
}

func (w *world) time() time.Time { return time.Unix(startTime, 0).Add(w.now) }

// after schedules a function. Those of one time run in the order of their scheduling.
func (w *world) after(d time.Duration, do func()) {
	at := w.now + d
	i := sort.Search(len(w.queue), func(i int) bool { return w.queue[i].at <= at })
	w.queue = slices.Insert(w.queue, i, event{at, do})
}

// fail ends the run. Only the first failure counts.
func (w *world) fail(format string, args ...any) {
	if w.result.Err == nil {
		w.result.Err = fmt.Errorf("at %.3f s: "+format, append([]any{w.now.Seconds()}, args...)...)
		w.note("FAILED: "+format, args...)
	}

	w.done = true
}

// note adds a line to the story.
func (w *world) note(format string, args ...any) {
	if w.story != nil {
		fmt.Fprintf(w.story, "%8.3f  %s\n", w.now.Seconds(), fmt.Sprintf(format, args...))
	}
}

// logger returns a logger that writes a node's lines into the story.
func (w *world) logger(name string) *slog.Logger {
	if w.story == nil {
		return nil
	}

	stamp := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.String(name, fmt.Sprintf("%.3f", w.now.Seconds()))
		}

		return a
	}

	return slog.New(slog.NewTextHandler(w.story, &slog.HandlerOptions{ReplaceAttr: stamp}))
}
