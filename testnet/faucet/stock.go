package faucet

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/network"
)

// A stock has the tokens that a faucet gives by one network file. It does not change.
type stock struct {
	file   *network.File
	tokens []wallet.Tokens
	named  map[string]string // named has each token's amount in its own unit, by symbol.
	skips  []string

	// opener opens all entries, because it remembers an opening that a lagging endpoint does not show yet.
	opener *wallet.Client
}

// newStock finds the mints of a file whose authority is the faucet's key.
func newStock(ctx context.Context, cfg *Config, file *network.File) (*stock, error) {
	s := &stock{file: file, named: map[string]string{}}
	s.opener = wallet.New(wallet.Config{RPC: cfg.RPC, Addresses: chain.Addresses(file)})

	if cfg.Units == 0 {
		return s, nil
	}

	for _, m := range file.Mints {
		authority, hasAuthority, err := s.opener.MintAuthority(ctx, m.Mint)
		if err != nil {
			return nil, err
		}

		base, fits := baseUnits(cfg.Units, m.Decimals)

		switch {
		case !hasAuthority || authority != cfg.Key.PublicKey():
			s.skips = append(s.skips, m.Symbol+": the faucet's key is not its mint authority")
		case len(s.tokens) == wallet.MaxGiveMints:
			s.skips = append(s.skips, fmt.Sprintf("%s: one gift has room for %d mints", m.Symbol, wallet.MaxGiveMints))
		case !fits:
			s.skips = append(s.skips, m.Symbol+": so many units of it do not fit 64 bits")
		default:
			s.tokens = append(s.tokens, wallet.Tokens{Mint: m.Mint, Amount: base})
			s.named[m.Symbol] = fmt.Sprint(cfg.Units)
		}
	}

	return s, nil
}

// restock adds the mints that the network file has gained since it was last read.
func (f *Faucet) restock(ctx context.Context) error {
	if f.cfg.Reload == nil {
		return nil
	}

	file, err := f.cfg.Reload()
	if err != nil || len(file.Mints) <= len(f.stock.Load().file.Mints) {
		return err
	}

	f.mu.Lock() // A gift that is under way keeps its tokens.
	defer f.mu.Unlock()

	s, err := newStock(ctx, &f.cfg, file)
	if err != nil {
		return err
	}

	f.stock.Store(s)

	return nil
}
