package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// RunChain runs the chain of a testnet without nodes until ctx ends, as if all operators had left. The home must have been founded.
func RunChain(ctx context.Context, o Options) (err error) {
	r := &running{o: o, screen: newScreen(&o)}
	defer r.screen.close()
	if r.home, err = filepath.Abs(o.Home); err != nil {
		return fmt.Errorf("--home: %w", err)
	}
	if r.settings, err = foundedHome(r.home); err != nil {
		return err
	}
	unlock, err := lockHome(r.home)
	if err != nil {
		return err
	}

	defer unlock()
	if r.chain, err = r.startChain(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.stop()) }()
	if err := r.load(); err != nil {
		return err
	}
	r.screen.say("no node runs; network file: %s", filepath.Join(r.home, networkFile))
	<-ctx.Done()
	return nil
}

// templateFile is the name of the file in which RunEmptyChain leaves the template of a network on it.
const templateFile = "template.json"

// RunEmptyChain runs a model of Solana without a network until ctx ends. Its home cannot be that of a testnet.
func RunEmptyChain(ctx context.Context, o Options, listen string) (err error) {
	home, err := filepath.Abs(o.Home)
	if err != nil {
		return fmt.Errorf("--home: %w", err)
	}
	if s, err := loadSettings(home); err != nil || s != nil {
		return errors.Join(err, &OptionError{"--listen", "is for a chain of its own, and " + home + " is a testnet's", "leave the flag out, or take another --home"})
	}
	if err := os.MkdirAll(home, 0o700); err != nil {
		return fmt.Errorf("--home: %w", err)
	}

	c, err := localnet.Start(context.WithoutCancel(ctx), Quick.chainConfig(filepath.Join(home, chainDir), listen))
	if err != nil {
		return fmt.Errorf("starting the model of Solana: %w", err)
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	path := filepath.Join(home, templateFile)
	if err := os.WriteFile(path, chainTemplate(intent.Hash(c.GenesisHash()), c.URL()), 0o600); err != nil {
		return fmt.Errorf("writing the template: %w", err)
	}
	screen := newScreen(&o)
	defer screen.close()
	screen.say("a model of Solana answers at %s; networks on it begin with %s", c.URL(), path)
	<-ctx.Done()
	return nil
}

func foundedHome(home string) (*settings, error) {
	s, err := loadSettings(home)
	if err == nil && (s == nil || !s.Founded) {
		err = &OptionError{"--home", fmt.Sprintf("%s holds no testnet", home), "paradox testnet up --home DIR founds one"}
	}
	return s, err
}

// ErrNotRunning means that the chain of a testnet does not answer.
var ErrNotRunning = usererr.Unreachable.Errorf("the testnet does not run")

// Gift has the amounts that Fund has given.
type Gift struct {
	Wallet   intent.Key        `json:"wallet"`
	Lamports uint64            `json:"lamports,string"`
	Tokens   map[string]string `json:"tokens"` // by symbol, each in its own unit
	Item     *intent.Key       `json:"item,omitempty"`
}

// The amounts of a gift, in each mint's own unit: enough to try everything.
const (
	giftLamports = 5 * solana.LAMPORTS_PER_SOL
	giftUnits    = 1_000
)

// Fund gives play money of a running testnet to a wallet, outside the vault: lamports by airdrop, tokens by the mints' own key.
func Fund(ctx context.Context, home string, to intent.Key) (*Gift, error) {
	_, f, b, err := openBank(ctx, home)
	if err != nil {
		return nil, err
	}

	if err := b.client.CheckNotLost(ctx, to); err != nil {
		return nil, err
	}

	g := &Gift{Wallet: to, Lamports: giftLamports, Tokens: map[string]string{}}
	if err := b.client.Airdrop(ctx, giftLamports, solana.PublicKey(to)); err != nil {
		return nil, fmt.Errorf("giving lamports: %w", err)
	}
	for _, m := range f.Mints {
		authority, _, err := b.client.MintAuthority(ctx, m.Mint)
		if err != nil {
			return nil, fmt.Errorf("giving %s: %w", m.Symbol, err)
		}
		if authority != b.payer.PublicKey() { // An amendment can add anyone's mint.
			continue
		}

		units := uint64(giftUnits)
		for range m.Decimals {
			units *= 10
		}
		if err := b.client.Mint(ctx, b.payer, m.Mint, []wallet.Grant{{Owner: solana.PublicKey(to), Amount: units}}); err != nil {
			return nil, fmt.Errorf("giving %s: %w", m.Symbol, err)
		}
		g.Tokens[m.Symbol] = fmt.Sprint(giftUnits)
	}
	return g, nil
}

// GiveItem makes an item, a token of supply one, for a wallet, outside the vault, and returns its mint.
func GiveItem(ctx context.Context, home string, to intent.Key) (intent.Key, error) {
	_, _, b, err := openBank(ctx, home)
	if err != nil {
		return intent.Key{}, err
	}
	mint, err := solana.NewRandomPrivateKey()
	if err != nil {
		return intent.Key{}, fmt.Errorf("making the key of an item: %w", err)
	}
	return intent.Key(mint.PublicKey()), b.client.CreateItem(ctx, b.payer, mint, solana.PublicKey(to))
}

// openBank opens the network file and the bank of a running testnet. It returns ErrNotRunning if its chain shows no vault.
func openBank(ctx context.Context, home string) (*settings, *network.File, *bank, error) {
	s, err := foundedHome(home)
	if err != nil {
		return nil, nil, nil, err
	}
	f, err := loadNetwork(home)
	if err != nil {
		return nil, nil, nil, err
	}
	keys, err := loadWallets(home)
	if err != nil {
		return nil, nil, nil, err
	}

	b := newBank(f, keys, nil)
	if _, _, err := b.client.Vault(ctx); err != nil {
		return nil, nil, nil, usererr.Remedy(fmt.Errorf("%w: %w", ErrNotRunning, err),
			"start it with paradox testnet up --home %s", home)
	}
	return s, f, b, nil
}
