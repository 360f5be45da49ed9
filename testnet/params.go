package testnet

import (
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
	return p
}

// checkFoundedParams reports a request for the parameters of founding when the testnet to be continued has the
// local ones.
func (r *running) checkFoundedParams() error {
	if !r.o.FoundingParams {
		return nil
	}

	f, err := loadNetwork(r.home)
	if err != nil {
		return err
	}

	// Neither the pace nor a window changes the timeout of a view.
	if f.Params.ViewTimeout == network.LocalParams().ViewTimeout {
		return &OptionError{"--founding-params", "this testnet was founded with the local parameters",
			"leave the flag out, or take another --home"}
	}
	return nil
}
