package paymenthistory

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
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

// storedPayments is the number of payments of an indexedHome.
const storedPayments = 100

// ownPayment returns the payment of an invoice, whose number is also the nonce.
func ownPayment(payee byte, number int) *intent.Signed {
	return &intent.Signed{Form: 1, Intent: intent.Intent{
		Kind: intent.Pay, From: intent.Key{1, 1}, To: &intent.Key{payee}, Mint: new(intent.Key), Amount: 5,
		Memo: fmt.Sprint("OWN-", number), Nonce: uint64(number), Created: 1, Expires: 2,
	}}
}

// storePayment stores the payment of an invoice under a private reference, as another program does.
func storePayment(t *testing.T, dir string, payee byte, number int) *intent.Signed {
	t.Helper()

	signed := ownPayment(payee, number)

	return storeAs(t, dir, string(signed.Encode()), signed)
}

// storeAs stores an intent under a reference, and returns it.
func storeAs(t *testing.T, dir, reference string, signed *intent.Signed) *intent.Signed {
	t.Helper()

	path := filepath.Join(dir, fmt.Sprintf("%x.intent", sha256.Sum256([]byte(reference))))

	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(path, signed.Encode(), 0o600)); err != nil {
		t.Fatal(err)
	}

	return signed
}

// indexedHome has paid one payee, and has seen half of the payments settled. Its node has deleted all heights.
func indexedHome(t *testing.T) Sources {
	s := (&listingNode{height: 9, pruned: 9}).sources(t, t.TempDir())
	s.Network.Name = "test"
	s.Network.Mints = []intent.Mint{{Symbol: "T"}}

	for number := range storedPayments {
		storePayment(t, filepath.Join(s.Dir, []string{"settled", ""}[number%2]), 1, number+1)
	}

	wantVerdict(t, s, invoiceOf(intent.Key{1}, "own-1"), false)

	return s
}

func TestAPaymentReadsFewRecordsOfOtherPayees(t *testing.T) {
	s := indexedHome(t)
	storePayment(t, filepath.Join(s.Dir, "settled"), 2, 1000)

	got := []int{
		wantVerdict(t, s, invoiceOf(intent.Key{2}, "own-1000"), false),
		wantVerdict(t, s, invoiceOf(intent.Key{3}, "OWN-7"), false), // It was paid to another address.
		wantVerdict(t, s, invoiceOf(intent.Key{3}, "NEW-7"), true),
	}
	if want := storedPayments / 10; slices.Max(got) > want {
		t.Errorf("got %d records read, want at most %d each", got, want)
	}
}

func TestAnIndexHidesNoUnsettledPayment(t *testing.T) {
	s := indexedHome(t)
	signed := storePayment(t, s.Dir, 2, 1000)

	f, err := s.ReadPayee(t.Context(), *signed.To)
	if err != nil || f.own[f.paymentOf(signed).ID] == nil || len(f.own) > 1 {
		t.Errorf("got %d records, %v, want only the unsettled one", len(f.own), err)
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
