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
	"strconv"
	"strings"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/explorer"
	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
)

// This file has what network found does before it invites anyone.

// testMintDecimals is that of USDC.
const testMintDecimals = 6

// interview asks for what the flags and the template leave open, and returns the number of founders. The
// parameters that have defaults are asked for only if the network has no --name.
func (n *networkFoundCmd) interview(ctx context.Context, me *participant, founders int) (int, error) {
	template := new(network.File)
	if n.From != "" {
		var err error
		if template, err = ceremony.ReadTemplate(n.From); err != nil {
			return 0, badInput("--from: %w", err)
		}
	}

	var rpc, mint, number, window, fee string

	all := n.Name == ""
	for _, q := range []struct {
		open     bool
		into     *string
		question string
	}{
		{all, &n.Name, "The network's name"},
		{len(n.RPC)+len(template.RPC) == 0, &rpc, "Solana RPC endpoints, with spaces between them"},
		{template.ProgramID == (intent.Key{}), &n.ProgramID, "The address of the vault program (paradox vault deploy)"},
		{len(n.Mint)+len(template.Mints) == 0 && n.TestMint == "", &mint,
			"The token, as SYMBOL:MINT:DECIMALS, or only a symbol for a new test token"},
		{all && n.Founders == nil && len(n.With) == 0, &number, "The number of founders, with you [4]"},
		{all && n.Window == 0, &window, "The window in which payments are confirmed at once, such as 30s [none]"},
		{all && n.FeeBps == nil, &fee, fmt.Sprintf("The fee in hundredths of a percent [%d]", template.FeeBps)},
	} {
		if !q.open {
			continue
		}
		if err := me.askFor(ctx, q.into, q.question); err != nil {
			return 0, err
		}
	}

	if n.RPC = append(n.RPC, strings.Fields(rpc)...); len(n.RPC) == 0 {
		n.RPC = template.RPC
	}
	if strings.Contains(mint, ":") {
		n.Mint = []string{mint}
	} else if mint != "" {
		n.TestMint = mint
	}
	if n.Cluster == "" && template.Cluster != (intent.Hash{}) {
		n.Cluster = template.Cluster.String()
	}

	founders, err := n.takeNumbers(cmp.Or(number, strconv.Itoa(founders)), window, fee)
	if err != nil || !all {
		return founders, err
	}
	if err := n.askForSessions(ctx, me, template.Params); err != nil {
		return 0, err
	}
	return founders, n.askForMaxWallets(ctx, me, template.Params)
}

// askForSessions offers prompt sessions to a network with a window.
func (n *networkFoundCmd) askForSessions(ctx context.Context, me *participant, template network.Params) error {
	hasWindow := n.Window != 0 || template.Slice != 0
	if !hasWindow || n.PromptSessions || template.PromptSessions != 0 {
		return nil
	}

	var answer string

	const question = "Sessions that sign as soon as they are confirmed, yes or no; yes needs release 0.5.0 [no]"
	if err := me.askFor(ctx, &answer, question); err != nil {
		return err
	}

	switch strings.ToLower(answer) {
	case "y", "yes":
		n.PromptSessions = true
	case "", "n", "no":
	default:
		return badInput("the answer about sessions is %q; it must be yes or no", answer)
	}
	return nil
}

// askForMaxWallets offers larger heights.
func (n *networkFoundCmd) askForMaxWallets(ctx context.Context, me *participant, template network.Params) (err error) {
	if n.MaxWallets != 0 {
		return nil
	}

	var answer string

	question := fmt.Sprintf("The balances that a height may change; more than %d need release 0.5.0 [%d]",
		network.MaxWallets, cmp.Or(template.MaxWallets, network.MaxWallets))
	if err := me.askFor(ctx, &answer, question); err != nil || answer == "" {
		return err
	}

	n.MaxWallets, err = strconv.Atoi(answer)
	if err != nil {
		return badInput("the number of balances is %q; it must be a whole number, such as 20000", answer)
	}
	return nil
}

// takeNumbers parses the answers that are numbers. window and fee may be empty.
func (n *networkFoundCmd) takeNumbers(number, window, fee string) (founders int, err error) {
	if founders, err = strconv.Atoi(number); err != nil || founders < 1 || founders > network.MaxMembers {
		return 0, badInput("the number of founders is %q; it must be 1 to %d", number, network.MaxMembers)
	}
	if window != "" && window != "none" {
		if n.Window, err = time.ParseDuration(window); err != nil {
			return 0, badInput("the window: "+notADuration, window)
		}
	}
	if fee != "" {
		bps, err := strconv.ParseUint(fee, 10, 64)
		if err != nil {
			return 0, badInput("the fee is %q; it must be a whole number, such as 10 for 0.1 %%", fee)
		}

		n.FeeBps = &bps
	}
	return founders, nil
}

// prepare returns a client whose file is the draft without members. It checks all that the vault will need,
// so that no founder signs in vain.
func (n networkFoundCmd) prepare(ctx context.Context, me *participant) (_ *vaultClient, err error) {
	if len(n.RPC) == 0 {
		return nil, badInput("--rpc is missing: give an endpoint of the cluster, or a template that has one as --from")
	}
	if err := n.ensureWallet(me); err != nil {
		return nil, err
	}

	v, err := n.connect(ctx, me, &network.File{RPC: n.RPC})
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			v.pool.Close()
		}
	}()

	o := n.options(me.a)
	o.Cluster = cmp.Or(o.Cluster, v.pool.Genesis().String())
	o.FeeOwner = cmp.Or(o.FeeOwner, publicOf(v.payer).String())

	mint := newKey()
	if n.TestMint != "" {
		o.Mints = append(o.Mints, fmt.Sprintf("%s:%s:%d", n.TestMint, publicOf(mint), testMintDecimals))
	}
	if v.file, err = o.Draft(); err != nil {
		return nil, errInput.Wrap(err)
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
	if !mainnet {
		_ = v.airdropBelow(ctx, v.payer, vaultInitCost+mintCost) // canPay reports a shortfall.
	}
	if err := v.canPay(ctx, vaultInitCost); err != nil || n.TestMint == "" {
		return err
	}

	err := v.wallet.CreateMint(ctx, solana.PrivateKey(v.payer), solana.PrivateKey(mint), testMintDecimals)
	return withTransaction(err)
}

// airdropBelow asks the cluster for one SOL if a key has less than some lamports.
func (t *vaultClient) airdropBelow(ctx context.Context, key ed25519.PrivateKey, least uint64) error {
	to := solana.PrivateKey(key).PublicKey()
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

// connect returns a client of a network's cluster, for the wallet that pays. The caller closes its pool.
func (n networkFoundCmd) connect(ctx context.Context, me *participant, f *network.File) (*vaultClient, error) {
	endpoints, err := me.endpointsOf(f, n.RPC)
	if err := cmp.Or(err, checkEndpoints(endpoints)); err != nil {
		return nil, err
	}

	most := uint64(foundingPriorityFee)
	v := &vaultClient{a: me.a, config: me.config, file: f, maxPriorityFee: &most}
	if v.payer, err = loadWallet(n.path(me.config), me.ask); err != nil {
		return nil, err
	}

	me.a.hidden = endpoints
	v.site = explorer.New(f.Cluster, endpoints[0])
	v.pool, err = chainrpc.New(ctx, chainrpc.Config{Endpoints: endpoints, Genesis: solana.Hash(f.Cluster)})
	return v, err
}

// foundingPriorityFee caps each transaction's priority fee, in lamports, as vault init does by default.
const foundingPriorityFee = 100_000
