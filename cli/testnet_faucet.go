package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"path/filepath"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/explorer"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

type testnetFaucetCmd struct {
	Wallets      []string `arg:"" optional:"" name:"wallet" help:"Keys or contacts to fund now; default: serve --listen."`
	vaultFlags   `embed:""`
	keyFileFlags `embed:""`
	Listen       string        `default:"127.0.0.1:8099" help:"Address of the HTTP endpoint." placeholder:"HOST:PORT"`
	SOL          string        `name:"sol" default:"1" help:"SOL per gift; 0 for none." placeholder:"N"`
	Units        uint64        `default:"1000" help:"Tokens per gift, of each mint that the key controls." placeholder:"N"`
	FromKey      bool          `help:"Pay the SOL from the key, instead of by the cluster's airdrop."`
	Every        time.Duration `default:"24h" help:"The period in which a wallet gets one gift."`
	PerIP        int           `name:"per-ip" default:"5" help:"Gifts per IP and period; 0 for no limit." placeholder:"N"`
	Proxies      []string      `name:"proxy-trusted" help:"Nodes and proxies that name their clients." placeholder:"IP"`
	State        string        `help:"File that records the gifts; default: faucet.json in the home." placeholder:"FILE"`
}

func (testnetFaucetCmd) Help() string {
	return `It refuses a network on mainnet. The key is a wallet's (0600); it pays fees and the rent of token accounts,
so it needs some SOL. To ask it:

  paradox wallet fund http://HOST:PORT
  curl http://HOST:PORT/ -d '{"wallet":"ADDRESS"}'

What was given is on disk before it is sent: a restart gives nothing twice. docs/testnet.md says more.`
}

func (t testnetFaucetCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	// Mainnet is refused before any request. Opening the vault reports a bad file.
	if f, err := a.network(c); err == nil && explorer.Mainnet(f.Cluster) {
		return badInput("%s: cluster: %w", c.NetworkFile(), faucet.ErrMainnet)
	}

	limit := ctx
	if len(t.Wallets) > 0 {
		var cancel context.CancelFunc
		limit, cancel = context.WithTimeout(ctx, t.Timeout)
		defer cancel()
	}

	at, err := t.open(limit, a)
	if err != nil {
		return err
	}
	defer at.pool.Close()
	f, err := t.faucet(limit, a, at)
	if errors.Is(err, faucet.ErrNothing) {
		return errInput.Wrap(err)
	}
	if err != nil {
		return err
	}
	if len(t.Wallets) > 0 {
		return errors.Join(t.give(limit, a, at.config.Home, f), f.Close())
	}

	return errors.Join(t.serve(ctx, a, f), f.Close())
}

func (t testnetFaucetCmd) faucet(ctx context.Context, a *app, at *vaultClient) (*faucet.Faucet, error) {
	if t.Every < time.Second {
		return nil, badInput("--every %s: it must be at least 1s", t.Every)
	}

	key, err := t.load(ctx, a, at.config)
	if err != nil {
		return nil, err
	}

	lamports := uint64(0)
	if t.SOL != "0" {
		if lamports, err = draft.Amount(t.SOL, intent.Mint{Symbol: "SOL", Decimals: 9}); err != nil {
			return nil, badInput("--sol: %w", err)
		}
	}

	state := cmp.Or(t.State, filepath.Join(at.config.Home, "faucet.json"))
	c := faucet.Config{Network: at.file, Key: solana.PrivateKey(key), RPC: at.pool, Lamports: lamports, Units: t.Units, Every: t.Every, PerIP: t.PerIP, State: state, Now: a.now}
	if c.Proxies, err = forwarded.Parse(t.Proxies); err != nil {
		return nil, badInput("--proxy-trusted: %w", err)
	}
	if !t.FromKey {
		isOwn := func(h chainrpc.Health) bool { return !h.WrongCluster }
		c.Airdrops = at.pool.Endpoints()[max(0, slices.IndexFunc(at.pool.Health(), isOwn))]
	}

	return faucet.Open(ctx, c)
}

func (t testnetFaucetCmd) give(ctx context.Context, a *app, home string, f *faucet.Faucet) error {
	for _, text := range t.Wallets {
		to, err := lookUpAddress(home, text)
		if err != nil {
			return err
		}
		g, err := f.Give(ctx, to, "", "")
		if err != nil {
			return fmt.Errorf("%s: %w", to, err)
		}
		if err := a.print(g, func(w io.Writer) { printGift(w, g) }); err != nil {
			return err
		}
	}
	return nil
}

func printGift(w io.Writer, g *faucet.Gift) {
	had := "has"
	if g.Again {
		had = "had"
	}
	fmt.Fprintf(w, "%s %s %s more%s\n", g.Wallet, had, formatSOL(g.Lamports), tokensText(g.Tokens))
}

// tokensText returns amounts by symbol as the continuation of a list.
func tokensText(tokens map[string]string) (text string) {
	for _, symbol := range slices.Sorted(maps.Keys(tokens)) {
		text += ", " + tokens[symbol] + " " + symbol
	}
	return text
}

func (t testnetFaucetCmd) serve(ctx context.Context, a *app, f *faucet.Faucet) error {
	ln, err := (&net.ListenConfig{}).Listen(ctx, "tcp", t.Listen)
	if err != nil {
		return fmt.Errorf("--listen: %w", err)
	}

	o := f.Offer()
	view := struct {
		Faucet string `json:"faucet"`
		faucet.Offer
	}{"http://" + ln.Addr().String(), o}

	err = a.print(view, func(w io.Writer) {
		fmt.Fprintf(w, "the faucet of %s gives at %s: %s", o.Network, view.Faucet, formatSOL(o.Lamports))
		fmt.Fprintf(w, "%s; once in %s to a wallet\n", tokensText(o.Tokens), t.Every)
		for _, s := range o.Skipped {
			fmt.Fprintf(w, "not given: %s\n", s)
		}
	})
	if err != nil {
		return errors.Join(err, ln.Close())
	}

	return f.Serve(ctx, ln)
}
