package cli

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/explorer"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/testnet"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

type testnetCmd struct {
	Up    testnetUpCmd    `cmd:"" help:"Found a network on this machine, or continue one, and run traffic through it."`
	Chain testnetChainCmd `cmd:"" help:"Run the chain of a testnet and none of its nodes."`
	Fund  testnetFundCmd  `cmd:"" help:"Send test money of a running testnet to a wallet."`

	Ask   testnetAskCmd   `cmd:"" help:"Ask a public testnet to make your node a member."`
	Admit testnetAdmitCmd `cmd:"" help:"Make a friend's node a member of your public testnet."`

	Amend   testnetAmendCmd   `cmd:"" help:"Raise a limit of your testnet, or add a mint."`
	Remove  testnetRemoveCmd  `cmd:"" help:"Take a friend's node out of your testnet's committee."`
	Backup  testnetBackupCmd  `cmd:"" help:"Write a whole testnet to a file, sealed with a passphrase."`
	Restore testnetRestoreCmd `cmd:"" help:"Fill a new home with a testnet's backup."`

	Mint   testnetMintCmd   `cmd:"" help:"Create a mint of test tokens, on any cluster but mainnet."`
	Faucet testnetFaucetCmd `cmd:"" help:"Give out a network's test funds: to wallets now, or on request over HTTP."`
}

type testnetUpCmd struct {
	Home        string  `help:"Its directory, to continue it later; default: a temporary one." placeholder:"DIR"`
	Chain       string  `enum:",localnet,svm,validator" default:"" help:"What it settles on: localnet, a model of Solana in this process and the default; svm, a real Solana virtual machine (needs Node; run it in the repository); or validator, a real validator (needs solana-test-validator)." placeholder:"CHAIN"`
	Pace        string  `enum:",quick,solana,alpenglow,towerbft" default:"" help:"Slots and finality of the chain: quick (40 ms, 2 slots; the default), solana (200 ms, 1 slot, as on mainnet), alpenglow (300 ms, 1 slot) or towerbft (400 ms, 32 slots)." placeholder:"PACE"` //nolint:lll // A tag cannot be wrapped.
	SVMDir      string  `type:"path" help:"The SVM server; default: the nearest program/svm." placeholder:"DIR"`
	Validator   string  `type:"path" help:"The program solana-test-validator, for --chain validator; default: that of make validator, or the one in the PATH." placeholder:"FILE"`
	Members     *int    `help:"Number of voting nodes; default: 4." placeholder:"N"`
	Observers   int     `default:"-1" help:"Number of non-voting nodes; default: 1." placeholder:"N"`
	Intents     int     `default:"-1" help:"Number of intents; default: unlimited, or 200 with --once." placeholder:"N"`
	Rate        float64 `default:"100" help:"Intents per second; 0 is unlimited."`
	Seed        uint64  `default:"1" help:"Seed from which the traffic is generated."`
	IntentsFile string  `type:"path" help:"Intents of your own, one JSON object per line, instead of generated ones; docs/testnet.md has the format." placeholder:"FILE"`

	testnetFlags `embed:""`

	FoundingParams bool `help:"Use the parameters that network create proposes, instead of the shorter local ones."`

	WithdrawDelay time.Duration `help:"Time until a withdrawal needs no node; default: 2m." placeholder:"TIME"`
	DropTime      time.Duration `help:"Time before a stuck height's rollback; default: 1m." placeholder:"TIME"`

	LAN bool `name:"lan" help:"Also serve the pages to phones and other devices on this machine's private network."`

	publicFlags `embed:""`

	CommitteeRemoveAfter string `help:"Remove a member that is absent for this long, such as 168h." placeholder:"TIME"`

	APICatalogues []string `help:"Domains or built folders whose catalogues the nodes show." placeholder:"DOMAIN"`

	AwaitKeys bool `help:"Found nothing, but wait until paradox testnet restore has filled the home."`

	Once bool          `help:"Exit when all intents are settled or dropped."`
	Wait time.Duration `default:"10m" help:"With --once: time limit for pending intents."`
}

// options returns the options that the flags determine.
func (t testnetUpCmd) options(a *app, k *kong.Context) (*testnet.Options, error) {
	public, err := t.public(k)
	if err != nil {
		return nil, err
	}

	members := *cmp.Or(t.Members, new(int)) // For the launcher, 0 is the default.
	if t.Members != nil && members == 0 {
		return nil, badInput("--members 0: a network needs at least one member; " +
			"give 1 or more, or omit the flag for the default")
	}

	limits, err := t.faucetLimits()
	return &testnet.Options{
		Home: t.Home, Chain: testnet.Chain(t.Chain), Pace: testnet.Pace(t.Pace), SVMDir: t.SVMDir, Validator: t.Validator,
		Members: members, Observers: t.Observers, Intents: t.intents(k), Rate: t.Rate, Seed: t.Seed,
		IntentsFile: t.IntentsFile, Once: t.Once, Wait: t.Wait, Window: t.Window, LAN: t.LAN, Public: public,
		Name: t.Name, PromptSessions: t.PromptSessions, MaxWallets: t.MaxWallets, Faucet: limits, AwaitBackup: t.AwaitKeys,
		MaxIntents: t.MaxIntents, MaxBatchBytes: t.MaxBatchBytes, MaxItems: t.MaxItems, RemoveAfter: t.CommitteeRemoveAfter,

		NetworkVersion: t.NetworkVersion,
		Catalogues:     strings.Join(t.APICatalogues, ","),
		FoundingParams: t.FoundingParams,
		WithdrawDelay:  t.WithdrawDelay,
		DropTime:       t.DropTime,

		Executable: a.self, InitNode: setup.InitVoteLog, Out: a.err, TTY: a.tty, Links: a.logLinks, Now: a.now,
	}, err
}

func (t testnetUpCmd) Run(ctx context.Context, a *app, k *kong.Context) error {
	o, err := t.options(a, k)
	if err != nil {
		return err
	}
	if a.tty { // a log that no terminal shows keeps its lines whole
		o.Columns = func() int { return columns(os.Stderr) }
	}

	warnOfCapacity(a, o)
	sum, err := testnet.Up(ctx, *o)
	if sum == nil || !a.json {
		return err
	}

	if perr := a.print(sum, nil); perr != nil {
		return fmt.Errorf("printing the summary: %w", perr)
	}

	return err
}

type testnetChainCmd struct {
	Home      string `required:"" help:"Directory of the testnet." placeholder:"DIR"`
	SVMDir    string `name:"svm-dir" type:"path" help:"The SVM server's directory, as for testnet up." placeholder:"DIR"`
	Validator string `type:"path" help:"Path of solana-test-validator, as for testnet up." placeholder:"FILE"`
	Listen    string `help:"Instead run an empty model of Solana at this address." placeholder:"HOST:PORT"`
}

func (testnetChainCmd) Help() string {
	return `For the day on which every node is gone: the chain is all that a withdrawal needs. Ctrl-C ends it.

With --listen it is a chain for a founding ceremony on one machine (docs/founding.md): HOME/template.json is what
` + "`paradox network create --from`" + ` begins with.`
}

func (t testnetChainCmd) Run(ctx context.Context, a *app) error {
	o := testnet.Options{Home: t.Home, SVMDir: t.SVMDir, Validator: t.Validator, Out: a.err, TTY: a.tty, Now: a.now}
	if t.Listen != "" {
		return testnet.RunEmptyChain(ctx, o, t.Listen)
	}
	return testnet.RunChain(ctx, o)
}

type testnetFundCmd struct {
	Address string        `arg:"" help:"A wallet's address, or a contact of the home in PARADOX_HOME."`
	Home    string        `required:"" help:"Directory of the testnet." placeholder:"DIR"`
	Item    bool          `help:"Also give it an item: a token of supply one to deposit and sell."`
	Timeout time.Duration `default:"1m" help:"Time limit for the command."`
}

// wallet returns the wallet that gets the money. Its name can be a contact's: --home is the testnet's here, so the contacts are those of the home that
// other commands use without the flag.
func (t testnetFundCmd) wallet(a *app) (intent.Key, error) {
	if to, err := intent.ParseKey(t.Address); err == nil {
		return to, nil
	}

	c, err := config.Load(config.Sources{Environ: a.environ, UserDir: a.userDir})
	if err != nil {
		return intent.Key{}, err
	}
	return lookUpAddress(c.Home, t.Address)
}

func (t testnetFundCmd) Run(ctx context.Context, a *app) error {
	to, err := t.wallet(a)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	g, err := testnet.Fund(ctx, t.Home, to)
	if err != nil {
		return err
	}
	if t.Item {
		mint, err := testnet.GiveItem(ctx, t.Home, to)
		if err != nil {
			return err
		}
		g.Item = &mint
	}

	return a.print(g, func(w io.Writer) {
		fmt.Fprintf(w, "%s has %s more%s", g.Wallet, formatSOL(g.Lamports), tokensText(g.Tokens))
		if g.Item != nil {
			fmt.Fprintf(w, ", and item %s\nNext: paradox deposit --item %s", g.Item, g.Item)
		}

		fmt.Fprintln(w)
	})
}

type testnetMintCmd struct {
	clusterFlags `embed:""`
	Decimals     uint8 `default:"6" help:"The mint's decimals, 0 to 18."`
}

func (testnetMintCmd) Help() string {
	return `The key pays and is the mint's authority: with it, paradox testnet faucet gives the tokens away. A key
without SOL is given some by the cluster, where that has an airdrop. It prints the mint's address, and nothing else.`
}

// mintCost is more than fee and rent of a mint: 0.00146 SOL.
const mintCost = 3_000_000

func (m testnetMintCmd) Run(ctx context.Context, a *app) error {
	const most = 18
	if m.Decimals > most {
		return badInput("--decimals %d: a network file takes 0 to %d", m.Decimals, most)
	}

	return m.withCluster(ctx, a, func(ctx context.Context, pool *chainrpc.Pool, payer solana.PrivateKey) error {
		if explorer.Mainnet(intent.Hash(pool.Genesis())) {
			return badInput("--rpc: %w", faucet.ErrMainnet)
		}

		c := wallet.New(wallet.Config{RPC: pool})
		if has, err := c.Lamports(ctx, payer.PublicKey()); err != nil {
			return err
		} else if has < mintCost {
			if err := c.Airdrop(ctx, solana.LAMPORTS_PER_SOL, payer.PublicKey()); err != nil {
				return fmt.Errorf("%w: %s has %s and needs %s, and the cluster gives none: send it some: %w",
					wallet.ErrNoSOL, payer.PublicKey(), formatSOL(has), formatSOL(mintCost), err)
			}
		}

		_, mint, err := ed25519.GenerateKey(rand.Reader) // not needed again: the authority mints
		if err != nil {
			return fmt.Errorf("making the mint's key: %w", err)
		}
		if err := c.CreateMintBy(ctx, payer, solana.PrivateKey(mint), m.Decimals); err != nil {
			return withTransaction(err)
		}

		view := map[string]any{"mint": publicOf(mint), "authority": intent.Key(payer.PublicKey()), "decimals": m.Decimals}
		return a.print(view, func(w io.Writer) { fmt.Fprintln(w, publicOf(mint)) })
	})
}
