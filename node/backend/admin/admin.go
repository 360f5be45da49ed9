// Package admin carries out the operator's calls, from the API and from the operator's own listener.
package admin

import (
	"context"
	"fmt"
	"log/slog"
	"strings"

	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// Config has the parts that an Operator needs.
type Config struct {
	*view.Node
	Settings *config.Config
	Logger   *slog.Logger
	LogLevel *slog.LevelVar // for the operator to change; nil: it cannot be changed
	Metrics  *metrics.Metrics
	Retire   func(context.Context) error // ends this node's votes for good
	Host     *p2p.Host
	Store    *storage.Store
	IPFS     *storage.IPFS
	Pruner   *retention.Pruner
}

// An Operator carries out the calls of the node's operator.
type Operator struct {
	Config
}

// New returns an Operator.
func New(c Config) *Operator { return &Operator{Config: c} }

// CurrentLogLevel returns the log level as SetLogLevel takes it, or "" if it is fixed.
func (op *Operator) CurrentLogLevel() string {
	if op.LogLevel == nil {
		return ""
	}
	return strings.ToLower(op.LogLevel.Level().String())
}

// SetLogLevel changes the log level until the next start.
func (op *Operator) SetLogLevel(level string) error {
	if op.LogLevel == nil {
		return fmt.Errorf("%w: this node's log level is fixed", wire.ErrBadValue)
	}
	if err := op.LogLevel.UnmarshalText([]byte(level)); err != nil {
		return fmt.Errorf("%w: %w", wire.ErrBadValue, err)
	}
	op.Logger.Info("the operator changed what is logged", "level", level)
	return nil
}

// SetHistory changes the bounds of the history until the next start.
func (op *Operator) SetHistory(in wire.HistoryLimits) error {
	if op.Settings.History.Archive {
		return fmt.Errorf("%w: this node is an archive; set history.archive to false and start it again", wire.ErrBadValue)
	}
	h := config.History{Size: in.Size, Heights: in.Heights, Days: in.Days}
	if err := h.Check(); err != nil {
		return fmt.Errorf("%w: %w", wire.ErrBadValue, err)
	}
	l := retention.LimitsOf(&h)
	if l.None() {
		return fmt.Errorf("%w: no bound is named; a node without bounds fills its disk, and history.archive makes an archive",
			wire.ErrBadValue)
	}
	op.Pruner.SetLimits(l)
	op.Logger.Info("the operator changed how much history is kept", "limits", l)
	return nil
}

// Dial connects to a peer.
func (op *Operator) Dial(ctx context.Context, address string) error {
	address = strings.TrimSpace(address)
	if err := op.Host.Dial(ctx, address); err != nil {
		return fmt.Errorf("%w: %w", wire.ErrBadValue, err)
	}
	op.Logger.Info("the operator had a peer dialled", "address", address)
	return nil
}

// CollectGarbage deletes the blocks that are not pinned.
func (op *Operator) CollectGarbage(ctx context.Context) (*wire.Collected, error) {
	got, err := op.IPFS.GC(ctx)
	if err != nil {
		return nil, fmt.Errorf("collecting blocks: %w", err)
	}
	return &wire.Collected{Kept: got.Kept, Removed: got.Removed}, nil
}
