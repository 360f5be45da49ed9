// Package faucet gives away test funds: lamports, and tokens of a network's mints. It limits the gifts per wallet and per address in a period, and
// never gives twice for one request, even after a restart.
//
// It refuses networks on Solana's mainnet. It uses the chain, but no nodes.
package faucet

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/explorer"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
)

// Config has the amounts of a gift, the key that gives them, and how often a wallet may ask.
type Config struct {
	Network  *network.File
	Key      solana.PrivateKey // pays fees; mints, where it is the mint's authority
	RPC      chain.Client      // for transactions, which may be sent to several endpoints
	Airdrops chain.Client      // for airdrops: one endpoint, since asking a second could give twice; nil: lamports come from Key
	Lamports uint64            // a gift; 0: none
	Units    uint64            // of each mint, in its own unit; 0: none
	Every    time.Duration     // a wallet gets one gift in it
	PerIP    int               // gifts an address asks for in Every; 0: no limit
	State    string            // the file that remembers
	Now      func() time.Time

	// Proxies are the reverse proxies and nodes whose X-Forwarded-For header names the client.
	Proxies []netip.Prefix
	// Reload reads the network file again, so that the faucet gives a mint that an amendment has added. It may be nil.
	Reload func() (*network.File, error)
}

// queue bounds how many requests wait for the current gift. A gift takes seconds, and clients that wait for minutes ask again.
const queue = 16

// A Faucet gives one gift at a time. It is safe for concurrent use.
type Faucet struct {
	cfg   Config
	stock atomic.Pointer[stock] // stock is replaced only under mu.

	waiting chan struct{} // a place each for those who wait
	mu      sync.Mutex
	gifts   *giftLog
}

// A Gift has the amounts that a wallet has received, and their transactions.
type Gift struct {
	Wallet       intent.Key        `json:"wallet"`
	Lamports     uint64            `json:"lamports,string"`
	Tokens       map[string]string `json:"tokens"` // by symbol, each in its own unit
	Transactions []string          `json:"transactions"`
	Again        bool              `json:"again"` // it was given before, and nothing was added now

	// Deposited is the symbol of the token that went into the wallet's entry in the vault, if any.
	Deposited string `json:"deposited,omitempty"`
}

// A Refusal is the reason why the faucet gave nothing, with the time to ask again.
type Refusal struct {
	Status     int // of HTTP
	Code       string
	Detail     string
	RetryAfter time.Duration
}

func (r *Refusal) Error() string { return r.Detail }

// The codes of refusals.
const (
	CodeTooSoon = "too_soon"    // this wallet had its gift
	CodeAddress = "address"     // this address had its gifts
	CodeBusy    = "busy"        // too many ask
	CodeChain   = "chain"       // the cluster does not give, or cannot be asked
	CodeFunds   = "funds"       // the faucet's key has no SOL left
	CodeUnclear = "unclear"     // something was sent, and its result is not known
	CodeBad     = "bad_request" // the request cannot be read
)

// ErrMainnet means that the network is on Solana's mainnet.
var ErrMainnet = errors.New("the network is on Solana's mainnet, and a faucet gives test funds only")

// ErrNothing means that the faucet has nothing to give.
var ErrNothing = errors.New("there is nothing to give")

// Open reads the log of earlier gifts and finds the mints that the key can mint. The caller must call Close.
func Open(ctx context.Context, cfg Config) (*Faucet, error) {
	if explorer.Mainnet(cfg.Network.Cluster) {
		return nil, ErrMainnet
	}

	s, err := newStock(ctx, &cfg, cfg.Network)
	if err != nil {
		return nil, err
	}
	if len(s.tokens) == 0 && cfg.Lamports == 0 {
		return nil, fmt.Errorf("%w: no SOL, and of the mints: %v", ErrNothing, s.skips)
	}

	f := &Faucet{cfg: cfg, waiting: make(chan struct{}, queue)}
	f.stock.Store(s)
	f.gifts, err = openGiftLog(cfg.State, cfg.Network.Hash())
	return f, err
}

// Close unlocks and closes the gift log.
func (f *Faucet) Close() error { return f.gifts.close() }

func baseUnits(units uint64, decimals uint8) (uint64, bool) {
	for range decimals {
		if units > math.MaxUint64/10 {
			return 0, false
		}
		units *= 10
	}
	return units, true
}

// Offer describes a gift of the faucet.
type Offer struct {
	Network      string            `json:"network"`
	Hash         intent.Hash       `json:"network_hash"`
	Lamports     uint64            `json:"lamports,string"`
	Tokens       map[string]string `json:"tokens"`
	EverySeconds int64             `json:"every_seconds"`
	Skipped      []string          `json:"skipped,omitempty"` // mints that are not given, and why
}

// Offer returns the description of a gift.
func (f *Faucet) Offer() Offer {
	s := f.stock.Load()

	return Offer{
		Network: s.file.Name, Hash: s.file.Hash(), Lamports: f.cfg.Lamports, Tokens: s.named,
		EverySeconds: int64(f.cfg.Every / time.Second), Skipped: s.skips,
	}
}

func (f *Faucet) client(over chain.Client, sent func(solana.Signature)) *wallet.Client {
	return wallet.New(wallet.Config{RPC: over, Addresses: chain.Addresses(f.stock.Load().file), Sent: sent})
}

// Give sends a gift to a wallet. from is the client's address, empty for the operator. A repeated request of a wallet returns the same gift. The
// error is a *Refusal if the client can do something about it.
func (f *Faucet) Give(ctx context.Context, to intent.Key, from, request string) (*Gift, error) {
	return f.give(ctx, &ask{Wallet: to, Request: request}, from)
}

func (f *Faucet) give(ctx context.Context, a *ask, from string) (*Gift, error) {
	select {
	case f.waiting <- struct{}{}:
		defer func() { <-f.waiting }()
	default:
		return nil, &Refusal{http.StatusServiceUnavailable, CodeBusy, "too many ask at once", 10 * time.Second}
	}

	if err := f.restock(ctx); err != nil {
		return nil, err
	}
	if err := f.client(f.cfg.RPC, nil).CheckNotLost(ctx, a.Wallet); wallet.LosesFunds(err) {
		return nil, &Refusal{Status: http.StatusBadRequest, Code: CodeBad, Detail: err.Error()}
	}
	mint, err := f.checkDeposit(ctx, a)
	if err != nil {
		return nil, err
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	now := f.cfg.Now()
	r, err := f.admit(a.Wallet, from, a.Request, now)
	if err != nil {
		return nil, err
	}

	if r.complete() {
		g := f.gift(r)
		g.Again = true
		return g, nil
	}
	err = f.pay(ctx, r, a.Deposit, mint)
	if err != nil && r.empty() { // nothing was given: it does not count
		f.gifts.forget(r)
		err = errors.Join(err, f.gifts.save())
	}
	if err != nil {
		return nil, err
	}
	return f.gift(r), nil
}

// admit returns the record of a gift that was begun before, or begins a new one if the limits allow it.
func (f *Faucet) admit(to intent.Key, from, request string, now time.Time) (*record, error) {
	f.gifts.prune(now.Add(-f.cfg.Every))
	if r := f.gifts.of(to); r != nil {
		if !r.complete() || request != "" && r.Request == request {
			return r, nil
		}
		return nil, &Refusal{http.StatusTooManyRequests, CodeTooSoon, fmt.Sprintf("%s had its gift; the next is in %s", to, f.left(r, now).Round(time.Second)), f.left(r, now)}
	}
	if n, oldest := f.gifts.from(from); from != "" && f.cfg.PerIP > 0 && n >= f.cfg.PerIP {
		return nil, &Refusal{http.StatusTooManyRequests, CodeAddress, fmt.Sprintf("this address has asked for %s, which is all it gets in %s", plural.Count(n, "gift"), f.cfg.Every), f.left(oldest, now)}
	}

	r := &record{Wallet: to, From: from, Request: request, Time: now.Unix()}
	if !f.gifts.add(r) {
		return nil, &Refusal{http.StatusServiceUnavailable, CodeBusy, fmt.Sprintf("%d wallets had gifts in %s, and the faucet remembers no more", maxRecords, f.cfg.Every), time.Hour}
	}
	if f.cfg.Airdrops == nil || f.cfg.Lamports == 0 {
		r.SOL.State = none
	}
	if len(f.stock.Load().tokens) == 0 && (f.cfg.Airdrops != nil || f.cfg.Lamports == 0) {
		r.Tokens.State = none
	}
	return r, nil
}

func (f *Faucet) left(r *record, now time.Time) time.Duration {
	return max(time.Second, time.Unix(r.Time, 0).Add(f.cfg.Every).Sub(now))
}

func (f *Faucet) gift(r *record) *Gift {
	g := &Gift{Wallet: r.Wallet, Lamports: f.cfg.Lamports, Tokens: f.stock.Load().named, Transactions: []string{}}
	g.Deposited = r.Deposit
	for _, p := range []*part{&r.SOL, &r.Tokens} {
		if p.State == done && p.Signature != "" {
			g.Transactions = append(g.Transactions, p.Signature)
		}
	}
	return g
}

// pay sends the parts of a gift that have not been sent yet. symbol and mint name the token to deposit, if any.
func (f *Faucet) pay(ctx context.Context, r *record, symbol string, mint intent.Key) error {
	if err := f.part(ctx, &r.SOL, f.cfg.Airdrops, func(c *wallet.Client) error {
		return c.Airdrop(ctx, f.cfg.Lamports, solana.PublicKey(r.Wallet))
	}); err != nil {
		return err
	}
	own := f.cfg.Lamports
	if f.cfg.Airdrops != nil {
		own = 0
	}

	if err := f.settle(ctx, &r.Tokens); err != nil || over(r.Tokens) {
		return err
	}
	r.Deposit = symbol
	if symbol != "" {
		return f.payIntoVault(ctx, r, own, mint)
	}
	return f.part(ctx, &r.Tokens, f.cfg.RPC, func(c *wallet.Client) error {
		return c.Give(ctx, f.cfg.Key, solana.PublicKey(r.Wallet), own, f.stock.Load().tokens)
	})
}

// part sends one part of a gift. It records the part as sent first, so a crash in between gives nothing, but never twice.
func (f *Faucet) part(ctx context.Context, p *part, over chain.Client, send func(*wallet.Client) error) error {
	if err := f.settle(ctx, p); err != nil || p.State != begun {
		return err
	}
	p.State = sent
	if err := f.gifts.save(); err != nil {
		return err
	}

	var unsaved error
	known := false
	err := send(f.client(over, func(s solana.Signature) {
		known, p.Signature = true, s.String()
		unsaved = errors.Join(unsaved, f.gifts.save()) // one transaction at a time: no other goroutine is here
	}))
	switch {
	case err == nil:
		p.State = done
		return errors.Join(unsaved, f.gifts.save())
	case refused(err, known):
		*p = part{}
		return errors.Join(f.refuse(ctx, err), f.gifts.save())
	}
	return unclear(p, err)
}

// settle determines the result of a part, if it was sent before.
func (f *Faucet) settle(ctx context.Context, p *part) error {
	if p.State != sent {
		return nil
	}
	if p.Signature == "" {
		return unclear(p, errors.New("the faucet was stopped while it sent"))
	}
	s, err := solana.SignatureFromBase58(p.Signature)
	if err != nil {
		return fmt.Errorf("faucet: %s: %w", f.cfg.State, err)
	}

	status, err := f.client(f.cfg.RPC, nil).TransactionStatus(ctx, s)
	switch {
	case err != nil:
		return &Refusal{http.StatusBadGateway, CodeChain, err.Error(), 10 * time.Second}
	case status == wallet.Landed:
		p.State = done
	case status == wallet.Failed:
		*p = part{}
	default:
		return unclear(p, errors.New("the cluster does not show it"))
	}
	return f.gifts.save()
}

// refused reports whether it is certain that a failed transaction gave nothing.
func refused(err error, sent bool) bool {
	var failed *wallet.FailedError
	var said *jsonrpc.RPCError
	var answer *jsonrpc.HTTPError
	switch {
	case errors.As(err, &failed):
		return true // executed, and nothing of it holds; or never executed
	case sent:
		return false
	case errors.As(err, &said), errors.Is(err, chainrpc.ErrResting), errors.Is(err, chainrpc.ErrWrongCluster):
		return true
	case errors.As(err, &answer):
		return answer.Code < http.StatusInternalServerError
	}
	return false
}

func unclear(p *part, err error) error {
	text := "something was sent and it is not known whether it arrived, so that it counts as given"
	if p.Signature != "" {
		text += "; transaction " + p.Signature
	}
	return &Refusal{http.StatusBadGateway, CodeUnclear, fmt.Sprintf("%s (%v)", text, err), time.Minute}
}

// refuse turns an error of the chain into a Refusal.
func (f *Faucet) refuse(ctx context.Context, err error) error {
	has, lookErr := f.client(f.cfg.RPC, nil).Lamports(ctx, f.cfg.Key.PublicKey())
	need, costErr := f.need(ctx)
	if lookErr == nil && costErr == nil && (has < need || errors.Is(err, wallet.ErrNoSOL)) {
		opening, _ := f.client(f.cfg.RPC, nil).OpenCost(ctx) // The amount is only advice.
		need = advice.EnoughSOL(need + opening + 2*wallet.DefaultMaxPriorityFee)
		return &Refusal{http.StatusServiceUnavailable, CodeFunds, fmt.Sprintf("the faucet's key %s has %s and a gift takes about %s: its operator must send it some",
			f.cfg.Key.PublicKey(), chain.FormatSOL(has), chain.FormatSOL(need)), time.Hour}
	}
	return &Refusal{http.StatusBadGateway, CodeChain, "the cluster did not give: " + err.Error(), time.Minute}
}

// need returns the most lamports that a gift costs the key: a token account per mint, a fee, and the lamports of the gift if the key gives them
// itself.
func (f *Faucet) need(ctx context.Context) (uint64, error) {
	n, err := f.client(f.cfg.RPC, nil).GiveCost(ctx, len(f.stock.Load().tokens))
	if f.cfg.Airdrops == nil {
		n += f.cfg.Lamports
	}
	return n, err
}
