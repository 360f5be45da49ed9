package testnet

import (
	"cmp"
	"fmt"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/network"
)

// params returns the parameters of a new network. measured is the pace of a chain that sets its own, or nil.
func (s *settings) params(measured *inspect.Pace) network.Params {
	p := network.LocalParams()
	if s.foundingParams {
		p = network.DefaultParams()
	}
	if s.foundingParams && measured == nil {
		length, lag := s.Pace.slots()
		measured = &inspect.Pace{Slot: length, Finality: lag.Finalized}
	}

	tick := s.Pace.tick()
	if measured != nil {
		tick = measured.Tick()
		p.CutMargin = measured.CutMargin()
	}

	p.Tick = min(tick.Milliseconds(), p.MaxWait)
	p.MaxWallets = cmp.Or(s.maxWallets, p.MaxWallets)
	if s.promptSessions {
		p.PromptSessions = 1
	}
	return p
}

// checkMaxWallets reports a number of balances that a network file cannot have, before anything is founded.
func (o *Options) checkMaxWallets() error {
	if o.MaxWallets == 0 || (o.MaxWallets >= 2 && o.MaxWallets <= network.MaxWalletsLimit) {
		return nil
	}

	problem := fmt.Sprintf("%d is not 2 to %d", o.MaxWallets, network.MaxWalletsLimit)
	return &OptionError{"--max-wallets", problem, "try 20000"}
}

// checkFoundedParams reports a request for parameters that the testnet to be continued does not have.
func (r *running) checkFoundedParams() error {
	if !r.o.FoundingParams && !r.o.PromptSessions && r.o.MaxWallets == 0 {
		return nil
	}

	f, err := loadNetwork(r.home)
	if err != nil {
		return err
	}

	const remedy = "leave the flag out, or take another --home"

	// Neither the pace nor a window changes the timeout of a view.
	switch p := f.Params; {
	case r.o.FoundingParams && p.ViewTimeout == network.LocalParams().ViewTimeout:
		return &OptionError{"--founding-params", "this testnet was founded with the local parameters", remedy}
	case r.o.PromptSessions && p.PromptSessions == 0:
		return &OptionError{"--prompt-sessions", "this testnet was founded without them", remedy}
	case r.o.MaxWallets != 0 && r.o.MaxWallets != p.MaxWallets:
		problem := fmt.Sprintf("%d, but this testnet was founded with %d", r.o.MaxWallets, p.MaxWallets)
		return &OptionError{"--max-wallets", problem, remedy}
	}
	return nil
}
