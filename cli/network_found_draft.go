package cli

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/explorer"
	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

// This file has what network found does before it invites anyone.

// testMintDecimals is that of USDC.
const testMintDecimals = 6

// prepare returns a client whose file is the draft without members. It checks all that the vault will need,
// so that no founder signs in vain.
func (n networkFoundCmd) prepare(ctx context.Context, me *participant) (_ *vaultClient, err error) {
	if len(n.RPC) == 0 {
		return nil, badInput("--rpc is missing: give an endpoint of the cluster, or on mainnet two of different providers")
	}
	if err := n.ensureWallet(me); err != nil {
		return nil, err
	}

	v, err := n.clusterClient(ctx, me, &network.File{RPC: n.RPC})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			v.pool.Close()
		}
	}()

	o := n.options(me.a)
	o.DefaultFeeOwner = signerAddress(v.payer)

	mint := newKey()
	if n.TestMint != "" {
		o.Mints = append(o.Mints, fmt.Sprintf("%s:%s:%d", n.TestMint, publicOf(mint), testMintDecimals))
	}
	if v.file, err = o.Draft(); err != nil {
		return nil, errInput.Wrap(err)
	}
	if err := me.checkOwnEndpoints(v.file); err != nil {
		return nil, err
	}

	for _, warning := range ceremony.Warnings(v.file) {
		me.a.note("warning: %s\n", warning)
	}
	if err := n.equip(ctx, v, mint); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()

	pace, err := o.Measure(ctx, v.file)
	if pace != nil && ceremony.FinalityWarning(v.file, *pace) != "" {
		me.a.note("warning: %s\n", ceremony.FinalityWarning(v.file, *pace))
	}
	return v, err
}

// equip checks the program and the wallet's SOL. On a test cluster it asks for SOL, and creates the test mint.
func (n networkFoundCmd) equip(ctx context.Context, v *vaultClient, mint ed25519.PrivateKey) error {
	mainnet := explorer.Mainnet(v.file.Cluster)

	switch {
	case v.file.Cluster != intent.Hash(v.pool.Genesis()):
		return badInput("--rpc: the endpoint is of the cluster %s, not of %s", v.pool.Genesis(), v.file.Cluster)
	case mainnet && n.TestMint != "":
		return badInput("--test-mint: the cluster is Solana's mainnet; name its tokens with --mint")
	}
	if err := inspect.CheckProgram(ctx, v.file, chain.SourcesOf(v.pool)); err != nil {
		return err
	}

	v.wallet = v.client(v.file)
	if err := v.wallet.CheckNotLost(ctx, v.file.FeeOwner); err != nil {
		return fmt.Errorf("the network's fee owner: %w", err)
	}

	if !mainnet {
		_ = v.airdropBelow(ctx, v.payer, vaultInitCost+mintCost) // canPay reports a shortfall.
	}
	if err := v.canPay(ctx, vaultInitCost); err != nil || n.TestMint == "" {
		return err
	}

	err := v.wallet.CreateMintBy(ctx, v.payer, solana.PrivateKey(mint), testMintDecimals)
	return withTransaction(err)
}

// airdropBelow asks the cluster for one SOL if a key has less than some lamports.
func (t *vaultClient) airdropBelow(ctx context.Context, key wallet.Signer, least uint64) error {
	to := key.PublicKey()
	if has, err := t.wallet.Lamports(ctx, to); err != nil || has >= least {
		return err
	}
	return t.wallet.Airdrop(ctx, solana.LAMPORTS_PER_SOL, to)
}

func newKey() ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	_, _ = rand.Read(seed) // It never fails.
	return ed25519.NewKeyFromSeed(seed)
}

// ensureWallet creates the home's wallet, unless it has one or --key names another.
func (n networkFoundCmd) ensureWallet(me *participant) error {
	path := n.path(me.config)
	if _, err := os.Lstat(path); n.Key != "" || !errors.Is(err, fs.ErrNotExist) {
		return nil // Reading the key reports any other fault.
	}

	key := newKey()
	if err := keys.WriteSolana(path, key); err != nil {
		return err
	}

	me.a.note("Created the wallet %s in %s. Back it up.\n", publicOf(key), path)
	return nil
}

// clusterClient returns a client of a network's cluster, for the wallet that pays. The caller closes its pool.
func (n networkFoundCmd) clusterClient(ctx context.Context, me *participant, f *network.File) (*vaultClient, error) {
	endpoints, err := me.endpointsOf(f, n.RPC)
	if err := cmp.Or(err, checkEndpoints(endpoints)); err != nil {
		return nil, err
	}

	most := uint64(foundingPriorityFee)
	v := &vaultClient{a: me.a, config: me.config, file: f, maxPriorityFee: &most}
	key, err := loadWallet(n.path(me.config), me.ask)
	if err != nil {
		return nil, err
	}

	v.payer = solana.PrivateKey(key)

	me.a.hidden = endpoints
	v.site = explorer.New(f.Cluster, endpoints[0])
	v.pool, err = chainrpc.New(ctx, chainrpc.Config{Endpoints: endpoints, Genesis: solana.Hash(f.Cluster)})
	return v, err
}

// foundingPriorityFee caps each transaction's priority fee, in lamports, as vault init does by default.
const foundingPriorityFee = 100_000
