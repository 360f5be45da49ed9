package chain_test

import (
	"context"
	"encoding/binary"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// crowded is a cluster whose blocks are full of transactions that pay a price, in micro-lamports per compute unit.
// Those that pay less expire at once.
type crowded struct {
	chain.Client
	price   atomic.Uint64
	outbid  atomic.Int64
	highest atomic.Uint64
}

func (c *crowded) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	tx, err := solana.TransactionFromBytes(raw)
	if err != nil {
		return solana.Signature{}, err
	}
	limits := tx.Message.TransactionConfig
	price := *limits.PriorityFee * 1_000_000 / uint64(*limits.ComputeUnitLimit)
	c.highest.Store(max(c.highest.Load(), price))
	if price < c.price.Load() {
		c.outbid.Add(1)
		return tx.Signatures[0], nil
	}
	return c.Client.SendRawTransactionWithOpts(ctx, raw, o)
}

func (*crowded) GetBlockHeight(context.Context, rpc.CommitmentType) (uint64, error) {
	return math.MaxUint64, nil
}

func TestSettlersBidAgainstACrowd(t *testing.T) {
	const crowdPrice, poorPayer = 20_000_000, 77_777
	for name, c := range map[string]struct {
		settle.Config
		slice    int64
		lamports uint64
		// most is the highest price of a settler that does not outbid the crowd; 0 if it does.
		most uint64
	}{
		"a void is near":      {slice: 100, lamports: 1e9},
		"a higher setting":    {Config: settle.Config{MaxPrice: 2 * crowdPrice}, lamports: 1e9},
		"no window":           {lamports: 1e9, most: settle.DefaultMaxPrice},
		"a low rescue price":  {Config: settle.Config{RescuePrice: 3_000_000}, slice: 100, lamports: 1e9, most: 3_000_000},
		"a payer with little": {slice: 100, lamports: 2_000_000, most: crowdPrice - 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 4, 2, func(f *network.File) { f.Params.Slice = c.slice })

			must(t, w.wallet.Airdrop(t.Context(), c.lamports, key(poorPayer).PublicKey()))
			x, cluster := w.watcher(&memStore{}), &crowded{Client: w.rpc}
			cluster.price.Store(crowdPrice)
			c.File, c.RPC, c.Store, c.Watcher = w.file, cluster, &memStore{}, x
			c.Payer, c.Poll = key(poorPayer), 4*time.Millisecond
			z, err := settle.New(c.Config)
			must(t, err)
			w.run(x.Run, z.Run)
			w.until(x, "deposits are seen", func() bool { cut, _ := x.Head(); return cut.Number == 5 && x.Err() == nil })

			cut, _ := x.Head() // The job's header has a time of long ago.
			chunks := w.transfer(firstWallet, firstWallet+1, 1)
			must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
			if c.most > 0 {
				w.poll("the bid has stopped rising", func() bool { return cluster.outbid.Load() > 20 })
				if got := cluster.highest.Load(); got > c.most || got < settle.DefaultMaxPrice {
					t.Errorf("got a price of %d, want %d to %d", got, settle.DefaultMaxPrice, c.most)
				}
				cluster.price.Store(0)
			}
			w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok })
		})
	}
}

// hasty is an endpoint that shows the cluster's clock a day ahead.
type hasty struct{ *crowded }

func (c hasty) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	const unixTime = 32 // its offset in the Clock sysvar

	got, err := c.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
	if i := slices.Index(keys, solana.SysVarClockPubkey); err == nil && i >= 0 {
		data := got.Value[i].Data.GetBinary()
		binary.LittleEndian.PutUint64(data[unixTime:], uint64(time.Now().Add(24*time.Hour).Unix()))
		got.Value[i].Data = rpc.DataBytesOrJSONFromBytes(data)
	}
	return got, err
}

// bidder starts a watcher, and a settler that reads and sends through an endpoint and has a payer of its own.
func (w *world) bidder(endpoint chain.Client, lamports uint64) (*watch.Watcher, *settle.Settler) {
	w.t.Helper()
	payer, x := key(77_777), w.watcher(&memStore{})
	must(w.t, w.wallet.Airdrop(w.t.Context(), lamports, payer.PublicKey()))
	z, err := settle.New(settle.Config{
		File: w.file, RPC: endpoint, Store: &memStore{}, Watcher: x, Payer: payer, Poll: 4 * time.Millisecond,
	})
	must(w.t, err)

	w.run(x.Run, z.Run)
	w.until(x, "deposits are seen", func() bool { cut, _ := x.Head(); return cut.Number == 5 && x.Err() == nil })
	return x, z
}

func TestAnEndpointsClockDoesNotRaiseTheBid(t *testing.T) {
	w := newWorld(t, 4, 2, func(f *network.File) { f.Params.Slice, f.WithdrawDelay, f.DropTime = 100, 36_000, 18_000 })
	cluster := &crowded{Client: w.rpc}
	cluster.price.Store(math.MaxUint64)
	x, z := w.bidder(hasty{cluster}, 1e9)

	cut, _ := x.Head()
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	must(t, z.Submit(w.jobAt(time.Now().Unix(), ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
	w.poll("the bid has stopped rising", func() bool { return cluster.outbid.Load() > 20 })
	if got := cluster.highest.Load(); got > settle.DefaultMaxPrice {
		t.Errorf("got a price of %d for a fresh height, want at most %d", got, settle.DefaultMaxPrice)
	}
}

// passing is a cluster whose crowd leaves once it has made a transaction expire.
type passing struct {
	chain.Client
	left atomic.Bool
}

func (c *passing) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	if !c.left.Load() {
		return solana.Signature{}, nil
	}
	return c.Client.SendRawTransactionWithOpts(ctx, raw, o)
}

func (c *passing) GetBlockHeight(ctx context.Context, commitment rpc.CommitmentType) (uint64, error) {
	if !c.left.Swap(true) {
		return math.MaxUint64, nil
	}
	return c.Client.GetBlockHeight(ctx, commitment)
}

func TestARaisedBidLeavesEnoughForTheRestOfTheHeight(t *testing.T) {
	const lamports = 55_000_000 // At the default cap the height costs 48 million.
	w := newWorld(t, 4, 2, func(f *network.File) { f.Params.Slice = 100 })
	x, z := w.bidder(&passing{Client: w.rpc}, lamports)

	cut, _ := x.Head() // The job's header has a time of long ago.
	chunks := w.transferInPieces(firstWallet, firstWallet+1, 500)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
	w.until(x, "the height is settled", func() bool {
		if s, _ := z.Status(1); s.LastError != "" {
			t.Fatalf("after %d of %d chunks: got %q, want the height settled", s.Applied, s.Chunks, s.LastError)
		}
		_, ok := x.Settled(1)
		return ok
	})
}
