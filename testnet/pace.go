package testnet

import (
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/network"
)

// A Pace is how fast the slots and the finality of a testnet's chain are.
type Pace string

// The paces: a quick one for tests and demonstrations, and those of Solana's mainnet, since October 2026 (Alpenglow) and before it (TowerBFT).
const (
	Quick     Pace = "quick"
	Alpenglow Pace = "alpenglow"
	TowerBFT  Pace = "towerbft"
)

// hashTime is how long a blockhash is good on Solana: 150 slots of 400 ms.
const hashTime = time.Minute

// chainConfig is the model of Solana at a pace.
func (p Pace) chainConfig(dir, listen string) localnet.Config {
	length, lag := p.slots()
	return localnet.Config{Dir: dir, Listen: listen, SlotTime: length, Lag: lag, HashSlots: uint64(hashTime / length), Logger: slog.New(slog.DiscardHandler)}
}

// tick returns the tick that founding proposes at a pace of Solana, and the local one otherwise.
func (p Pace) tick() time.Duration {
	if p != Alpenglow && p != TowerBFT {
		return time.Duration(network.LocalParams().Tick) * time.Millisecond
	}
	length, lag := p.slots()
	return inspect.Pace{Slot: length, Finality: lag.Finalized}.Tick()
}

// slots returns the length of a slot, and after how many slots one is confirmed and final.
func (p Pace) slots() (length time.Duration, lag localnet.Lag) {
	switch p {
	case Alpenglow:
		return 300 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 1}
	case TowerBFT:
		return 400 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 32}
	default:
		return 40 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 2}
	}
}
