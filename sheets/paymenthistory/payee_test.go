package paymenthistory

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A listingNode serves a history with one payment per height. A round has made the first, for INV-1.
type listingNode struct {
	sync.Mutex

	// height is the newest one, and pruned the newest that is deleted.
	height, pruned uint64
	// served counts the payments on all pages so far.
	served int
	// emptyPages is the number of pages that other wallets' events fill before the first payment.
	emptyPages int
	// claims is the height and the floor that it gives for the wallet.
	claims uint64
	// pending is a payment that it lists as unsettled, and shows as status.
	pending []client.Happening
	status  client.IntentStatus
}

func (n *listingNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.Lock()
	defer n.Unlock()

	var page client.History
	if n.pruned > 0 {
		page = client.History{Missing: []client.Gap{{First: 1, Last: n.pruned}}, Notice: "Heights are missing."}
	}

	if after := r.FormValue("after"); strings.Trim(after, "e") == "" && len(after) < n.emptyPages {
		json.NewEncoder(w).Encode(client.History{Next: after + "e"})
		return
	}

	height, err := strconv.ParseUint(r.FormValue("after"), 10, 64)
	if err != nil {
		height = n.height
	}

	for ; height > n.pruned && strconv.Itoa(len(page.History)) != r.FormValue("limit"); height-- {
		memo := fmt.Sprint("INV-", height)
		if height == 1 {
			memo = "clr-0123456789abcdef-1 " + memo
		}

		page.History = append(page.History, client.Happening{
			ID: &intent.ID{byte(height), byte(height >> 8)}, State: client.Settled, Height: height, Time: int64(height),
			Counterparty: new(intent.Key), Mint: new(intent.Key), Amount: new(uint64(5)), Memo: memo,
		})
	}

	if height > n.pruned {
		page.Next = fmt.Sprint(height)
	}

	page.Unsettled = n.pending
	n.served += len(page.History)
	json.NewEncoder(w).Encode(page)
}

// set changes the history, and returns how many payments were served since the last change.
func (n *listingNode) set(height, pruned uint64) int {
	n.Lock()
	defer n.Unlock()

	served := n.served
	n.height = height
	n.pruned = pruned
	n.served = 0

	return served
}

func (n *listingNode) sources(t testing.TB, home string) Sources { return sourcesAt(t, n, home) }

func sourcesAt(t testing.TB, n http.Handler, home string) Sources {
	server := httptest.NewServer(n)
	t.Cleanup(server.Close)

	node, err := client.New(server.URL)
	if err != nil {
		t.Fatal(err)
	}

	network := new(intent.Network)

	return Sources{Node: node, Network: network, Dir: home, Rounds: NewRounds(home, network), Now: time.Now}
}

// wantFirstInvoice checks the verdict on another payment for INV-1.
func wantFirstInvoice(t testing.TB, s Sources, want paid.Kind) {
	t.Helper()

	d := paid.Debt{Transfer: paid.Transfer{Amount: 5}, Reference: "INV-1", Invoice: "INV-1"}

	f, err := s.ReadPayee(t.Context(), d.To)
	if err != nil {
		t.Fatal(err)
	}

	v, err := f.JudgeOne(t.Context(), d)
	if got := v.Kind; err != nil || got != want {
		t.Fatalf("got %s, %v, want %s", got, err, want)
	}
}

func TestASinglePaymentReadsOnlyWhatIsNew(t *testing.T) {
	needs.Time(t)

	node := new(listingNode)
	s := node.sources(t, t.TempDir())

	for _, height := range []uint64{recentRows + 300, 5100} {
		node.set(height, 0)
		wantFirstInvoice(t, s, paid.Paid)
		node.set(height+1, 0)
		wantFirstInvoice(t, s, paid.Paid)

		if got := node.set(0, 0); got > newsPage+1 {
			t.Errorf("after %d payments: got %d read, want at most %d", height, got, newsPage+1)
		}
	}
}

func TestNoNumberOfLaterPaymentsHidesAnInvoice(t *testing.T) {
	s := (&listingNode{height: 5100}).sources(t, t.TempDir())

	// The cache of a brief reading must not pass as whole, and that of a whole one must keep everything.
	for i, isBrief := range []bool{true, true, false, false, true} {
		s.IsBrief = isBrief

		f, err := s.ReadPayee(t.Context(), intent.Key{})
		if err != nil {
			t.Fatal(err)
		}

		want := i >= 2
		if got := f.Listed(intent.ID{2}) != nil; got != want || (f.Incomplete == "") != want {
			t.Errorf("reading %d: got INV-2: %t, incomplete %q, want %t", i, got, f.Incomplete, want)
		}
	}
}

func TestOtherWalletsEventsHideNoPaidInvoice(t *testing.T) {
	shown := 0
	s := (&listingNode{height: 3, emptyPages: 100}).sources(t, t.TempDir())
	s.Progress = func(pages int) { shown = pages }

	if wantFirstInvoice(t, s, paid.Paid); shown != 100 {
		t.Errorf("got the progress of %d pages, want 100", shown)
	}
}

func TestACacheThatEmptyPagesCutShortIsReadAgain(t *testing.T) {
	s := (&listingNode{height: 50}).sources(t, t.TempDir())

	released := &cache{Node: s.Node.Address(), Height: 50, Incomplete: "only its newest 11 pages are read"}
	if err := released.write(filepath.Join(s.Dir, cacheDir, fmt.Sprintf("%064d", 0))); err != nil {
		t.Fatal(err)
	}

	wantFirstInvoice(t, s, paid.Paid)
}

func TestACacheHidesNothingThatANodeLists(t *testing.T) {
	node := &listingNode{height: 50, pruned: 1}
	s := node.sources(t, t.TempDir())
	wantFirstInvoice(t, s, paid.New)

	node.set(50, 0) // The node has fetched what it lacked.
	wantFirstInvoice(t, s, paid.Paid)

	path := filepath.Join(s.Dir, cacheDir, fmt.Sprintf("%064d", 0))
	if err := (&cache{Node: "http://another.example", Height: 50}).write(path); err != nil {
		t.Fatal(err)
	}

	wantFirstInvoice(t, s, paid.Paid)

	for _, size := range []int64{300, 3} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}

		wantFirstInvoice(t, s, paid.Paid)
	}
}

func TestTheMemoryFillsAGapUpToItsLastHeight(t *testing.T) {
	s := (&listingNode{height: 50, pruned: 1}).sources(t, t.TempDir())
	wantFirstInvoice(t, s, paid.New)

	seen := paid.Payment{
		Transfer: paid.Transfer{Amount: 5}, Memo: "clr-0123456789abcdef-1 INV-1", State: client.Settled, Height: 1,
	}
	if err := (&memory{Payments: []paid.Payment{seen}}).write(s.Dir); err != nil {
		t.Fatal(err)
	}

	wantFirstInvoice(t, s, paid.Paid)
	wantFirstInvoice(t, s, paid.Paid) // The cache has it now.

	if f, err := s.Read(t.Context()); err != nil || f.Listed(seen.ID) == nil {
		t.Errorf("got %v or no payment, want the remembered one", err)
	}
}

func BenchmarkCheckOfASinglePayment(b *testing.B) {
	node := new(listingNode)
	s := node.sources(b, b.TempDir())
	height := uint64(0)

	for _, payments := range []uint64{30, 3000, 30000} {
		for height < payments {
			height = min(height+1000, payments)
			node.set(height, 0)
			wantFirstInvoice(b, s, paid.Paid)
		}

		b.Run(fmt.Sprint(payments, " earlier"), func(b *testing.B) {
			for b.Loop() {
				wantFirstInvoice(b, s, paid.Paid)
			}
		})
	}
}

// A payout that is killed does not see its payment settle. After pruning, only the memory can show that it has.
func TestTheMemoryKeepsWhatTheOutboxHasNotSeenSettled(t *testing.T) {
	for state, want := range map[client.State]int{"": 1, client.Settled: 0} {
		m := new(memory)
		m.exchange(&Facts{
			listed: map[intent.ID]*paid.Payment{{}: {State: client.Settled}},
			own:    map[intent.ID]*paid.Payment{{}: {State: state}},
		})

		if got := len(m.Payments); got != want {
			t.Errorf("with the state %q in the outbox: got %d remembered, want %d", state, got, want)
		}
	}
}
