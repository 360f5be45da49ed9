package testnet

import (
	"cmp"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// This file compares options with what was fixed when a testnet was founded.

// checkFounded reports an option that asks for something else than a testnet was founded with.
func (o *Options) checkFounded(s *settings, f *network.File, remedy string) error {
	differs := func(flag, format string, args ...any) error {
		return &OptionError{Flag: flag, Problem: fmt.Sprintf(format, args...), Remedy: remedy}
	}

	const but = "%v, but this testnet was founded "

	f = f.Founding() // The line that has founded a testnet continues it after any amendment.
	p := f.Params
	observers := len(s.Nodes) - s.members()

	switch {
	case o.Name != "" && o.Name != f.Name:
		return differs("--name", but+"as %s", o.Name, f.Name)
	case o.Chain != "" && o.Chain != s.Chain:
		return differs("--chain", but+"on %s", string(o.Chain), string(s.Chain))
	case o.Pace != "" && o.Pace != s.Pace:
		return differs("--pace", but+"for %s", o.Pace, s.Pace)
	case o.Window != 0 && p.Slice == 0:
		return differs("--window", but+"without one", o.Window)
	case o.Window != 0 && o.Window.Milliseconds() != p.MaxWait:
		return differs("--window", but+"with %s", o.Window, time.Duration(p.MaxWait)*time.Millisecond)
	case o.FoundingParams && p.ViewTimeout == network.LocalParams().ViewTimeout: // No other option changes it.
		return differs("--founding-params", "this testnet was founded with the local parameters")
	case o.PromptSessions && p.PromptSessions == 0:
		return differs("--prompt-sessions", "this testnet was founded without them")
	case o.MaxWallets != 0 && o.MaxWallets != p.MaxWallets:
		return differs("--max-wallets", but+"with %d", o.MaxWallets, p.MaxWallets)
	case o.MaxItems != 0 && o.MaxItems != p.MaxItems:
		return differs("--max-items", but+"with %d", o.MaxItems, p.MaxItems)
	case o.MaxIntents != 0 && o.MaxIntents != p.MaxIntents:
		return differs("--max-intents", but+"with %d", o.MaxIntents, p.MaxIntents)
	case o.MaxBatchBytes != 0 && o.MaxBatchBytes != p.MaxBatchBytes:
		return differs("--max-batch-bytes", but+"with %d", o.MaxBatchBytes, p.MaxBatchBytes)
	case o.NetworkVersion != 0 && o.NetworkVersion != f.Version:
		return differs("--network-version", but+"with %d", o.NetworkVersion, f.Version)
	case o.Members != 0 && o.Members != s.members():
		return differs("--members", but+"with %d", o.Members, s.members())
	case o.Observers >= 0 && o.Observers != observers:
		return differs("--observers", but+"with %d", o.Observers, observers)
	}
	return nil
}

// CheckUpdate reports an option that Up would refuse or ignore for a public testnet that runs with the
// options current. f is that testnet's network file; if it is nil, current is taken to have founded it.
func (o *Options) CheckUpdate(current *Options, f *network.File) error {
	s := &settings{Chain: Model, Pace: cmp.Or(current.Pace, Alpenglow)}

	members := cmp.Or(current.Members, DefaultMembers)
	for n := range members + max(current.Observers, 0) {
		s.Nodes = append(s.Nodes, nodeRecord{Member: n < members})
	}

	if f == nil {
		f = &network.File{
			Name: cmp.Or(current.Name, networkName), Params: current.Params(),
			WithdrawDelay: cmp.Or(uint64(current.WithdrawDelay/time.Second), network.LocalWithdrawDelay),
			DropTime:      cmp.Or(uint64(current.DropTime/time.Second), network.LocalDropTime),
		}
		setWindow(f, current.Window)
	}

	return cmp.Or(o.checkFounded(s, f, updateRemedy),
		checkDelay("--withdraw-delay", o.WithdrawDelay, current.WithdrawDelay, f.WithdrawDelay),
		checkDelay("--drop-time", o.DropTime, current.DropTime, f.DropTime))
}

const updateRemedy = "leave the flag out, or found another testnet from another --home"

// checkDelay reports a change of a delay, which Up would ignore. founded is in seconds.
func checkDelay(flag string, next, current time.Duration, founded uint64) error {
	if next == 0 || next == current || uint64(next/time.Second) == founded {
		return nil
	}

	problem := fmt.Sprintf("%s, but this testnet was founded with %s", next, time.Duration(founded)*time.Second)

	return &OptionError{Flag: flag, Problem: problem, Remedy: updateRemedy}
}
