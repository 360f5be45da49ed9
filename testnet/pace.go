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

const (
	// Quick is for tests and demonstrations.
	Quick Pace = "quick"
	// Solana is the pace of Solana's mainnet: slots of 200 ms that are final at their end.
	Solana Pace = "solana"
	// Alpenglow has the finality of Solana with slots of 300 ms.
	Alpenglow Pace = "alpenglow"
	// TowerBFT has slots of 400 ms that are final after 13 s.
	TowerBFT Pace = "towerbft"
)

// solanaHashSlots is the number of slots for which Solana accepts a blockhash.
const solanaHashSlots = 150

// hashSlots returns the number of slots for which a blockhash is valid. They last a minute, except at Solana's pace.
func (p Pace) hashSlots() uint64 {
	if p == Solana {
		return solanaHashSlots
	}

	length, _ := p.slots()
	return uint64(time.Minute / length)
}

// isCluster reports whether a real cluster can have the pace.
func (p Pace) isCluster() bool { return p == Solana || p == Alpenglow || p == TowerBFT }

// chainConfig is the model of Solana at a pace.
func (p Pace) chainConfig(dir, listen string) localnet.Config {
	length, lag := p.slots()
	return localnet.Config{
		Dir: dir, Listen: listen, SlotTime: length, Lag: lag, HashSlots: p.hashSlots(),
		Logger: slog.New(slog.DiscardHandler),
	}
}

// tick returns the tick that founding proposes at a pace of Solana, and the local one otherwise.
func (p Pace) tick() time.Duration {
	if !p.isCluster() {
		return time.Duration(network.LocalParams().Tick) * time.Millisecond
	}
	length, lag := p.slots()
	return inspect.Pace{Slot: length, Finality: lag.Finalized}.Tick()
}

// slots returns the length of a slot, and after how many slots one is confirmed and final.
func (p Pace) slots() (length time.Duration, lag localnet.Lag) {
	switch p {
	case Solana:
		return 200 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 1}
	case Alpenglow:
		return 300 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 1}
	case TowerBFT:
		return 400 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 32}
	default:
		return 40 * time.Millisecond, localnet.Lag{Confirmed: 1, Finalized: 2}
	}
}
