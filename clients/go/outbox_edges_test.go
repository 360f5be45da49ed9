package client

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// These tests draw the times, heights and answers around one rule each. A whole life seldom comes near them.

// eachSeed runs a story with a new payer for each of some seeds, in virtual time.
func eachSeed(t *testing.T, story func(*payer, *rand.Rand)) {
	testseed.Each(t, 0, 24, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { story(newPayer(t), rand.New(rand.NewPCG(seed, 0))) })
	})
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// listCup offers an item for a day.
func (p *payer) listCup(reference string) Sent {
	w := p.wish(reference, "1")
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		return &intent.Intent{
			Network: p.net.Hash, Kind: intent.Ask, From: w.Wallet, Item: w.Wallet.String() + "/cup", Mint: &p.net.Mints[0].Mint,
			Amount: 1, Nonce: nonce, Created: p.now.Unix(), Expires: p.now.Add(24 * time.Hour).Unix(),
		}, nil
	}

	return p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0]
}

func TestDrawnWaitsOutlastOneNodesDrop(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		sent := p.pay("prize")
		pending := p.status(*sent.ID)
		p.set(sent.Signed, Settled)

		liar := oneOf(random, "a", "b", "c")
		settles := time.Now().Add(time.Duration(random.IntN(4)) * time.Second)

		c, _ := New("a", "b", "c")
		c = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
			switch isStatus := path.Base(r.URL.Path) == sent.ID.String(); {
			case isStatus && r.URL.Host == liar:
				json.NewEncoder(w).Encode(IntentStatus{ID: *sent.ID, State: Dropped})
			case isStatus && time.Now().Before(settles):
				json.NewEncoder(w).Encode(pending)
			default:
				p.serve(w, r)
			}
		}))

		ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
		defer cancel()

		if got, err := c.Await(ctx, *sent.ID, Settled); err != nil || got.State != Settled {
			p.t.Errorf("with the liar %s: got %+v, %v, want it settled", liar, got, err)
		}
	})
}

func TestDrawnRefusalsAreCertainOnlyWithACertificate(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		p.lose = true
		p.pay("rent")

		other := oneOf(random, Pending, Accepted, Settled)
		p.set(p.signedElsewhere(func(*intent.Intent) {}), other)

		// After a pruning, a height that can still be undone explains nothing.
		p.refuse = oneOf(random, intent.NonceUsed, intent.Pruned)
		want := other == Pending || (other == Accepted && p.refuse == intent.Pruned)

		if got := p.pay("rent"); errors.Is(got.Err, ErrUncertain) != want || got.Lost != (other == Settled) {
			p.t.Errorf("%s beside a %s intent: got %+v, want uncertain: %t", p.refuse, other, got, want)
		}
	})
}

func TestDrawnReferencesShareNoBytes(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		references := map[intent.Signature]string{}

		for k := range 3 {
			w := p.wish(fmt.Sprint("row ", k), "1")
			w.Contested = oneOf(random, true, true, false)

			s := p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0].Signed
			if other, isShared := references[s.Sig]; isShared {
				p.t.Fatalf("%s: got the intent of %s, want its own", w.Reference, other)
			}

			references[s.Sig] = w.Reference

			p.set(s, Dropped)
			delete(p.nonces, s.Nonce)
			p.restart()
			time.Sleep(oneOf(random, 0, time.Second)) // The time is virtual.

			p.now = time.Now()
		}
	})
}

func TestDrawnPruningsDecideWhetherAKeptReceiptCounts(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		p.payAndPrune()

		// The receipt is of height 1.
		gap := Gap{First: 1 + random.Uint64N(2)}
		gap.Last = gap.First + random.Uint64N(2)
		p.absent = Problem{First: gap.Last + 1, Missing: []Gap{gap}}
		want := gap.First == 1

		if got := p.pay("rent"); (got.State == Settled) != want {
			p.t.Errorf("from height %d, without %v: got %+v, want settled: %t", p.absent.First, p.absent.Missing, got, want)
		}
	})
}

func TestDrawnSignersGetNoOtherKeyOrNonceSent(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		w := p.wish("rent", "1")
		w.Sign = func(draft *intent.Intent) (*intent.Signed, error) {
			i := *draft
			key := p.key

			switch random.IntN(3) {
			case 0:
				i.Nonce++
			case 1:
				i.From = intent.Key{9}
				i.Signer = &w.Signer
			default:
				key = ed25519.NewKeyFromSeed(w.Wallet[:])
				i.Signer = new(intent.Key(key[ed25519.SeedSize:]))
			}

			return intent.Sign(key, p.net, i)
		}

		if got := p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0]; got.Err == nil || len(p.known) > 0 {
			p.t.Errorf("got %v and %d intents at the node, want an error and none", got.Err, len(p.known))
		}
	})
}

func TestDrawnMovesKeepAnOfferPendingUnlessItHasEnded(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		ask := p.listCup("cup").Signed
		cancel := p.signedElsewhere(func(i *intent.Intent) {
			*i = intent.Intent{Network: i.Network, Kind: intent.Cancel, From: i.From, Nonce: 1, Created: 1, Expires: 2}
		})

		// The program ends between the cancel and the successor.
		p.box.updateOffer(ask, func(f *offer) error {
			f.Cancel = &storedIntent{Signed: cancel}
			return nil
		})
		p.set(ask, Dropped)
		p.set(cancel, oneOf(random, Accepted, Settled))
		p.restart()

		want := oneOf(random, Pending, Dropped)
		if want == Dropped {
			p.box.EndOffer(ask.From, ask.Nonce)
		}

		if got := p.listCup("cup"); got.State != want {
			p.t.Errorf("got %+v, want it %s", got, want)
		}
	})
}

func TestDrawnRenewalsBringBackOnlyAnOpenAsk(t *testing.T) {
	eachSeed(t, func(p *payer, random *rand.Rand) {
		p.lose = true
		p.pay("rent")
		time.Sleep(time.Hour) // The time is virtual.

		p.now = time.Now()
		p.refuse = oneOf(random, "", "", "", intent.PoolFull)
		ask := p.listCup("cup")
		isCancelled := random.IntN(4) == 0

		if isCancelled {
			p.box.EndOffer(ask.Signed.From, ask.Signed.Nonce)
		}

		// The next node has seen nothing.
		p.refuse = ""
		clear(p.states)
		clear(p.nonces)

		if p.box.Resume(p.t.Context()); len(p.states) > 0 {
			p.t.Fatalf("before any renewal: got %v at the node, want nothing", p.states)
		}

		renewal := p.pay("rent")
		want := ask.Code == "" && !isCancelled

		if got := p.states[*ask.ID] == Pending; got != want || (renewal.State == Pending) == want {
			p.t.Errorf("got the ask pending: %t, and %+v, want the ask in place of the payment: %t", got, renewal, want)
		}
	})
}
