package localnet

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
)

// Config is how the model runs. The zero value of each field has a default.
type Config struct {
	Dir      string        // where the ledger is kept; empty: in memory only
	Listen   string        // host:port for JSON-RPC and WebSocket; default 127.0.0.1:0
	SlotTime time.Duration // default 400 ms; negative: slots move by Advance only, each by 400 ms of the clock
	Lag      Lag           // how many slots confirmed and finalized are behind
	// HashSlots is for how many slots a blockhash is good; default 150, as on Solana. Quick slots need more: web3.js uses a blockhash for 30 s.
	HashSlots     uint64
	VaultPrograms []solana.PublicKey // program ids at which the vault's model answers; default DefaultVaultProgram
	Logger        *slog.Logger

	// Revision is that of the vault program on a new ledger; default the latest. A ledger that is
	// kept in Dir stays with the revision that it began with.
	Revision vault.Revision

	// Bounds limit the ledger, as a chain that strangers reach needs it. Set both fields or neither.
	Bounds Bounds
}

// Lag is how many slots a commitment is behind the newest one. Zero fields: confirmed 1, finalized 2.
type Lag struct {
	Confirmed, Finalized uint64
}

const (
	defaultSlotTime = 400 * time.Millisecond // Solana's
	defaultListen   = "127.0.0.1:0"

	defaultHashSlots = 150 // Solana's MAX_PROCESSING_AGE
	// maxLag keeps what a commitment shows within what is kept of old account versions.
	maxLag = 64
)

// DefaultVaultProgram is where the vault's model answers unless Config says otherwise.
func DefaultVaultProgram() solana.PublicKey {
	return solana.MustPublicKeyFromBase58("ParadoxVau1t1111111111111111111111111111111")
}

// CodeHash returns the hash of the vault's code that a network file on the model pins.
// It is that of the latest revision.
func CodeHash() solana.Hash { return model.CodeHash() }

// CodeHash returns the hash of the vault's code that a network file on this server pins.
func (s *Server) CodeHash() solana.Hash { return model.CodeHashOf(s.ledger.revision) }

// slotLength is how long a slot is by the cluster's clock.
func (c Config) slotLength() time.Duration {
	if c.SlotTime < 0 {
		return defaultSlotTime
	}
	return c.SlotTime
}

func (c Config) withDefaults() (Config, error) {
	if c.Listen == "" {
		c.Listen = defaultListen
	}

	if c.SlotTime == 0 {
		c.SlotTime = defaultSlotTime
	}

	if c.HashSlots == 0 {
		c.HashSlots = defaultHashSlots
	}

	if c.Lag.Confirmed == 0 {
		c.Lag.Confirmed = 1
	}

	if c.Lag.Finalized == 0 {
		c.Lag.Finalized = 2
	}

	if c.Lag.Confirmed > c.Lag.Finalized || c.Lag.Finalized > maxLag {
		return c, fmt.Errorf("localnet: lag %+v: want confirmed <= finalized <= %d", c.Lag, maxLag)
	}

	if len(c.VaultPrograms) == 0 {
		c.VaultPrograms = []solana.PublicKey{DefaultVaultProgram()}
	}

	if len(c.VaultPrograms) > 255 {
		return c, errors.New("localnet: more than 255 vault programs")
	}

	if c.Revision == 0 {
		c.Revision = vault.LatestRevision
	}

	if c.Revision > vault.LatestRevision {
		return c, fmt.Errorf("localnet: revision %d of the vault: the latest is %d", c.Revision, vault.LatestRevision)
	}

	if c.Bounds != (Bounds{}) && min(c.Bounds.Accounts, c.Bounds.History) <= 0 {
		return c, fmt.Errorf("localnet: bounds %+v: both must be positive", c.Bounds)
	}

	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}

	return c, nil
}

// Faults are the failures to inject, from the next request on. Shares are from 0 to 1.
type Faults struct {
	Delay     time.Duration // before each answer
	DropSends float64       // share of sendTransaction calls that are acknowledged and forgotten
	Refuse429 float64       // share of requests answered 429 with Retry-After: 1
	Drop      float64       // share of requests whose connection is closed without an answer
	Stale     uint64        // slots by which every answer is behind, at most maxStale
	Seed      uint64        // of the choice

	// StaleAccounts is by how many further slots accounts are behind statuses and slots, as when another server shows
	// them. Together with Stale it is at most maxStale.
	StaleAccounts uint64
}

// maxStale is how far back old versions of accounts are kept.
const maxStale = 150
