package consensus

import (
	"context"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// Each part of the engine gets the fields of Config that it needs, under the same names. None gets the key, or a way
// to send a vote.

// A timedLog is the node's log with its clock.
type timedLog struct {
	Clock  func() time.Time
	Logger *slog.Logger
}

func (c *Config) timedLog() timedLog { return timedLog{Clock: c.Clock, Logger: c.Logger} }

// logRepeated logs the result of an operation that can fail again and again: once, and as a warning if
// the failure lasts.
func (l timedLog) logRepeated(ctx context.Context, f *failurelog.Failures, message string, err error) {
	if err == nil {
		f.Passed()
		return
	}

	if level, news := f.Record(l.Clock(), message); news {
		l.Logger.Log(ctx, level, message, "err", err)
	}
}

type followerConfig struct {
	timedLog
	File   *network.File
	Guard  *clock.Guard
	Vault  Vault
	Pool   *mempool.Pool
	Status *LatestStatus

	Cutoffs ledger.Cutoffs
}

func (c *Config) forFollower() followerConfig {
	return followerConfig{
		timedLog: c.timedLog(), File: c.File, Guard: c.Guard, Vault: c.Vault, Pool: c.Pool, Status: c.Status,
		Cutoffs: c.Records,
	}
}

type catchUpConfig struct {
	timedLog
	File    *network.File
	Network intent.Hash
	Self    intent.Key
	HasKey  bool

	Store    *storage.Store
	Records  *records.Store
	Executor *batch.Executor
	Status   *LatestStatus

	Vault        Vault
	Certificates CertificateSource
	NewerState   func(ctx context.Context, height uint64, check func(*ledger.State) error) (*snapshot.Staged, error)

	ConnectedToQuorum func([]network.Member) bool
}

func (c *Config) forCatchUp() catchUpConfig {
	return catchUpConfig{
		timedLog: c.timedLog(), File: c.File, Network: c.Network, Self: c.Self, HasKey: c.Key != nil,
		Store: c.Store, Records: c.Records, Executor: c.Executor, Status: c.Status,
		Vault: c.Vault, Certificates: c.Certificates, NewerState: c.NewerState, ConnectedToQuorum: c.ConnectedToQuorum,
	}
}

type upkeepConfig struct {
	timedLog
	File    *network.File
	Metrics metrics.Consensus

	Store    *storage.Store
	Records  *records.Store
	PoolDisk *mempool.DiskStore
	Pool     *mempool.Pool
	Pins     *admission.BundlePins
}

func (c *Config) forUpkeep() upkeepConfig {
	return upkeepConfig{
		timedLog: c.timedLog(), File: c.File, Metrics: c.Metrics,
		Store: c.Store, Records: c.Records, PoolDisk: c.PoolDisk, Pool: c.Pool, Pins: c.Pins,
	}
}

type silenceConfig struct {
	timedLog
	Self    intent.Key
	HasKey  bool
	Vault   Vault
	VoteLog VoteLog
}

func (c *Config) forSilence() silenceConfig {
	return silenceConfig{timedLog: c.timedLog(), Self: c.Self, HasKey: c.Key != nil, Vault: c.Vault, VoteLog: c.VoteLog}
}

type timekeeperConfig struct {
	Clock func() time.Time
	Guard *clock.Guard
	Vault Vault
}

func (c *Config) forTimekeeper() timekeeperConfig {
	return timekeeperConfig{Clock: c.Clock, Guard: c.Guard, Vault: c.Vault}
}

type pinsConfig struct {
	Logger *slog.Logger
	Store  *storage.Store
	Blocks Blocks
}

func (c *Config) forPins() pinsConfig {
	return pinsConfig{Logger: c.Logger, Store: c.Store, Blocks: c.Blocks}
}

type journalConfig struct {
	timedLog
	File    *network.File
	Metrics metrics.Consensus

	Store    *storage.Store
	VoteLog  VoteLog
	Records  *records.Store
	PoolDisk *mempool.DiskStore
	Pool     *mempool.Pool

	Settler      Settler
	HeightEvents *events.Bus[HeightEvent]
}

func (c *Config) forJournal() journalConfig {
	return journalConfig{
		timedLog: c.timedLog(), File: c.File, Metrics: c.Metrics,
		Store: c.Store, VoteLog: c.VoteLog, Records: c.Records, PoolDisk: c.PoolDisk, Pool: c.Pool,
		Settler: c.Settler, HeightEvents: c.HeightEvents,
	}
}

type voidsConfig struct {
	timedLog
	File    *network.File
	Metrics metrics.Consensus

	Store        *storage.Store
	Records      *records.Store
	Blocks       Blocks
	HeightEvents *events.Bus[HeightEvent]
}

func (c *Config) forVoids() voidsConfig {
	return voidsConfig{
		timedLog: c.timedLog(), File: c.File, Metrics: c.Metrics,
		Store: c.Store, Records: c.Records, Blocks: c.Blocks, HeightEvents: c.HeightEvents,
	}
}

type pauseConfig struct {
	timedLog
	File   *network.File
	Self   intent.Key
	HasKey bool

	Store   *storage.Store
	VoteLog VoteLog
	Pool    *mempool.Pool
}

func (c *Config) forPause() pauseConfig {
	return pauseConfig{
		timedLog: c.timedLog(), File: c.File, Self: c.Self, HasKey: c.Key != nil,
		Store: c.Store, VoteLog: c.VoteLog, Pool: c.Pool,
	}
}

type workerConfig struct {
	File    *network.File
	Network intent.Hash
	Self    intent.Key
	Prover  leader.Prover
	Logger  *slog.Logger
	Guard   *clock.Guard

	Executor *batch.Executor
	Vault    Vault
	Slices   func(ctx context.Context, from ledger.Instance, take func([]*ledger.Certificate) bool) error
}

func (c *Config) forWorker() workerConfig {
	return workerConfig{
		File: c.File, Network: c.Network, Self: c.Self, Prover: c.Prover, Logger: c.Logger, Guard: c.Guard,
		Executor: c.Executor, Vault: c.Vault, Slices: c.Slices,
	}
}
