package client

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// archiveOf returns a CARv1 whose root is the first block.
func archiveOf(blocks ...[]byte) []byte {
	header := "\xa2\x65roots\x81\xd8\x2a\x58\x25\x00" + string(ledger.BlockCID(blocks[0])) + "\x67version\x01"
	archive := append([]byte{byte(len(header))}, header...)

	for _, block := range blocks {
		section := append([]byte(ledger.BlockCID(block)), block...)
		archive = append(binary.AppendUvarint(archive, uint64(len(section))), section...)
	}

	return archive
}

func rootOf(bundle []byte, bitmap ...byte) *ledger.BatchRoot {
	return &ledger.BatchRoot{Height: 1, Bundles: []ledger.BundleRef{{Bundle: ledger.BlockCID(bundle), Bitmap: bitmap}}}
}

func TestABatchProvesJustWhatItTakes(t *testing.T) {
	const taken = 16

	p := newPayer(t)

	var (
		list []*intent.Signed
		ids  []intent.ID
	)

	for k := range taken + 1 {
		sent := p.pay(strconv.Itoa(k))
		list = append(list, sent.Signed)
		ids = append(ids, *sent.ID)
	}

	bundle := intent.EncodeList(list)
	root := rootOf(bundle, 0xff, 0xff)
	h := ledger.Header{Network: p.net.Hash, Time: p.now.Unix(), Batch: root.CID(), Count: taken}
	h.Height = 1

	for served, wantStatuses := range map[*ledger.BatchRoot]int{root: 2, rootOf(bundle, 0xff, 0xff, 1): taken + 1} {
		statuses := 0
		c := clientOf(t, func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/api/batches/") {
				w.Write(archiveOf(served.Encode(), bundle))
			} else if id, err := intent.ParseID(path.Base(r.URL.Path)); err == nil {
				statuses++

				s := p.status(id)
				s.State = Settled
				s.Accepted = &Acceptance{Height: 1, Proof: consensustest.Receipt(p.key, h, ids[slices.Index(ids, id)%taken])}
				json.NewEncoder(w).Encode(s)
			}
		})

		got := c.Prove(t.Context(), p.net, ids)
		if len(got) != taken || got[ids[taken]].State != "" || statuses != wantStatuses {
			t.Errorf("got %d proven with %d statuses, want the first %d with %d", len(got), statuses, taken, wantStatuses)
		}
	}
}

func TestABatchProvesNothingThatIsNewerThanItsHeight(t *testing.T) {
	p := newPayer(t)
	bundle := intent.EncodeList([]*intent.Signed{p.pay("prize").Signed})
	root := rootOf(bundle, 1)
	c := clientOf(t, func(w http.ResponseWriter, _ *http.Request) { w.Write(archiveOf(root.Encode(), bundle)) })

	for age, want := range map[int64]int{createdAhead: 1, createdAhead + 1: 0} {
		h := &ledger.Header{Time: p.now.Unix() - age, Batch: root.CID()}
		if got := c.takenBy(t.Context(), p.file, h); len(got) != want {
			t.Errorf("%d s after the height: got %d intents, want %d", age, len(got), want)
		}
	}
}

func TestTheCancelOfAnUnsignedSuccessorDoesNotEndAnAsk(t *testing.T) {
	p := newPayer(t)
	old := p.signedElsewhere(func(i *intent.Intent) {
		asAsk(i)
		i.Item = p.net.Mints[1].Mint.String()
		i.Quantity = 5
	})
	p.set(old, Dropped)

	for nonce := range uint64(ledger.NonceWindow) {
		p.nonces[nonce] = Settled
	}

	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		p.serve(w, r)

		for _, s := range p.known {
			if s.Kind == intent.Cancel {
				p.set(s, Settled)
			}
		}
	})

	got := p.box.Owner(p.file, p.wish("", "").Sign).ChangePrice(t.Context(), idOf(p.net, &old.Intent), old.Intent)
	if !errors.Is(got.Err, ErrUnproven) {
		t.Errorf("got %+v, want %v", got, ErrUnproven)
	}
}

func FuzzReadBatch(f *testing.F) {
	n := vectorNetwork(f).Intents()
	root := rootOf([]byte("a bundle that no archive has"), 1)
	f.Add(archiveOf(root.Encode(), intent.EncodeList(nil)))

	f.Fuzz(func(t *testing.T, archive []byte) {
		if got, err := readBatch(bytes.NewReader(archive), n, root.CID()); err == nil {
			t.Errorf("got %d intents, want an error", len(got))
		}
	})
}

func TestAHiddenRefundStillCounts(t *testing.T) {
	for name, l := range lies() {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			order := p.signedElsewhere(func(i *intent.Intent) {
				i.To = new(i.From)
				i.Signer = i.To
				i.From = intent.Key{9}
				i.Nonce = 99
			})
			p.set(order, Settled)

			l.forwards = true

			for _, part := range []string{"a", "a", "b", "b"} {
				l.inFrontOf(p)
				p.box.RefundPart(t.Context(), p.file, p.key, idOf(p.net, &order.Intent), 0, part)
				pause(t.Context(), 20*time.Minute)
			}

			if l.top != 1 {
				t.Errorf("%s: got whole refunds under nonces up to %d, want 1", name, l.top)
			}
		})
	}
}

func TestTokensGetANewPriceOnlyOnceTheOldNonceIsUsed(t *testing.T) {
	for _, isHonest := range []bool{false, true} {
		p := newPayer(t)
		old := p.signedElsewhere(func(i *intent.Intent) {
			*i = intent.Intent{
				Network: i.Network, Kind: intent.Ask, From: i.From, Item: p.net.Mints[1].Mint.String(), Quantity: 5,
				Mint: i.Mint, Amount: 1, Nonce: 1, Created: i.Created, Expires: i.Expires,
			}
		})
		p.set(old, Dropped)
		clear(p.nonces)

		p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			p.serve(w, r)

			for _, s := range p.known {
				if s.Kind == intent.Cancel {
					p.set(s, map[bool]State{true: Settled, false: Dropped}[isHonest])
				}
			}
		})

		ask := old.Intent
		ask.Amount = 2

		got := p.box.Owner(p.file, p.wish("", "").Sign).ChangePrice(t.Context(), idOf(p.net, &old.Intent), ask)
		if (got.State == Pending) != isHonest || errors.Is(got.Err, ErrUnproven) == isHonest {
			t.Errorf("the cancel settles: %t: got %+v, want a new ask only if it does", isHonest, got)
		}
	}
}

func TestABidIsNotWithdrawnOnANodesWord(t *testing.T) {
	p := newPayer(t)
	trader := p.box.node.Trader(p.file, p.dir, p.key)
	buy := p.signedElsewhere(func(*intent.Intent) {})
	b := &Bid{Bidder: buy.From, Signer: buy.From, Nonce: 1, Buys: []*intent.Signed{buy}, Lot: Lot{Expires: buy.Expires}}

	p.nonces[1] = Settled

	if err := trader.Withdraw(t.Context(), b); !errors.Is(err, ErrUnproven) {
		t.Errorf("without a receipt: got %v, want %v", err, ErrUnproven)
	}

	p.set(p.signedElsewhere(func(i *intent.Intent) { i.Memo = "another" }), Settled)

	if err := trader.Withdraw(t.Context(), b); err != nil {
		t.Errorf("with a receipt: got %v, want it withdrawn", err)
	}
}
