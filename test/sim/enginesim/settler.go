package enginesim

import (
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// feeFunds is what a node's fee payer has while it is not Unpaid, in lamports.
const feeFunds = 100 * solana.LAMPORTS_PER_SOL

// A settler is a node's real settler, with its journal. The engine's writes to it can be the last before a crash.
type settler struct {
	node    *node
	journal chainsim.Store
	// running is that of the present process.
	running *settle.Settler
}

// start makes the settler of a new process.
func (s *settler) start(v *view) {
	n := s.node
	s.journal.Fails = v.writeFailure
	s.running = sure(settle.New(settle.Config{
		File: n.w.file, RPC: v.pool, Store: &s.journal, Payer: solana.PrivateKey(v.feePayer.private), Watcher: v.Watcher,
		Poll: slotTime, Logger: n.logger(), Driver: v.driver,
	}))
	must(s.running.Run(n.w.ctx))
}

// Submit implements consensus.Settler.
func (s *settler) Submit(j settle.Job) error {
	if !s.node.survives() {
		return errCrashed
	}

	s.node.w.cluster.jobs[j.Header.Digest()] = j
	defer s.node.view.driver.Poke()

	return s.running.Submit(j)
}

// PruneThrough implements consensus.Settler.
func (s *settler) PruneThrough(height uint64) error {
	if !s.node.survives() {
		return errCrashed
	}

	return s.running.PruneThrough(height)
}

// settle executes what the settlers have sent, and lets a stranger drop a height whose time is over.
func (c *cluster) settle() {
	if p := c.vault.Pending; p != nil && uint64(c.clock.Time) > p.Since+c.vault.DropTime {
		c.drop(p)
	}

	for _, n := range c.w.nodes {
		c.pay(n.view)
	}

	c.Include(func(t *chainsim.Transaction, run func()) {
		if !c.has(Crowd) {
			c.checkDebits(run)

			return
		}

		// A stranger sends all but the last chunk, and the crowd keeps the settlers out.
		if list := t.Instructions(); c.vault.Pending == nil {
			c.checkDebits(func() { _ = c.execute(list[:max(1, len(list)-1)]...) }) // It fails if it is outdated.
		}
	})
}

// pay gives a node's fee payer its funds, or takes them away.
func (c *cluster) pay(v *view) {
	lamports := feeFunds
	if c.has(Unpaid) {
		lamports = 1
	}

	c.SetBalance(solana.PublicKey(v.feePayer.public), lamports)
}

// checkDebits runs a transaction, and checks what it takes from the entries.
func (c *cluster) checkDebits(run func()) {
	height := c.vault.Height
	generation := c.vault.Generation
	before := c.entries()

	run()

	c.vault = c.Vault

	switch p := c.vault.Pending; {
	case c.vault.Height > height:
		c.w.oracle.checkDebits(c.jobs[c.vault.LastDigest].Header, before, c.entries())
	case p != nil && !p.Reversing && c.vault.Generation == generation:
		c.w.oracle.checkDebits(c.jobs[p.Digest].Header, before, c.entries())
	}
}

// checkRefusal fails the run if the vault refuses a settler's transaction, unless it has only moved on meanwhile.
func (c *cluster) checkRefusal(_ *chainsim.Transaction, failure *bank.TxError) {
	outdated := []error{
		vault.WrongChunk, vault.HeightPending, vault.NothingPending, vault.Reversing, vault.WrongEpoch, vault.WrongHeight,
		vault.WrongGeneration, vault.TooSoon,
	}
	if failure.Index >= 0 && !slices.Contains(outdated, failure.Err) {
		c.w.fail("the vault refuses a transaction of a settler: %v", failure.Err)
	}
}

// drop gives the pending height up, and takes its chunks back.
func (c *cluster) drop(p *vault.Pending) {
	chunks := c.jobs[p.Digest].Chunks
	accumulators := []intent.Hash{{}}

	for i, chunk := range chunks {
		accumulators = append(accumulators, vault.Accumulate(accumulators[i], chunk))
	}

	applied := slices.Index(accumulators, p.Accumulator)

	must(c.execute(c.addr.Drop()))

	for i, chunk := range slices.Backward(chunks[:applied]) {
		must(c.execute(sure(c.addr.Unapply(chunk, accumulators[i]))))
	}
}
