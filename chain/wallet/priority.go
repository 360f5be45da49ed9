package wallet

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"math/bits"
	"net/http"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
)

// DefaultMaxPriorityFee is the most that a [Client] pays for the priority of one transaction unless
// its Config says otherwise, in lamports.
const DefaultMaxPriorityFee = 100_000

const (
	// microLamports is the number of micro-lamports, the unit of prices, in a lamport.
	microLamports = 1_000_000
	// maxPrice bounds the price that is believed, so that a price times a limit cannot overflow.
	maxPrice = 1 << 40
	// lostPrice is the least price that is doubled for a transaction that expired on its way.
	lostPrice = 100_000
	// spareUnits are added to what a simulation used, besides a quarter of it: the state can change
	// before the transaction runs, and equal transactions are told apart by a lower limit.
	spareUnits = 5_000
	// draftSpareUnits replace spareUnits in a draft, to which a wallet may append its assertions.
	// Two of Lighthouse's have taken 7,479.
	draftSpareUnits = 30_000
	// pricedAccounts is Solana's limit on the accounts of one getRecentPrioritizationFees.
	pricedAccounts = 128
	// maxSimulation bounds the answer to a simulation, in bytes. Solana cuts its log at 10,000.
	maxSimulation = 1 << 20
	// estimateWait bounds all requests of an estimate. Without one, a transaction is sent with a
	// limit that it cannot exceed and without a priority fee.
	estimateWait = 3 * time.Second
)

// A budget is a transaction's compute limit and its priority fee in lamports.
type budget struct {
	units uint32
	fee   uint64
}

// A bid is what a transaction offers for its priority.
type bid struct {
	price uint64 // price is in micro-lamports per compute unit, and at most maxPrice.
	most  uint64 // most caps the fee, in lamports.
}

// raised returns the bid for a transaction whose predecessors have expired on their way.
func (b bid) raised(expired uint8) bid {
	if expired > 0 {
		b.price = min(max(b.price, lostPrice)<<min(expired, attempts), maxPrice)
	}
	return b
}

// at returns the budget of the bid at a compute limit.
func (b bid) at(units uint32) budget {
	return budget{units: units, fee: min(priorityFee(units, b.price), b.most)}
}

// priorityFee returns what Solana charges for a limit at a price, in lamports, or the highest
// number if that overflows.
func priorityFee(units uint32, price uint64) uint64 {
	high, micro := bits.Mul64(uint64(units), price)
	if high > 0 {
		return 1<<64 - 1
	}
	return micro/microLamports + min(micro%microLamports, 1)
}

// MaxPriorityFee returns the most that the client pays for the priority of one transaction, in
// lamports. It comes on top of [Client.Fees] and of the costs that include them.
func (c *Client) MaxPriorityFee() uint64 { return *c.cfg.MaxPriorityFee }

// bid returns a bid at the price that was enough in three quarters of the recent blocks to write
// the accounts of the instructions. The price is 0 if the endpoint does not tell.
func (c *Client) bid(ctx context.Context, most uint64, ixs []solana.Instruction) bid {
	if most == 0 {
		return bid{}
	}

	var written solana.PublicKeySlice
	for _, ix := range ixs {
		for _, a := range ix.Accounts() {
			if a.IsWritable && len(written) < pricedAccounts {
				written.UniqueAppend(a.PublicKey)
			}
		}
	}
	blocks, err := c.cfg.RPC.GetRecentPrioritizationFees(ctx, written)
	if err != nil || len(blocks) == 0 {
		return bid{most: most}
	}

	prices := make([]uint64, len(blocks))
	for i, b := range blocks {
		prices[i] = b.PrioritizationFee
	}
	slices.Sort(prices)
	return bid{price: min(prices[len(prices)*3/4], maxPrice), most: most}
}

// estimate returns the budget of a transaction that needs at most a number of units, by simulating
// what encode returns. A payer that cannot afford the priority fee pays none.
func (c *Client) estimate(
	ctx context.Context, b bid, units, spare uint32, encode func(budget) ([]byte, error),
) budget {
	for _, try := range []bid{b, {}} {
		raw, err := encode(try.at(units))
		if err != nil {
			break
		}

		used, failed := c.simulate(ctx, raw)
		if used > 0 {
			return try.at(min(used+used/4+spare, units))
		}
		if !failed || try.at(units).fee == 0 {
			break
		}
	}
	return b.at(units)
}

// simulate returns the compute units that a transaction uses. They are 0 if it fails, which the
// second result reports, or if the endpoint does not tell.
func (c *Client) simulate(ctx context.Context, raw []byte) (used uint32, failed bool) {
	var answer struct {
		Error  *jsonrpc.RPCError
		Result struct {
			Value struct {
				Err           any
				UnitsConsumed uint64
			}
		}
	}

	// chain.Client has no method for this request.
	options := rpc.M{"encoding": "base64", "commitment": rpc.CommitmentProcessed, "replaceRecentBlockhash": true}
	args := []any{base64.StdEncoding.EncodeToString(raw), options}
	err := c.cfg.RPC.RPCCallWithCallback(ctx, "simulateTransaction", args, func(_ *http.Request, r *http.Response) error {
		_ = json.NewDecoder(io.LimitReader(r.Body, maxSimulation)).Decode(&answer) // sending needs no estimate
		if said := answer.Error; said != nil {
			answer.Error = nil // The pool may ask the next endpoint.
			return said
		}
		return nil
	})

	if v := answer.Result.Value; err == nil && v.Err == nil {
		return uint32(min(v.UnitsConsumed, hookUnits)), false
	}
	return 0, err == nil
}
