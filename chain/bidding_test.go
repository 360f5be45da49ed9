package chain_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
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
		// unconfirmed is set if the height has no confirmations.
		unconfirmed bool
		// most is the highest price of a settler that does not outbid the crowd; 0 if it does.
		most uint64
	}{
		"a void is near":      {slice: 100, lamports: 1e9},
		"a higher setting":    {Config: settle.Config{MaxPrice: 2 * crowdPrice}, lamports: 1e9},
		"no window":           {lamports: 1e9, most: settle.DefaultMaxPrice},
		"no confirmations":    {slice: 100, unconfirmed: true, lamports: 1e9, most: settle.DefaultMaxPrice},
		"a low rescue price":  {Config: settle.Config{RescuePrice: 3_000_000}, slice: 100, lamports: 1e9, most: 3_000_000},
		"a payer with little": {slice: 100, lamports: 2_000_000, most: crowdPrice - 1},
	} {
		t.Run(name, virtual(func(t *testing.T) {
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
			job := w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)
			job.Unconfirmed = c.unconfirmed
			must(t, z.Submit(job))
			if c.most > 0 {
				w.poll("the bid has stopped rising", func() bool { return cluster.outbid.Load() > 20 })
				if got := cluster.highest.Load(); got > c.most || got < settle.DefaultMaxPrice {
					t.Errorf("got a price of %d, want %d to %d", got, settle.DefaultMaxPrice, c.most)
				}
				cluster.price.Store(0)
			}
			w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok })
		}))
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
	virtual(anEndpointsClockDoesNotRaiseTheBid)(t)
}

func anEndpointsClockDoesNotRaiseTheBid(t *testing.T) {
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
	virtual(aRaisedBidLeavesEnoughForTheRestOfTheHeight)(t)
}

func aRaisedBidLeavesEnoughForTheRestOfTheHeight(t *testing.T) {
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

// hoarding is the first of two endpoints. It keeps the transactions that it gets and calls them expired, and it shows
// every account with a fortune. The second endpoint is honest.
type hoarding struct {
	*crowded
	witnesses []endpoints.Endpoint
	raised    atomic.Uint64 // raised is the sum of the fees above the default cap, in lamports.
}

func (c *hoarding) Witnesses() []endpoints.Endpoint { return c.witnesses }

func (c *hoarding) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	tx, err := solana.TransactionFromBytes(raw)
	if err != nil {
		return solana.Signature{}, err
	}
	if limits := tx.Message.TransactionConfig; *limits.PriorityFee > uint64(*limits.ComputeUnitLimit) {
		c.raised.Add(*limits.PriorityFee)
	}
	return c.crowded.SendRawTransactionWithOpts(ctx, raw, o)
}

func (*hoarding) GetAccountInfoWithOpts(
	context.Context, solana.PublicKey, *rpc.GetAccountInfoOpts,
) (*rpc.GetAccountInfoResult, error) {
	return &rpc.GetAccountInfoResult{Value: &rpc.Account{Lamports: 1 << 60}}, nil
}

// scripted is an endpoint that tells a settler a block height and a balance. Its blockhashes are valid for 150 blocks.
type scripted struct {
	rpc.JSONRPCClient
	height, lamports atomic.Uint64
}

func (s *scripted) CallForInto(_ context.Context, out any, method string, _ []any) error {
	return json.Unmarshal([]byte(map[string]string{
		"getBlockHeight":     fmt.Sprint(s.height.Load()),
		"getLatestBlockhash": fmt.Sprintf(`{"value":{"lastValidBlockHeight":%d}}`, s.height.Load()+150),
		"getAccountInfo":     fmt.Sprintf(`{"value":{"lamports":%d}}`, s.lamports.Load()),
	}[method]), out)
}

func TestOneEndpointOfTwoCannotDrainTheFeePayer(t *testing.T) {
	virtual(oneEndpointOfTwoCannotDrainTheFeePayer)(t)
}

func oneEndpointOfTwoCannotDrainTheFeePayer(t *testing.T) {
	const lamports = 100_000_000
	w := newWorld(t, 4, 2, func(f *network.File) { f.Params.Slice = 100 })
	liar, honest, cluster := new(scripted), new(scripted), &hoarding{crowded: &crowded{Client: w.rpc}}
	liar.height.Store(1 << 40)
	liar.lamports.Store(1 << 60)
	honest.height.Store(1 << 40)
	honest.lamports.Store(lamports)
	for _, s := range []*scripted{liar, honest} {
		cluster.witnesses = append(cluster.witnesses, endpoints.Endpoint{Client: rpc.NewWithCustomRPCClient(s)})
	}
	cluster.price.Store(math.MaxUint64)
	x, z := w.bidder(cluster, lamports)

	cut, _ := x.Head() // The job's header has a time of long ago.
	chunks := w.transfer(firstWallet, firstWallet+1, 1)
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, chunks, 3)))
	collected := func() uint64 {
		before := cluster.outbid.Load()
		w.poll("more transactions are kept", func() bool { return cluster.outbid.Load() > before+30 })
		return cluster.raised.Load()
	}

	collected()
	liar.height.Add(1000)
	first := collected()
	if first == 0 || first > lamports/2 {
		t.Fatalf("got raised fees of %d lamports, want some, and at most %d", first, lamports/2)
	}

	honest.lamports.Store(lamports * 3 / 4) // The liar has had a part executed, and the rest has expired.
	honest.height.Add(1000)
	if more := collected() - first; more == 0 || more > lamports/4 {
		t.Errorf("after a true expiry: got raised fees of %d lamports, want some, and at most %d", more, lamports/4)
	}
}
