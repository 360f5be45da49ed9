package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/audit"
)

// An Audit re-executes a network's history. Its fields select the heights, the peers and the endpoints.
type Audit struct {
	Network   []byte        // the network file
	Bootstrap []string      // peers besides those of the network file
	RPC       []string      // Solana endpoints instead of those of the network file
	Gateways  []string      // trustless IPFS gateways, for batches that no peer has
	Batch     ledger.CID    // the last one to re-execute
	Version   string        // of this program
	Log       io.Writer     // warnings
	Progress  func(uint64)  // called for every height reached
	Patience  time.Duration // after which an audit that reaches no further height ends with audit.ErrNoProgress; 0: never

	// Folder has exported heights, which replace those of peers. With it, an empty Batch stands for its newest one.
	Folder audit.Folder
}

// Run re-executes a network's history in a temporary home, with fresh keys and no listener, and removes it.
func (a *Audit) Run(ctx context.Context) (report *audit.Report, err error) {
	home, err := os.MkdirTemp("", "paradox-audit-")
	if err != nil {
		return nil, fmt.Errorf("making a temporary home: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(home)) }()
	c := &config.Config{Home: home, Log: config.Log{Level: "warn"}, P2P: config.P2P{Bootstrap: a.Bootstrap}, Chain: config.Chain{RPC: a.RPC},
		IPFS: config.IPFS{Gateways: a.Gateways}}
	if _, err := Init(c, a.Network, nil); err != nil {
		return nil, err
	}
	parts, err := NodeConfig(c, a.Version, a.Log, nil)
	if err != nil {
		return nil, err
	}
	if a.Folder != "" {
		return node.AuditFolder(ctx, parts, a.Folder, a.Batch, a.Patience, a.Progress)
	}
	return node.Audit(ctx, parts, a.Batch, a.Patience, a.Progress)
}
