package enginesim

import (
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// slotTime is the length of a slot.
const slotTime = chainsim.SlotTime

// A cluster is Solana, with what the scenario does to it.
type cluster struct {
	*chainsim.Cluster

	w    *world
	env  *chainsim.Env
	addr vault.Addresses
	// payer pays for the wallets' transactions, and owns tokens, the account from and to which all funds move.
	payer, tokens, page solana.PublicKey

	// clock, vault and events are those of the present slot.
	clock  vault.Clock
	vault  *vault.Vault
	events []ledger.Event

	// provider is an endpoint that serves all nodes, or nil.
	provider *chainsim.Endpoint
	// faults has the time until which each kind of fault lasts.
	faults map[ActKind]time.Duration
	// waiting has the wallets' instructions for the next slot.
	waiting []solana.Instruction
	// jobs has the heights that settlers were given, by the digests of their headers.
	jobs map[intent.Hash]settle.Job
}

func codeHash() intent.Hash { return model.CodeHash() }

// newCluster founds the vault, with an entry for each wallet and funds for most.
func newCluster(w *world) *cluster {
	c := &cluster{
		Cluster: chainsim.NewCluster(w.file), w: w, env: &chainsim.Env{Rand: w.Rand, After: w.after, Reach: w.reach},
		faults: map[ActKind]time.Duration{}, jobs: map[intent.Hash]settle.Job{},
	}
	c.addr = c.Addr
	c.payer = c.Payer
	c.tokens = c.Tokens
	c.Happened = c.happened
	c.Refused = c.checkRefusal
	c.setClock(vault.Clock{Slot: 1, Time: c.trueTime()})

	mint := w.file.Mints[0].Mint
	purse, _ := c.addr.Purse(mint)
	c.page, _ = c.addr.Page(purse, 0)

	list := []solana.Instruction{c.addr.CreateVault(c.payer, chain.Founding(w.file)), c.addr.AddPurse(c.payer, mint)}
	for _, x := range w.wallets.all {
		list = append(list, c.addr.OpenEntry(c.payer, mint, x.public, x.entry))
		if x != w.wallets.poor() {
			list = append(list, c.addr.Deposit(c.payer, c.tokens, mint, x.entry, funds))
		}
	}

	must(c.execute(list...))

	c.setClock(vault.Clock{Slot: 1 + w.file.Params.CutMargin, Time: c.clock.Time})
	c.EndBlock(0)

	if !w.scenario.isTimed() && w.oneIn(10) {
		w.reach(chainsim.SharedProvider)

		c.provider = c.newLiar("provider")
	}

	return c
}

func (c *cluster) setClock(now vault.Clock) {
	c.clock = now
	c.Clock = now
}

func (c *cluster) trueTime() int64 { return c.w.time().Add(-c.w.scenario.ClusterLag).Unix() }

func (c *cluster) has(fault ActKind) bool { return c.w.now < c.faults[fault] }

// tick makes a slot, and notifies the nodes' watchers of what is final.
func (c *cluster) tick() {
	if !c.has(Halt) {
		c.makeSlot()
	}

	for _, n := range c.w.nodes {
		n.view.poll(slotTime)
	}
}

func (c *cluster) makeSlot() {
	now := vault.Clock{Slot: c.clock.Slot + 1, Time: c.trueTime()}
	if c.has(SlowClock) {
		now.Time = c.clock.Time
	}

	c.setClock(now)

	for _, ix := range c.waiting {
		must(c.execute(ix))
	}

	c.waiting = nil
	c.w.wallets.withdraw() // before the settlers, as an owner who wants to void a height would
	c.settle()

	finality := c.w.scenario.Finality
	if c.has(SlowFinality) {
		finality = 32 // 13 s, as before Alpenglow
	}

	c.EndBlock(finality)
}

// execute runs a transaction in the present slot. The bank does not look at its signatures.
func (c *cluster) execute(list ...solana.Instruction) error {
	err := c.Execute(list...)
	c.vault = c.Vault

	return err
}

// happened takes an event of the vault.
func (c *cluster) happened(e *ledger.Event) {
	c.vault = c.Vault
	c.events = c.Events
	c.w.oracle.books.enter(e, c.clock.Time)
	c.w.oracle.vaultEvent(e)
	c.w.record(c.vault.EventHash[:])
}

// entries returns the vault's entries. Their numbers are their indexes, because no wallet closes one.
func (c *cluster) entries() []vault.Entry {
	return sure(vault.DecodePage(c.Account(c.page).Data)).Entries
}
