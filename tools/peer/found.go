package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/types"
)

const (
	// validatorCount is the number of members in `make bench`.
	validatorCount = 4
	// firstPort and lastPort lie below the ports that systems give to outgoing connections, so that a validator
	// which dials cannot take the port of one that has not started yet.
	firstPort = 26656
	lastPort  = 26999
)

// found writes the keys and the genesis of the validators, and returns their configurations.
func found(ctx context.Context, dir string, f form, wallets []ed25519.PrivKey) ([]*config.Config, error) {
	addresses, err := freeAddresses(ctx, 2*validatorCount)
	if err != nil {
		return nil, err
	}

	genesis, err := newGenesis(wallets)
	if err != nil {
		return nil, err
	}

	var configs []*config.Config
	var peers []string
	for i := range validatorCount {
		c := newConfig(filepath.Join(dir, strconv.Itoa(i)), f, addresses[2*i], addresses[2*i+1])
		config.EnsureRoot(c.RootDir)
		signer := privval.NewFilePV(ed25519.GenPrivKey(), c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())
		signer.Save()

		identity, err := p2p.LoadOrGenNodeKey(c.NodeKeyFile())
		if err != nil {
			return nil, err
		}

		genesis.Validators = append(genesis.Validators, types.GenesisValidator{PubKey: signer.Key.PubKey, Power: 1})
		peers = append(peers, p2p.IDAddressString(identity.ID(), addresses[2*i]))
		configs = append(configs, c)
	}

	if err := genesis.ValidateAndComplete(); err != nil {
		return nil, err
	}

	for i, c := range configs {
		c.P2P.PersistentPeers = strings.Join(slices.Concat(peers[:i], peers[i+1:]), ",")
		if err := genesis.SaveAs(c.GenesisFile()); err != nil {
			return nil, err
		}
	}
	return configs, nil
}

// newGenesis returns a genesis that funds the wallets and has no validators yet.
func newGenesis(wallets []ed25519.PrivKey) (*types.GenesisDoc, error) {
	keys := make([][]byte, len(wallets))
	for i, w := range wallets {
		keys[i] = w.PubKey().Bytes()
	}

	state, err := json.Marshal(keys)
	return &types.GenesisDoc{ChainID: "peer", ConsensusParams: types.DefaultConsensusParams(), AppState: state}, err
}

// newConfig returns CometBFT's defaults, with a mempool and requests that are large enough for the load.
func newConfig(home string, f form, p2pAddress, rpcAddress string) *config.Config {
	c := config.DefaultConfig().SetRoot(home)
	c.P2P.ListenAddress = "tcp://" + p2pAddress
	c.P2P.AllowDuplicateIP = true
	c.P2P.AddrBookStrict = false
	c.RPC.ListenAddress = "tcp://" + rpcAddress
	c.RPC.MaxRequestBatchSize = maxList
	c.Mempool.Size = maxPayments
	c.Mempool.CacheSize = maxPayments

	if f == formFastest {
		c.Consensus.TimeoutCommit = 100 * time.Millisecond // The default is 1 s.
		c.P2P.SendRate = 100 << 20                         // The default is 5 MB a second.
		c.P2P.RecvRate = c.P2P.SendRate
		c.Mempool.Recheck = false
	}
	return c
}

// freeAddresses returns addresses on loopback at which nothing listens.
func freeAddresses(ctx context.Context, count int) ([]string, error) {
	var free []string
	for port := firstPort; port <= lastPort && len(free) < count; port++ {
		address := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
		if l, err := new(net.ListenConfig).Listen(ctx, "tcp", address); err == nil && l.Close() == nil {
			free = append(free, address)
		}
	}

	if len(free) < count {
		return nil, fmt.Errorf("%d ports from %d to %d are free, and %d are needed", len(free), firstPort, lastPort, count)
	}
	return free, nil
}
