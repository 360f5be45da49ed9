// Command peer measures CometBFT under the load of `make bench`, and prints the result as one line of JSON. Four
// validators run as processes on loopback. It is a module of its own, so that Paradox does not depend on CometBFT.
//
//	peer [-form payments|fastest|kvstore] [-list 250] [-callers 256] [-payments 20000] [-wallets 10000]
//
// It needs a Unix system. docs/performance.md says what the forms do, and what they leave out.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

// A form is an application together with CometBFT's settings.
type form string

const (
	// formPayments indexes payments by hash, payer and payee, as Paradox does, and has the default settings.
	formPayments form = "payments"
	// formFastest indexes payments by hash only, and has settings for speed.
	formFastest form = "fastest"
	// formKVStore is CometBFT's example, which verifies no signatures and keeps no balances.
	formKVStore form = "kvstore"
)

const (
	// maxList is the longest list that Paradox accepts.
	maxList = 256
	// maxPayments is the capacity of a member's pool in Paradox, and of a validator's mempool here.
	maxPayments = 200_000
	// maxWallets and maxCallers bound the size of the genesis and the number of connections.
	maxWallets = 100_000
	maxCallers = 256
	// runTimeout bounds a run, which takes seconds on an idle machine.
	runTimeout = 5 * time.Minute
)

// A load has the parameters of a run.
type load struct {
	form                             form
	payments, wallets, list, callers int
}

func (l load) validate() error {
	switch {
	case !slices.Contains([]form{formPayments, formFastest, formKVStore}, l.form):
		return fmt.Errorf("-form is %q; choose payments, fastest or kvstore", l.form)
	case l.list < 1 || l.list > maxList:
		return fmt.Errorf("-list is %d; it must be 1 to %d", l.list, maxList)
	case l.callers < 1 || l.callers > maxCallers:
		return fmt.Errorf("-callers is %d; it must be 1 to %d", l.callers, maxCallers)
	case l.wallets < 2 || l.wallets > maxWallets:
		return fmt.Errorf("-wallets is %d; it must be 2 to %d", l.wallets, maxWallets)
	}

	if most := min(maxPayments, l.wallets*nonceWindow); l.payments < 1 || l.payments > most {
		return fmt.Errorf("-payments is %d; with %d wallets it must be 1 to %d", l.payments, l.wallets, most)
	}
	return nil
}

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "peer:", err)
		os.Exit(1)
	}
}

func run() error {
	if isValidator() {
		return serve(os.Stdin, os.Stdout)
	}

	var l load
	flag.StringVar((*string)(&l.form), "form", string(formPayments), "what runs: payments, fastest or kvstore")
	flag.IntVar(&l.payments, "payments", 20_000, "number of payments, all due at once")
	flag.IntVar(&l.wallets, "wallets", 10_000, "number of wallets, which have Zipf weights")
	flag.IntVar(&l.list, "list", 250, "payments per request")
	flag.IntVar(&l.callers, "callers", maxCallers, "concurrent requests")
	flag.Parse()
	if flag.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q; -help lists the flags", flag.Arg(0))
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	r, err := benchmark(ctx, l)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(r)
}

// benchmark founds a network in a temporary directory, measures it under a load, and removes it.
func benchmark(ctx context.Context, l load) (r *report, err error) {
	if err := l.validate(); err != nil {
		return nil, err
	}

	ctx, cancel := context.WithTimeout(ctx, runTimeout)
	defer cancel()

	wallets := newWallets(l.wallets)
	txs, err := l.transactions(wallets)
	if err != nil {
		return nil, err
	}

	dir, err := os.MkdirTemp("", "paradox-peer-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	configs, err := found(ctx, dir, l.form, wallets)
	if err != nil {
		return nil, fmt.Errorf("founding the network: %w", err)
	}
	var validators []*validator
	for _, c := range configs {
		v, err := start(ctx, settings{Form: l.form, Config: c})
		if err != nil {
			return nil, fmt.Errorf("starting a validator: %w", err)
		}
		defer v.stop()

		validators = append(validators, v)
	}
	return measure(ctx, l, validators, txs)
}
