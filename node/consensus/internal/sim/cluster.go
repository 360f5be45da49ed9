package sim

import (
	"encoding/binary"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// slotTime is the length of a slot.
const slotTime = 400 * time.Millisecond

// A cluster is Solana: the vault's model in the localnet's bank, and the slots in which it runs.
type cluster struct {
	w        *world
	bank     *bank.Bank
	addr     vault.Addresses
	accounts map[solana.PublicKey]*bank.Account
	follower *vault.Follower
	// payer pays for all transactions, and owns tokens, the account from and to which all funds move.
	payer, tokens, page solana.PublicKey

	clock  vault.Clock
	vault  *vault.Vault
	events []ledger.Event
	// slots has the end of each slot, and final is the index of the newest that is final.
	slots []moment
	final int

	// faults has the time until which each kind of fault lasts.
	faults map[ActKind]time.Duration
	// waiting has the wallets' instructions for the next slot.
	waiting []solana.Instruction
	// pending is the certified height that the vault has not settled or dropped.
	pending *settlement
}

// A moment is the vault at the end of a slot.
type moment struct {
	vault.Clock
	cut ledger.Cut
}

func codeHash() intent.Hash { return model.CodeHash() }

// newCluster founds the vault, with an entry for each wallet and funds for most.
func newCluster(w *world) *cluster {
	c := &cluster{
		w: w, bank: bank.New(solana.PublicKey(w.file.ProgramID)), addr: chain.Addresses(w.file),
		payer: solana.PublicKey(address("payer")), tokens: solana.PublicKey(address("tokens")),
		faults: map[ActKind]time.Duration{},
	}
	c.clock = vault.Clock{Slot: 1, Time: c.trueTime()}
	c.mintTokens()

	founding, mint := chain.Founding(w.file), w.file.Mints[0].Mint
	purse, _ := c.addr.Purse(mint)
	c.page, _ = c.addr.Page(purse, 0)
	c.follower = vault.NewFollower(c.addr, founding)

	list := []solana.Instruction{c.addr.CreateVault(c.payer, founding), c.addr.AddPurse(c.payer, mint)}
	for _, x := range w.wallets.all {
		list = append(list, c.addr.OpenEntry(c.payer, mint, x.public, x.entry))
		if x != w.wallets.poor() {
			list = append(list, c.addr.Deposit(c.payer, c.tokens, mint, x.entry, funds))
		}
	}
	must(c.execute(list...))

	c.clock.Slot += w.file.Params.CutMargin
	c.slots = []moment{{c.clock, c.follower.Cut()}}
	return c
}

// mintTokens makes the accounts of the payer, the mint and the tokens, in the layouts of the Token program.
func (c *cluster) mintTokens() {
	const (
		mintSize, mintInitialized            = 82, 45
		accountSize, ownerAt, amountAt, open = 165, 32, 64, 108
		plenty                               = 1 << 50
	)

	mint := c.w.file.Mints[0].Mint
	mintData, tokenData := make([]byte, mintSize), make([]byte, accountSize)
	mintData[mintInitialized], tokenData[open] = 1, 1
	copy(tokenData, mint[:])
	copy(tokenData[ownerAt:], c.payer[:])
	binary.LittleEndian.PutUint64(tokenData[amountAt:], plenty)

	c.accounts = map[solana.PublicKey]*bank.Account{
		c.payer:                {Lamports: plenty, Owner: solana.SystemProgramID},
		solana.PublicKey(mint): {Lamports: plenty, Owner: solana.TokenProgramID, Data: mintData},
		c.tokens:               {Lamports: plenty, Owner: solana.TokenProgramID, Data: tokenData},
	}
}

func (c *cluster) trueTime() int64 { return c.w.time().Add(-c.w.scenario.ClusterLag).Unix() }

func (c *cluster) has(fault ActKind) bool { return c.w.now < c.faults[fault] }

// tick makes a slot, and lets the nodes' watchers look at what is final.
func (c *cluster) tick() {
	if !c.has(Halt) {
		c.makeSlot()
	}

	for _, n := range c.w.nodes {
		n.view.poll(slotTime)
	}
}

func (c *cluster) makeSlot() {
	c.clock.Slot++
	if !c.has(SlowClock) {
		c.clock.Time = c.trueTime()
	}

	for _, ix := range c.waiting {
		must(c.execute(ix))
	}

	c.waiting = nil
	c.w.wallets.withdraw() // before the settlers, as an owner who wants to void a height would
	c.settle()

	c.slots = append(c.slots, moment{c.clock, c.follower.Cut()})

	finality := c.w.scenario.Finality
	if c.has(SlowFinality) {
		finality = 32 // 13 s, as before Alpenglow
	}

	c.final = max(c.final, len(c.slots)-1-finality)
}

// execute runs a transaction in the present slot. The bank does not look at its signatures.
func (c *cluster) execute(list ...solana.Instruction) error {
	tx := sure(solana.NewTransaction(list, solana.Hash{}, solana.TransactionPayer(c.payer)))
	result := c.bank.Replay(func(k solana.PublicKey) *bank.Account { return c.accounts[k] }, tx, c.clock)
	if result.Err != nil {
		return result.Err
	}

	for key, account := range result.Writes {
		c.accounts[key] = account
	}

	c.vault = sure(vault.DecodeVault(c.accounts[c.addr.Vault].Data))
	for _, e := range sure(c.follower.Apply(c.transactionOf(tx, result))) {
		c.events = append(c.events, e)
		c.w.oracle.vaultEvent(&e)
	}

	if cut := c.follower.Cut(); cut.Hash != c.vault.EventHash {
		c.w.fail("the events up to %d do not lead to the vault's hash", cut.Number)
	}
	c.w.record(c.vault.EventHash[:])
	return nil
}

// transactionOf returns what a watcher reads of a transaction.
func (c *cluster) transactionOf(tx *solana.Transaction, result *bank.Result) *vault.Transaction {
	keys := tx.Message.AccountKeys
	resolve := func(program uint16, accounts []uint16, data []byte) vault.Instruction {
		ix := vault.Instruction{Program: keys[program], Data: data}
		for _, a := range accounts {
			ix.Accounts = append(ix.Accounts, keys[a])
		}
		return ix
	}

	out := &vault.Transaction{Slot: c.clock.Slot, Inner: make([][]vault.Instruction, len(tx.Message.Instructions))}
	for i, ix := range tx.Message.Instructions {
		out.Top = append(out.Top, resolve(ix.ProgramIDIndex, ix.Accounts, ix.Data))
		for _, inner := range result.Inner[i] {
			out.Inner[i] = append(out.Inner[i], resolve(inner.Program, inner.Accounts, inner.Data))
		}
	}
	return out
}

// entries returns the vault's entries. Their numbers are their indexes, because no wallet closes one.
func (c *cluster) entries() []vault.Entry {
	return sure(vault.DecodePage(c.accounts[c.page].Data)).Entries
}
