package facts

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/cli/internal/paid"
	"github.com/phantom-paradox/paradox/intent"
)

// longHistory is enough for an older part.
const longHistory = olderStep + paid.MaxResembled + 10

func invoiceOf(payee intent.Key, name string) paid.Debt {
	return paid.Debt{Transfer: paid.Transfer{To: payee, Amount: 5}, Reference: name, Memo: name, Invoice: name}
}

// wantVerdict checks whether a debt is judged new, and returns the number of payments that were read for it.
func wantVerdict(t *testing.T, s Sources, d paid.Debt, wantNew bool) int {
	t.Helper()

	f, err := s.ReadPayee(t.Context(), d.To)
	if err != nil {
		t.Fatal(err)
	}

	if v, err := f.JudgeOne(t.Context(), d); err != nil || (v.Kind == paid.New) != wantNew {
		t.Fatalf("%s: got %s, %v, want new: %t", d.Reference, v.Kind, err, wantNew)
	}

	return len(f.listed) + len(f.own)
}

func TestOlderPaymentsAreReadOnlyForTheirNames(t *testing.T) {
	for _, others := range [][]string{nil, {"second"}} {
		synctest.Test(t, func(t *testing.T) {
			node := new(listingNode)
			s := distantNodes{"first": node, "second": node}.sources(t, "first", others...)
			s.Rounds = NewRounds(s.Dir, s.Network)
			writeJSON(filepath.Join(s.Dir, numbersFile), map[string][]string{intent.Key{}.String() + " a 7": {"INV-3"}})

			for _, height := range []uint64{longHistory, longHistory + 50, longHistory + olderStep} {
				node.set(height, 0)
				wantVerdict(t, s, invoiceOf(intent.Key{}, "NEW-1"), true)

				if got := wantVerdict(t, s, invoiceOf(intent.Key{}, "NEW-1"), true); got > olderStep {
					t.Errorf("of %d payments: got %d read, want at most %d", height, got, olderStep)
				}

				for _, name := range []string{"INV-1", "inv-002", "A-7", "inv-513", "inv-514", fmt.Sprint("inv-", height)} {
					wantVerdict(t, s, invoiceOf(intent.Key{}, name), false)
				}
			}
		})
	}
}

func TestADamagedOlderPartHidesNoPayment(t *testing.T) {
	s := (&listingNode{height: longHistory}).sources(t, t.TempDir())
	d := invoiceOf(intent.Key{}, "inv-2")
	wantVerdict(t, s, d, false)
	new(cache).write(s.cachePath(d.To) + olderSuffix)

	f, _ := s.ReadPayee(t.Context(), d.To)
	if v, err := f.JudgeOne(t.Context(), d); err == nil {
		t.Errorf("got %s, want an error", v.Kind)
	}

	wantVerdict(t, s, d, false)
}

// ownPayment returns the payment of an invoice, and a function that stores it as settled under a private reference.
func ownPayment(s Sources, payee byte, number int) (*intent.Signed, func() error) {
	signed := &intent.Signed{Form: 1, Intent: intent.Intent{
		Kind: intent.Pay, From: intent.Key{1, 1}, To: &intent.Key{payee}, Mint: new(intent.Key), Amount: 5,
		Memo: fmt.Sprint("OWN-", number), Nonce: uint64(number), Created: 1, Expires: 2,
	}}
	path := filepath.Join(s.Dir, settledDir, fmt.Sprintf("%x.intent", sha256.Sum256(signed.Encode())))

	return signed, func() error { return appendTo(path, signed.Encode()) }
}

// indexedHome has paid one payee often enough for an index. Its node has deleted all heights.
func indexedHome(t *testing.T) Sources {
	s := (&listingNode{height: 9, pruned: 9}).sources(t, t.TempDir())
	s.Network.Name = "test"
	s.Network.Mints = []intent.Mint{{Symbol: "T"}}

	for number := range minIndexed {
		s.Settle(ownPayment(s, 1, number+1))
	}

	wantVerdict(t, s, invoiceOf(intent.Key{1}, "own-1"), false)

	return s
}

func TestAPaymentReadsFewRecordsOfOtherPayees(t *testing.T) {
	s := indexedHome(t)
	s.Settle(ownPayment(s, 2, 1000))

	got := []int{
		wantVerdict(t, s, invoiceOf(intent.Key{2}, "own-1000"), false),
		wantVerdict(t, s, invoiceOf(intent.Key{3}, "OWN-7"), false), // It was paid to another address.
		wantVerdict(t, s, invoiceOf(intent.Key{3}, "NEW-7"), true),
	}
	if want := minIndexed / 10; slices.Max(got) > want {
		t.Errorf("got %d records read, want at most %d each", got, want)
	}
}

func TestAnIndexHidesNoUnsettledPayment(t *testing.T) {
	s := indexedHome(t)

	signed, _ := ownPayment(s, 2, 1000)
	path := filepath.Join(s.Dir, fmt.Sprintf("%x.intent", sha256.Sum256(signed.Encode())))

	cancel := &intent.Signed{Intent: intent.Intent{Kind: intent.Cancel}} // It has no payee to index.
	if err := errors.Join(appendTo(path, signed.Encode()), s.Settle(cancel, func() error { return nil })); err != nil {
		t.Fatal(err)
	}

	f, err := s.ReadPayee(t.Context(), *signed.To)
	if err != nil || f.own[f.paymentOf(signed).ID] == nil || len(f.own) >= minIndexed {
		t.Errorf("got %d records, %v, want the unsettled one among few", len(f.own), err)
	}
}

func TestAnOutdatedIndexHidesNoPayment(t *testing.T) {
	for name, pay := range map[string]func(Sources, *intent.Signed, func() error) error{
		"another program has paid": func(s Sources, _ *intent.Signed, mark func() error) error {
			return errors.Join(mark(), s.Settle(ownPayment(s, 1, 2000)))
		},
		"a bucket is lost": func(s Sources, signed *intent.Signed, mark func() error) error {
			return errors.Join(s.Settle(signed, mark), os.Remove(openIndex(s.Dir).path(bucketOf(signed.To[:]))))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := indexedHome(t)

			signed, mark := ownPayment(s, 2, 1000)
			if err := pay(s, signed, mark); err != nil {
				t.Fatal(err)
			}

			wantVerdict(t, s, invoiceOf(intent.Key{2}, "own-1000"), false)
		})
	}
}

func TestGoingBackAndForwardLosesNoCachedPayment(t *testing.T) {
	const last = longHistory + 2*maxUncached

	node := &listingNode{height: longHistory}
	s := node.sources(t, t.TempDir())
	path := s.cachePath(intent.Key{})

	for _, height := range []uint64{longHistory, last} {
		node.set(height, 0)
		wantVerdict(t, s, invoiceOf(intent.Key{}, "NEW-1"), true)
	}

	// A home can have a whole copy that is newer than its parts, as 0.8.0 left it.
	c := readCache(path)
	if got := len(c.Payments); got < longHistory {
		t.Errorf("after going back: got %d payments, want at least %d", got, longHistory)
	}

	c.Height = last + 1
	c.Payments = append(c.Payments, cachedPayment{ID: "back", Memo: "BACK-1", Amount: 5, Height: c.Height})
	c.write(path)
	node.set(c.Height, c.Height)

	for _, name := range []string{"inv-2", fmt.Sprint("inv-", last), "back-1"} {
		wantVerdict(t, s, invoiceOf(intent.Key{}, name), false)
	}
}
