package draft_test

import (
	"context"
	"crypto/ed25519"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	solanarpc "github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/draft"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// These are the seeds of the keys at a counter.
const (
	bank     = 'b' // bank pays for the set-up, mints, and owns the entry of the fees.
	alice    = 'a' // alice has SOL, 60 GEM in entry 1, and 40 outside.
	pauper   = 'p' // pauper has no SOL, 60 GEM in entry 2, and 40 outside.
	newcomer = 'n' // newcomer has SOL, no entry, and 100 GEM.
	gem      = 'g'
)

// withdrawDelay is long enough, in seconds, to end only when a test moves the cluster's clock.
const withdrawDelay = 1200

func key(seed byte) solana.PrivateKey {
	return solana.PrivateKey(ed25519.NewKeyFromSeed(slices.Repeat([]byte{seed}, ed25519.SeedSize)))
}

func address(seed byte) intent.Key { return intent.Key(key(seed).PublicKey()) }

// A counter is a drafter in front of a vault on a local cluster. No heights are decided, so its
// state has only the entries that a test tells it of.
type counter struct {
	*draft.Drafter
	t       *testing.T
	cluster *localnet.Server
	proxy   *rpctest.Proxy // proxy is the drafter's endpoint.
	chain   *wallet.Client // chain reaches the cluster directly.
	at      vault.Addresses
	events  []ledger.Event

	beforeStatus func()

	isBehind, lacksState bool
}

func newCounter(t *testing.T) *counter { return newCounterOn(t, vault.Revision2) }

func newCounterOn(t *testing.T, revision vault.Revision) *counter {
	t.Parallel()

	c, ctx := &counter{t: t, beforeStatus: func() {}}, t.Context()
	config := localnet.Config{SlotTime: 10 * time.Millisecond, HashSlots: 5000, Revision: revision}
	cluster, err := localnet.Start(context.WithoutCancel(ctx), config)
	c.must(err)
	c.proxy, err = rpctest.Start(cluster.URL())
	c.must(err)

	direct := solanarpc.New(cluster.URL())
	t.Cleanup(func() {
		c.proxy.Close()
		c.must(errors.Join(direct.Close(), cluster.Close()))
	})

	f := &network.File{
		Version: network.Version, Name: "counter", ProgramID: intent.Key(localnet.DefaultVaultProgram()),
		CodeHash: intent.Hash(cluster.CodeHash()), Members: []network.Member{{Key: address(bank), Weight: 1}},
		WithdrawDelay: withdrawDelay, DropTime: withdrawDelay, Gap: 2, FeeOwner: address(bank),
		Mints: []intent.Mint{
			{Mint: address(gem), Symbol: "GEM"}, {Mint: intent.Key(solana.WrappedSol), Symbol: "SOL", Decimals: 9},
		},
	}
	c.cluster, c.at = cluster, chain.Addresses(f)
	c.chain = wallet.New(wallet.Config{RPC: direct, Addresses: c.at})
	c.found(f)

	quiet := slog.New(slog.DiscardHandler)
	pool, err := rpc.New(ctx, rpc.Config{Endpoints: []string{c.proxy.URL()}, Timeout: time.Minute, Logger: quiet})
	c.must(err)
	c.Drafter = draft.New(&view.Node{File: f, Net: f.Intents(), Engine: c}, pool, quiet)
	return c
}

// found creates the vault, and gives each wallet what it has at the start.
func (c *counter) found(f *network.File) {
	ctx := c.t.Context()
	c.must(c.chain.Airdrop(ctx, solana.LAMPORTS_PER_SOL,
		key(bank).PublicKey(), key(alice).PublicKey(), key(newcomer).PublicKey()))
	c.must(c.chain.CreateMintBy(ctx, key(bank), key(gem), 0))
	c.must(c.chain.CreateVaultBy(ctx, key(bank), chain.Founding(f)))
	c.must(c.chain.AddPurseBy(ctx, key(bank), address(gem)))
	c.must(c.chain.AddPurseBy(ctx, key(bank), intent.Key(solana.WrappedSol)))
	c.must(c.chain.Mint(ctx, key(bank), address(gem), []wallet.Grant{
		{Owner: key(alice).PublicKey(), Amount: 100}, {Owner: key(pauper).PublicKey(), Amount: 100},
		{Owner: key(newcomer).PublicKey(), Amount: 100},
	}))

	var deposits []wallet.EntryAmount
	for _, seed := range []byte{alice, pauper} {
		number := c.open(bank, seed)
		c.learn(seed, number)
		deposits = append(deposits, wallet.EntryAmount{Owner: key(seed), Entry: number, Amount: 60})
	}
	c.must(c.chain.Deposit(ctx, key(bank), address(gem), deposits))
}

func (c *counter) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// open opens an entry of GEM on chain, and returns its number.
func (c *counter) open(payer, owner byte) uint32 {
	entries, err := c.chain.OpenEntriesBy(c.t.Context(), key(payer), address(gem), []intent.Key{address(owner)})
	c.must(err)
	return entries[address(owner)]
}

// learn puts an entry of GEM into the node's state.
func (c *counter) learn(owner byte, entry uint32) {
	c.events = append(c.events, ledger.Event{
		Number: uint64(len(c.events) + 1), Tag: ledger.EventOpen, Mint: address(gem), Entry: entry, Owner: address(owner),
	})
}

// Status implements view.Engine.
func (c *counter) Status() *consensus.Status {
	c.beforeStatus()
	if c.lacksState {
		return &consensus.Status{}
	}

	state, err := ledger.Genesis(c.File)
	c.must(err)
	opening, err := state.Open(c.events)
	c.must(err)
	return &consensus.Status{Opening: opening, Synced: !c.isBehind}
}

// endDelay moves the cluster's clock past the withdraw delay. A slot is 0.4 s.
func (c *counter) endDelay() { c.must(c.cluster.Advance(3 * withdrawDelay)) }

func (c *counter) lamports(seed byte) uint64 {
	n, err := c.chain.Lamports(c.t.Context(), key(seed).PublicKey())
	c.must(err)
	return n
}

// ask returns a wallet's wish to move GEM.
func ask(seed byte, move string, amount uint64) wire.VaultMove {
	return wire.VaultMove{
		Move: move, Wallet: address(seed), Mint: address(gem), Amount: wire.Decimal(amount), Extended: true,
	}
}

func (c *counter) draft(m wire.VaultMove) *wire.VaultDraft {
	c.t.Helper()
	d, err := c.DraftMove(c.t.Context(), &m)
	c.must(err)
	return d
}

// sign returns the transaction of a draft with the signature of its wallet.
func (c *counter) sign(seed byte, d *wire.VaultDraft) []byte {
	message := d.Transaction[1+ed25519.SignatureSize:]
	return slices.Concat(d.Transaction[:1], ed25519.Sign(ed25519.PrivateKey(key(seed)), message), message)
}

// send signs and relays a draft, and has the cluster finalise it.
func (c *counter) send(seed byte, d *wire.VaultDraft) {
	c.t.Helper()
	sent, err := c.RelayMove(c.t.Context(), c.sign(seed, d))
	c.must(err)
	c.must(c.cluster.Advance(4))

	if got, err := c.MoveState(c.t.Context(), sent.Signature); err != nil || got.State != "finalized" {
		c.t.Fatalf("%s: got %+v, %v, want it finalized", d.Move, got, err)
	}
}

// do drafts and sends a move, which must cost no more than its draft says.
func (c *counter) do(seed byte, m wire.VaultMove) *wire.VaultDraft {
	c.t.Helper()
	d, before := c.draft(m), c.lamports(seed)
	c.send(seed, d)

	if after := c.lamports(seed); after+d.Cost < before {
		c.t.Errorf("%s took %d lamports, want at most the %d of its draft", d.Move, before-after, d.Cost)
	}
	return d
}

// refuses checks that a move gets no draft, for a reason that contains want.
func (c *counter) refuses(m wire.VaultMove, want string) {
	c.t.Helper()
	_, err := c.DraftMove(c.t.Context(), &m)
	if !errors.Is(err, wire.ErrRefused) || !strings.Contains(err.Error(), want) {
		c.t.Errorf("%s of %d: got %v, want a refusal with %q", m.Move, m.Amount, err, want)
	}
}

// has checks the GEM that the drafter shows of a wallet, in the vault and outside, and returns all that it shows.
func (c *counter) has(seed byte, inside, outside uint64) wire.VaultFunds {
	c.t.Helper()
	w, err := c.VaultWallet(c.t.Context(), address(seed), nil)
	c.must(err)

	f := w.Mints[0]
	if f.Entry == nil || f.Entry.Holds != inside || f.Tokens != outside {
		c.t.Fatalf("got the entry %+v and %d outside, want %d inside and %d outside", f.Entry, f.Tokens, inside, outside)
	}
	return f
}
