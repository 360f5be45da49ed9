// Package tour shows in a running test network what the vault holds, and for whom: an item that is deposited, sold and withdrawn, the money of
// a program-derived wallet, and the pay of those who land settlements. It runs beside the network's traffic, and its people have keys of their own.
package tour

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet/sale"
)

// Config has the network that a tour shows.
type Config struct {
	File    *network.File
	Chain   *wallet.Client   // of the network's vault
	Node    *client.Client   // gets the intents of the tour
	Members []*client.Client // nodes that land settlements
	Payer   solana.PrivateKey
	Secret  []byte // from which the keys of the tour's people are derived; each tour needs another one
	Say     func(format string, args ...any)
}

// The parts of a tour.
const (
	Item    = "item"
	Wallet  = "program-derived wallet"
	Settler = "settler"
)

// A Part is the result of one part of a tour.
type Part struct {
	Part    string       `json:"part"`
	Wallets []intent.Key `json:"wallets,omitempty"` // whose intents these were; none of them is in the summary's other figures
	Text    string       `json:"text,omitempty"`
	Error   string       `json:"error,omitempty"` // the reason why the part did not come to its end
}

// tourWait bounds a tour. It takes a few heights, each of which is final after 13 s on the slowest chain.
const tourWait = 5 * time.Minute

// tourWindows is how many windows a tour may take besides: each of its steps waits for a settlement.
const tourWindows = 20

// errStopped is the error of parts that Stop has interrupted.
var errStopped = errors.New("the network was stopped before")

// A Tour is a tour that has begun.
type Tour struct {
	Config
	net         *intent.Network
	at          vault.Addresses
	mint, goods intent.Mint // the first of the network, in which prices are, and the last
	parts       []Part
	cancel      context.CancelFunc
	done        chan struct{}
}

func prepare(cfg Config) *Tour {
	n := cfg.File.Intents()
	return &Tour{Config: cfg, net: n, at: chain.Addresses(cfg.File), mint: n.Mints[0], goods: n.Mints[len(n.Mints)-1], done: make(chan struct{})}
}

// Start begins a tour, which Stop must end. A part that fails is reported, and stops nothing else.
func Start(ctx context.Context, cfg Config) *Tour {
	t := prepare(cfg)
	limit := tourWait
	if p := cfg.File.Params; p.Slice > 0 {
		limit += tourWindows * time.Duration(p.MaxWait) * time.Millisecond
	}

	ctx, t.cancel = context.WithTimeout(ctx, limit)
	go func() {
		defer close(t.done)
		t.run(ctx)
	}()
	return t
}

// Ended reports whether all parts have ended.
func (t *Tour) Ended() bool {
	select {
	case <-t.done:
		return true
	default:
		return false
	}
}

// Stop ends the tour, however far it is, and returns its parts.
func (t *Tour) Stop() []Part {
	t.cancel()
	<-t.done
	return t.parts
}

// plan returns the parts of the tour, which have no results yet.
func (t *Tour) plan() []Part {
	parts := []Part{
		{Part: Item, Wallets: []intent.Key{t.person(seller), t.person(buyer), t.person(passer)}},
		{Part: Wallet, Wallets: []intent.Key{t.derived()}},
	}
	if t.File.Params.SettlerBps > 0 {
		parts = append(parts, Part{Part: Settler})
	}
	return parts
}

func (t *Tour) run(ctx context.Context) {
	t.parts = t.plan()
	before, err := t.settlers(ctx), t.open(ctx)

	stop := make(chan struct{})
	var heights, parts sync.WaitGroup
	heights.Go(func() { t.keepSettling(ctx, stop) })
	parts.Go(func() { t.play(ctx, &t.parts[0], err, t.item) })
	parts.Go(func() { t.play(ctx, &t.parts[1], err, t.wallet) })
	parts.Wait()
	if len(t.parts) > 2 {
		t.play(ctx, &t.parts[2], err, func(ctx context.Context) (string, error) { return t.settler(ctx, before) })
	}
	close(stop)
	heights.Wait()
}

// play plays a part, unless the tour could not begin, and reports its result.
func (t *Tour) play(ctx context.Context, p *Part, err error, part func(context.Context) (string, error)) {
	if err == nil {
		p.Text, err = part(ctx)
	}
	switch {
	case err == nil:
		t.Say("%s: %s", p.Part, p.Text)
	case errors.Is(ctx.Err(), context.Canceled):
		p.Error = errStopped.Error()
	default:
		p.Error = err.Error()
		t.Say("%s: it cannot be shown, and the network goes on: %v", p.Part, err)
	}
}

// The people of a tour, and the mint of its item.
const (
	seller   = "seller"
	buyer    = "buyer"
	passer   = "passer-by"
	owner    = "owner of a wallet"
	delegate = "delegate of a wallet"
	itemMint = "item"
)

func (t *Tour) key(who string) solana.PrivateKey {
	seed := sha256.Sum256(append([]byte("paradox/testnet/tour/"+who+"/"), t.Secret...))
	return solana.PrivateKey(ed25519.NewKeyFromSeed(seed[:]))
}

func (t *Tour) person(who string) intent.Key { return intent.Key(t.key(who).PublicKey()) }

// People returns the wallets of a tour that have an entry in the vault.
func People(cfg Config) []intent.Key {
	var all []intent.Key
	for _, p := range prepare(cfg).plan() {
		all = append(all, p.Wallets...)
	}
	return all
}

// What people pay for the item, what a passer-by pays, and what each of the two has at first, in the unit of the first mint.
const (
	price = "25"
	coin  = "1"
	purse = 1_000
)

// units converts whole units of a mint to base units.
func units(n uint64, m intent.Mint) uint64 {
	for range m.Decimals {
		n *= 10
	}
	return n
}

// open opens entries for the people of the tour, and gives money to those who pay.
func (t *Tour) open(ctx context.Context) error {
	owners := []intent.Key{t.person(seller), t.person(buyer), t.person(passer)}
	numbers, err := t.Chain.OpenEntriesBy(ctx, t.Payer, t.mint.Mint, owners)
	if err != nil {
		return err
	}

	var grants []wallet.Grant
	var deposits []wallet.EntryAmount
	for _, who := range []string{buyer, passer} {
		grants = append(grants, wallet.Grant{Owner: solana.PublicKey(t.person(who)), Amount: units(purse, t.mint)})
		deposits = append(deposits, wallet.EntryAmount{Owner: t.key(who), Entry: numbers[t.person(who)], Amount: units(purse, t.mint)})
	}
	if err := t.Chain.Mint(ctx, t.Payer, t.mint.Mint, grants); err != nil {
		return err
	}
	return t.Chain.Deposit(ctx, t.Payer, t.mint.Mint, deposits)
}

// quietFor is how long no height may come before a passer-by pays.
const quietFor = 500 * time.Millisecond

// keepSettling has a passer-by pay a coin whenever the network is quiet, until stop is closed. The vault gives an owner at once only what a later
// height knows to be requested, and the network's traffic may have ended.
func (t *Tour) keepSettling(ctx context.Context, stop <-chan struct{}) {
	tick := time.NewTicker(quietFor)
	defer tick.Stop()
	height := uint64(0)
	for {
		select {
		case <-ctx.Done():
			return
		case <-stop:
			return
		case <-tick.C:
		}

		s, err := t.Node.Status(ctx)
		if err != nil {
			continue // the parts need the node too, and report it
		}
		if s.Height == height && s.Chain.Height == height { // the pool may hold intents that nothing covers
			t.payCoin(ctx)
		}
		height = s.Height
	}
}

// payCoin has the passer-by pay, and returns when the payment has settled, so that nothing of the tour is under way at its end. If it fails, the
// next one follows soon.
func (t *Tour) payCoin(ctx context.Context) {
	id, err := t.hand(ctx, t.person(passer), passer, func(b *draft.Builder) (*intent.Intent, error) {
		return b.Pay(t.net, coin, t.mint.Symbol, t.person(seller).String())
	})
	if err == nil {
		_, _ = t.Node.Await(ctx, id, client.Settled)
	}
}

// hand gives an intent of a wallet to the node, signed by one of the tour's people.
func (t *Tour) hand(ctx context.Context, from intent.Key, signer string, build func(*draft.Builder) (*intent.Intent, error)) (intent.ID, error) {
	return sale.Hand(ctx, t.Node, t.net, from, ed25519.PrivateKey(t.key(signer)), build)
}
