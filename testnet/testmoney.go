package testnet

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet/faucet"
)

const (
	// faucetFile is the faucet's record of its gifts, in the testnet's home.
	faucetFile = "faucet.json"
	// giftPause is how long a wallet waits between two gifts of the faucet.
	giftPause = time.Minute
)

// FaucetLimits are limits of a testnet's faucet, as in faucet.Config. A nil field keeps the default.
type FaucetLimits struct {
	Lamports, Units *uint64
	Every           *time.Duration
	PerIP           *int
}

// A testMoney is the running faucet from which the nodes' wallet pages get test money.
type testMoney struct {
	address string
	stop    func() error
}

// startFaucet serves the gift of Fund on a free port of the loopback.
func (r *running) startFaucet(ctx context.Context) (*testMoney, error) {
	cluster := endpoints.Direct(r.file.RPC[0])
	f, err := faucet.Open(ctx, r.limitFaucet(faucet.Config{
		Network: r.file, Key: r.bank.payer, RPC: cluster, Airdrops: cluster, Lamports: giftLamports, Units: giftUnits,
		Every: giftPause, State: filepath.Join(r.home, faucetFile), Now: r.o.Now,
		Reload: func() (*network.File, error) { return loadNetwork(r.home) },
	}))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("opening the faucet: %w", err), cluster.Close())
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", loopback(0))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("opening the faucet: %w", err), f.Close(), cluster.Close())
	}

	serving, cancel := context.WithCancel(context.WithoutCancel(ctx))
	done := make(chan error, 1)
	go func() { done <- f.Serve(serving, listener) }()
	return &testMoney{address: "http://" + listener.Addr().String(), stop: func() error {
		cancel()
		return errors.Join(<-done, f.Close(), cluster.Close())
	}}, nil
}
