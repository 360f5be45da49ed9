package chainsim

import (
	"encoding/binary"
	"fmt"
	"maps"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet/bank"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// SlotTime is the length of a slot.
	SlotTime = 400 * time.Millisecond
	// blockhashLife is for how many blocks a blockhash is valid (Agave's MAX_PROCESSING_AGE).
	blockhashLife = 150
	// plenty is more lamports and tokens than a run can spend.
	plenty = 1 << 50
)

// A Cluster is Solana: the vault's model in the localnet's bank, and the blocks in which it runs. Its owner sets the
// clock, executes transactions and ends each block.
type Cluster struct {
	Addr vault.Addresses
	// Payer pays for the transactions of Execute, and owns Tokens, the account from and to which all funds move.
	Payer, Tokens solana.PublicKey

	Clock  vault.Clock
	Vault  *vault.Vault
	Events []ledger.Event
	// Happened is called for each event, and Signed for each transaction when an endpoint first gets it. Refused is
	// called for an error of a sent transaction, also in a simulation. All are optional.
	Happened func(*ledger.Event)
	Signed   func(*Transaction)
	Refused  func(*Transaction, *bank.TxError)

	bank     *bank.Bank
	mint     intent.Key
	accounts map[solana.PublicKey]*bank.Account
	follower *vault.Follower

	blocks []block
	final  int // final is the index of the newest block that is final.
	// history has the executed transactions, all of which name the vault. known also has those that were only sent.
	history []*Transaction
	known   map[solana.Signature]*Transaction
	queue   []*Transaction
	made    uint64  // made counts the signatures that the cluster has made up.
	change  *change // change is nil while the cluster is as it is today.
}

// A block is the cluster at the end of a slot. Its index is its height.
type block struct {
	vault.Clock

	cut      ledger.Cut
	vault    []byte
	executed int // executed is the length of the history.
}

// NewCluster returns a cluster with a network's program and first mint, and without its vault.
func NewCluster(f *network.File) *Cluster {
	c := &Cluster{
		Addr: chain.Addresses(f), Payer: solana.PublicKey{1, 1}, Tokens: solana.PublicKey{1, 2},
		bank: bank.New(solana.PublicKey(f.ProgramID)), mint: f.Mints[0].Mint,
		known: map[solana.Signature]*Transaction{},
	}
	c.follower = vault.NewFollower(c.Addr, chain.Founding(f))
	c.mintTokens()

	return c
}

// mintTokens makes the accounts of the payer, the mint and the tokens, in the layouts of the Token program.
func (c *Cluster) mintTokens() {
	const (
		mintSize, mintInitialized            = 82, 45
		accountSize, ownerAt, amountAt, open = 165, 32, 64, 108
	)

	mintData := make([]byte, mintSize)
	mintData[mintInitialized] = 1

	tokenData := make([]byte, accountSize)
	tokenData[open] = 1
	copy(tokenData, c.mint[:])
	copy(tokenData[ownerAt:], c.Payer[:])
	binary.LittleEndian.PutUint64(tokenData[amountAt:], plenty)

	c.accounts = map[solana.PublicKey]*bank.Account{
		c.Payer:                  {Lamports: plenty, Owner: solana.SystemProgramID},
		solana.PublicKey(c.mint): {Lamports: plenty, Owner: solana.TokenProgramID, Data: mintData},
		c.Tokens:                 {Lamports: plenty, Owner: solana.TokenProgramID, Data: tokenData},
	}
}

// Account returns an account as it is now, or nil.
func (c *Cluster) Account(key solana.PublicKey) *bank.Account { return c.accounts[key] }

// SetBalance gives a fee payer so many lamports.
func (c *Cluster) SetBalance(payer solana.PublicKey, lamports uint64) {
	c.accounts[payer] = &bank.Account{Lamports: lamports, Owner: solana.SystemProgramID}
}

// EndBlock ends the present slot. A block becomes final when so many others have followed it.
func (c *Cluster) EndBlock(finality int) {
	c.blocks = append(c.blocks, block{c.Clock, c.follower.Cut(), c.accounts[c.Addr.Vault].Data, len(c.history)})
	c.final = max(c.final, len(c.blocks)-1-finality)
}

// Final returns the newest final event, and the newest final slot.
func (c *Cluster) Final() (ledger.Cut, uint64) { return c.blocks[c.final].cut, c.blocks[c.final].Slot }

// Execute runs instructions in the present slot, at the cost of Payer. A failure leaves no trace.
func (c *Cluster) Execute(list ...solana.Instruction) error {
	t := c.build(list...)

	result := c.bank.Replay(c.Account, t.tx, c.Clock)
	if result.Err != nil {
		return result.Err
	}

	c.commit(t, result)

	return nil
}

// Include offers each transaction that was sent to decide. That calls run to execute it now, or leaves it for a later
// slot.
func (c *Cluster) Include(decide func(t *Transaction, run func())) {
	waiting := c.queue
	c.queue = nil

	for _, t := range waiting {
		t.queued = false
		if !c.isValid(t) {
			continue
		}

		ran := false

		decide(t, func() {
			ran = true

			if result := c.simulate(t); result.Charged {
				c.commit(t, result)
			}
		})

		if !ran {
			c.enqueue(t)
		}
	}
}

// enqueue keeps a transaction for the next slot.
func (c *Cluster) enqueue(t *Transaction) {
	if !t.queued && t.shown == nil {
		t.queued = true
		c.queue = append(c.queue, t)
	}
}

// simulate runs a sent transaction without an effect. The bank does not look at its signatures.
func (c *Cluster) simulate(t *Transaction) *bank.Result {
	if t.result == nil || t.resultAt != c.Clock || t.resultAfter != len(c.history) {
		t.result = c.bank.Execute(c.Account, t.tx, c.Clock)
		t.resultAt = c.Clock
		t.resultAfter = len(c.history)
	}

	if t.result.Err != nil && c.Refused != nil {
		c.Refused(t, t.result.Err)
	}

	return t.result
}

// commit puts a transaction into the present block, and follows its events.
func (c *Cluster) commit(t *Transaction, result *bank.Result) {
	maps.Copy(c.accounts, result.Writes)
	t.land(c.Clock.Slot, result)

	t.index = len(c.history)
	c.history = append(c.history, t)
	c.known[t.signature()] = t

	if result.Err != nil {
		return
	}

	c.Vault = sure(vault.DecodeVault(c.accounts[c.Addr.Vault].Data))

	for _, e := range sure(c.follower.Apply(t.parsed())) {
		c.Events = append(c.Events, e)
		if c.Happened != nil {
			c.Happened(&e)
		}
	}

	if cut := c.follower.Cut(); cut.Hash != c.Vault.EventHash {
		panic(fmt.Sprintf("the events up to %d do not lead to the vault's hash", cut.Number))
	}
}

// blockhash returns that of a block. It holds the block's height.
func blockhash(height int) (h solana.Hash) {
	binary.LittleEndian.PutUint64(h[:], uint64(height))
	h[len(h)-1] = 1

	return h
}

// isValid reports whether a transaction has a blockhash that has not expired.
func (c *Cluster) isValid(t *Transaction) bool {
	h := t.tx.Message.RecentBlockhash
	height := int(binary.LittleEndian.Uint32(h[:]))

	return h == blockhash(height) && height < len(c.blocks) && len(c.blocks) <= height+blockhashLife
}
