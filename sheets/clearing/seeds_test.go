package clearing

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
	"github.com/phantom-paradox/paradox/sheets/payout"
	"github.com/phantom-paradox/paradox/sheets/truebooks"
)

const (
	// unit is one token in base units. The true books count in tokens.
	unit = 1_000_000
	// stepsPerSeed is how many things the companies do before they pay all that is open.
	stepsPerSeed = 30
)

// TestSeeds lets three companies bill, book, plan and pay in a drawn order, in memory and in virtual time. No invoice
// is ever overpaid, each plan finds just what is owed, and a plan stops only if it cannot know that.
func TestSeeds(t *testing.T) {
	needs.Time(t)

	testseed.Each(t, 0, 100, func(t *testing.T, seed uint64) {
		t.Parallel()
		synctest.Test(t, func(t *testing.T) { newEconomy(t, seed).run() })
	})
}

// A bill is an invoice or a credit note as it really stands. Its Item is what the debtor has booked.
type bill struct {
	truebooks.Item

	creditor intent.Key
	// received is what the creditor has got, and covered what the latest plan has set against it of credit notes.
	received, covered int
	// expected is what the creditor will have got once the latest plan is paid.
	expected int
	// hasNamesake reports whether an invoice with its number has been paid in the second mint.
	hasNamesake bool
}

// A firm buys from the next one in a ring.
type firm struct {
	key               ed25519.PrivateKey
	address, supplier intent.Key
	layout            truebooks.Layout
	invoices, notes   []*bill
	// sheet is the firm's newest file for a payout, or empty.
	sheet string
}

// owed returns what the firm really owes.
func (f *firm) owed() (sum int) {
	for _, b := range slices.Concat(f.invoices, f.notes) {
		sum += b.Total - b.Credited - b.received
	}

	return sum
}

// export returns the firm's open items as its program lists them.
func (f *firm) export() (rows []string) {
	var items []truebooks.Item

	for _, b := range slices.Concat(f.invoices, f.notes) {
		if b.Open() != 0 {
			items = append(items, b.Item)
		}
	}

	rows, _ = f.layout.Section(f.supplier.String(), items)

	return rows
}

// An economy is the firms of one seed, with their node and the two homes from which they plan and pay.
type economy struct {
	t      *testing.T
	random *rand.Rand
	node   *memoryNode
	vault  openVault
	firms  []*firm
	homes  []string
	// bills has the invoices by their numbers, and by the references that plans have given them.
	bills  map[string]*bill
	rounds int
	// strays are the payments that an outbox has, and the node has never admitted.
	strays []*intent.Signed
	// hasMissedHeights has the homes that did not see some heights before they were deleted.
	hasMissedHeights map[string]bool
}

func newEconomy(t *testing.T, seed uint64) *economy {
	e := &economy{
		t: t, random: rand.New(rand.NewPCG(seed, 1)), homes: []string{t.TempDir(), t.TempDir()}, bills: map[string]*bill{},
		hasMissedHeights: map[string]bool{},
	}

	for k := range 3 {
		key := consensustest.NewKey("firm", k)
		f := &firm{key: key, address: consensustest.Public(key), layout: pick(e, truebooks.BillLayouts()...)}
		f.supplier = consensustest.Public(consensustest.NewKey("firm", (k+1)%3))
		e.firms = append(e.firms, f)
		e.vault.owners = append(e.vault.owners, f.address)
	}

	file, _ := consensustest.NewNetwork(t, 1, func(f *network.File) {
		f.MaxAge.Default = pick[int64](e, 300, 900, 3600)
		f.Mints = append(f.Mints, intent.Mint{Mint: intent.Key{0xff, 0xff}, Symbol: "EURC", Decimals: 6})
	})
	e.node = newMemoryNode(t, file, e.vault.owners)

	for _, f := range e.firms {
		e.node.deposit(f.address, pick[uint64](e, 1, 20, 200)*unit)
	}

	return e
}

func pick[T any](e *economy, choices ...T) T { return choices[e.random.IntN(len(choices))] }

func (e *economy) run() {
	for range stepsPerSeed {
		act := pick(e, e.buy, e.buy, e.buy, e.book, e.book, e.book, e.clear, e.clear, e.payDirectly, e.payAgain,
			e.trySinglePayment, e.deposit, e.prune, e.payBySplit)
		act(pick(e, e.firms...))

		time.Sleep(pick(e, time.Second, time.Second, time.Minute, 10*time.Minute)) // The time is virtual.
		e.node.settle()
		e.enterPayments()
	}

	for _, f := range e.firms {
		e.node.deposit(f.address, 1000*unit)
	}

	if e.random.IntN(4) == 0 { // Plans ask about such a payment, so it comes last.
		e.payNamesake(pick(e, e.firms...))
	}

	if !e.plan(nil) {
		return
	}

	for _, f := range e.firms {
		e.pay(e.t.Context(), f, pick(e, e.homes...), func(*http.Request) {})
		e.enterPayments()

		if f.owed() > 0 && !e.mayBeUncertain() {
			e.t.Errorf("got %d owed at the end, want nothing", f.owed())
		}
	}
}

// mayBeUncertain reports whether a home may be unable to tell what has been paid, or what still will be.
func (e *economy) mayBeUncertain() bool { return e.hasLiveStray() || len(e.hasMissedHeights) > 0 }

// hasLiveStray reports whether an outbox has a payment that the node does not know, and that has not expired.
func (e *economy) hasLiveStray() bool {
	return slices.ContainsFunc(e.strays, func(s *intent.Signed) bool { return time.Now().Unix() <= s.Expires })
}

// enterPayments brings the true books up to date, and checks that no invoice is overpaid.
func (e *economy) enterPayments() {
	for _, b := range e.bills {
		b.received = 0
	}

	for _, a := range e.node.in(client.Settled) {
		if *a.Signed.Mint != e.node.net.Mints[0].Mint {
			continue
		}

		b := e.bills[a.Signed.Memo]

		b.received += int(cmp.Or(a.Signed.ShareOf(b.creditor), a.Signed.Total()) / unit)
		if b.received+b.Credited > b.Total {
			e.t.Fatalf("got %+v after %q, want no invoice overpaid", *b, a.Signed.Memo)
		}
	}
}

// newInvoice draws one. Amounts are few and small, so that unrelated payments often look alike.
func (e *economy) newInvoice(f *firm) *bill {
	b := &bill{Item: truebooks.Item{Number: fmt.Sprint("F-", 1001+len(e.bills)), Total: pick(e, 4, 6, 8, 10)}}
	b.creditor = f.supplier
	f.invoices = append(f.invoices, b)
	e.bills[b.Number] = b

	return b
}

func (e *economy) buy(f *firm) {
	e.newInvoice(f)

	if amount := pick(e, 0, 0, 1, 2, 3); amount > 0 {
		f.notes = append(f.notes, &bill{Item: truebooks.Item{Number: fmt.Sprint("CN-", len(f.notes)+1), Total: -amount}})
	}
}

// book enters payments, credit notes or both for some of a firm's invoices.
func (e *economy) book(f *firm) {
	for _, b := range f.invoices {
		if pick(e, true, false) {
			b.Paid = b.received
		}

		// The guide says to book payments first, unless the list tells them from credit notes.
		if pick(e, true, false) || (b.Paid < max(b.received, b.expected) && !f.layout.ShowsCredits) {
			continue
		}

		for _, note := range f.notes {
			share := min(b.covered, -note.Total)
			note.Total += share
			b.Credited += share
			b.covered -= share
		}
	}
}

func (e *economy) deposit(f *firm) { e.node.deposit(f.address, 20*unit) }

// prune deletes old heights, usually after both homes have seen them as a dry run of a payout does.
func (e *economy) prune(*firm) {
	for _, home := range e.homes {
		if e.random.IntN(8) == 0 {
			e.hasMissedHeights[home] = true
			continue
		}

		for _, f := range e.firms {
			s := e.sources(home, f.address, func(*http.Request) {})
			outbox := openHomeOutbox(s.Node, s.Dir)
			must(s.Account(e.t.Context(), nil, time.Second))
			outbox.Close()
		}
	}

	e.node.pruned = pick(e, e.node.opening.SettledHeight(), (e.node.pruned+e.node.opening.SettledHeight())/2)
	e.t.Log("pruned up to height", e.node.pruned)

	for _, home := range e.homes { // A home that has missed heights must not pay a sheet again.
		for _, f := range e.firms {
			if e.hasMissedHeights[home] {
				e.pay(e.t.Context(), f, home, func(*http.Request) {})
			}
		}
	}
}

func (e *economy) sources(home string, wallet intent.Key, between func(*http.Request)) paymenthistory.Sources {
	return paymenthistory.Sources{
		Node:    must(client.New("http://node.invalid")).WithTransport(connection{node: e.node, between: between}),
		Network: e.node.net, Wallet: wallet, Dir: filepath.Join(home, wallet.String()),
		Rounds: paymenthistory.NewRounds(home, e.node.net), Now: time.Now,
	}
}

// clear plans a round in full or as a set-off, and lets most firms pay their sheets.
func (e *economy) clear(*firm) {
	funds := Funds{}

	for _, f := range e.firms {
		funds.add(f.address, e.node.net.Mints[0], openitems.Fund{Amount: userfile.Amount{Digits: e.random.Uint64N(4)}})
	}

	if !e.plan(pick(e, funds, funds, nil)) {
		return
	}

	for _, f := range e.firms {
		if e.random.IntN(8) > 0 {
			e.payWithMishaps(f)
		}
	}
}

// readExports returns the round of all firms' open items, or nil if they have none.
func (e *economy) readExports() *Round {
	var lists, mapping []string

	for _, f := range e.firms {
		if rows := f.export(); len(rows) > 0 {
			lists = append(lists, f.layout.Header+"\n"+strings.Join(rows, "\n"))
			mapping = append(mapping, fmt.Sprintf("[%d.csv]\n--debtor %s", len(lists), f.address),
				f.layout.Mapping, f.layout.Remedy)
		}
	}

	if len(lists) == 0 {
		return nil
	}

	e.rounds++
	e.t.Logf("round %d:\n%s", e.rounds, strings.Join(lists, "\n"))

	o := Options{Network: e.node.net, Mint: e.node.net.Mints[0].Symbol, Name: fmt.Sprint(e.rounds)}

	r, err := readWith(o, strings.Join(mapping, "\n"), lists...)
	if err != nil {
		e.t.Fatal(err)
	}

	return r
}

// plan plans a round in one of the homes, gives the other its record, and reports whether there are new sheets.
func (e *economy) plan(funds Funds) bool {
	e.enterPayments()

	r := e.readExports()
	if r == nil {
		return false
	}

	home := pick(e, e.homes...)
	must(r.Follow(e.t.Context(), func(wallet intent.Key, _ *paymenthistory.Rounds) paymenthistory.Sources {
		return e.sources(home, wallet, func(*http.Request) {})
	}, paymenthistory.NewRounds(home, e.node.net)))
	answerSplits(r)
	r.MoveCredits()

	if stops(r) {
		if len(e.node.in(client.Pending)) == 0 && !e.mayBeUncertain() && !slices.ContainsFunc(r.Questions(), e.isFair) {
			e.t.Fatalf("got a stop with %q and %d questions, want a plan", r.Problems(), len(r.Questions()))
		}

		return false
	}

	// A home that has missed heights can plan too much. The payouts must then stop.
	if !e.hasMissedHeights[home] && !e.isRight(r) {
		return false
	}

	if funds != nil {
		must(r, r.SetOff(funds))
	}

	for _, home := range e.homes {
		must(r, paymenthistory.NewRounds(home, e.node.net).Store(r.Record()))
	}

	e.takePlan(r)

	return true
}

// isFair reports whether a list leaves a question open: credit notes are booked on the invoice, and what is left
// happens to be the amount of its latest payments. A payment for its number in another mint does so too.
func (e *economy) isFair(q Question) bool {
	b := e.bills[q.Name()]

	return q.MustAsk && (b.hasNamesake || (q.Rest == 0 && b.Credited > 0))
}

// isRight compares a plan with the true books. It may find less open only where it cannot know better.
func (e *economy) isRight(r *Round) bool {
	for _, d := range r.Rows() {
		b := e.bills[d.Name()]
		isWarned := d.decision.Warns(paid.MayBeBooked) || strings.Contains(fmt.Sprint(r.Warnings), d.Place()+" is paid")
		want := b.Total - b.Credited - b.received - int(d.Credited/unit)

		switch got := int(d.Rest / unit); {
		case got < want && (isWarned || e.hasLiveStray()):
			return false
		case d.decision.Warns(paid.MayBeUnbooked) && len(d.pairNotes) == 0 && recordedCredit(d) == b.Credited:
			e.t.Fatalf("got a doubt about %+v, want its record to explain the credit notes", *b)
		case got != want:
			e.t.Fatalf("got a rest of %d, want %d of %+v", got, want, *b)
		}
	}

	return true
}

// recordedCredit returns what credit notes covered of a debt when its latest booked payment was planned.
func recordedCredit(d *Debt) int {
	return int(d.Verdict.Booked[len(d.Verdict.Booked)-1].Credited / unit)
}

// takePlan notes a plan's references and credit notes, and hands out its sheets.
func (e *economy) takePlan(r *Round) {
	for _, d := range r.Rows() {
		b := e.bills[d.Name()]
		b.covered = int(d.Credited / unit)
		b.expected = b.received + int(d.Pays/unit)
		e.bills[d.Reference] = b

		if r.isIncomplete { // The plan warns that it may lack payments, so no credit note is booked on a paid invoice.
			b.covered = min(b.covered, b.Total-b.Credited-b.received)
		}
	}

	sheets := r.Sheets(noNames)
	for _, f := range e.firms {
		f.sheet = string(sheets[f.address])
	}
}

// payDirectly pays a new invoice outside the rounds, with its number as the memo.
func (e *economy) payDirectly(f *firm) {
	b := e.newInvoice(f)
	f.sheet = fmt.Sprintf("to,amount,reference\n%s,%d,%s", f.supplier, b.Total, b.Number)
	e.payWithMishaps(f)
}

// payNamesake pays an invoice in the second mint, which has the number and the total of a new one in the first.
func (e *economy) payNamesake(f *firm) {
	b := e.newInvoice(f)
	b.hasNamesake = true

	n := e.node
	mint := n.net.Mints[1]
	builder := draft.Builder{From: f.address, Signer: f.address, Nonce: n.nonce(f.address).Next, Now: time.Now()}
	payment := must(builder.Pay(n.net, fmt.Sprint(b.Total), mint.Symbol, f.supplier.String()))
	payment.Memo = b.Number

	n.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: mint.Mint, Entry: n.entry(f.address).Number, Amount: 20 * unit})
	n.submit(consensustest.Sign(e.t, n.net, f.key, *payment))
	n.settle()
}

// payBySplit pays a new invoice from another program. Either a commission comes out of its price, or it is a share of a
// larger payment. The firm's sheet has the invoice too, so a payout can be asked to pay it again.
func (e *economy) payBySplit(f *firm) {
	b := e.newInvoice(f)
	f.sheet = fmt.Sprintf("to,amount,reference\n%s,%d,%s", f.supplier, b.Total, b.Number)

	if pick(e, true, false) {
		e.split(f, b.Number, f.supplier, b.Total-1, e.outsider(f), 1)
	} else {
		e.split(f, b.Number, e.outsider(f), pick(e, 1, b.Total), f.supplier, b.Total)
	}
}

// outsider returns the firm that is neither a given one nor its supplier.
func (e *economy) outsider(f *firm) intent.Key {
	return e.firms[(slices.Index(e.firms, f)+2)%len(e.firms)].address
}

// split deposits and sends a payment with one share, of which no home knows. Its amounts are in tokens.
func (e *economy) split(f *firm, memo string, to intent.Key, amount int, other intent.Key, share int) {
	n := e.node
	builder := draft.Builder{From: f.address, Signer: f.address, Nonce: n.nonce(f.address).Next, Now: time.Now()}
	payment := must(builder.Pay(n.net, fmt.Sprint(amount+share), n.net.Mints[0].Symbol, to.String()))
	payment.Memo = memo
	payment.Amount = uint64(amount) * unit
	payment.Shares = []intent.Share{{To: other, Amount: uint64(share) * unit}}

	n.deposit(f.address, payment.Total()+payment.Fee)
	n.submit(consensustest.Sign(e.t, n.net, f.key, *payment))
	n.settle()
}

// answerSplits answers a plan's questions about payments with shares, each of which was for the invoice in its memo.
func answerSplits(r *Round) {
	for _, q := range r.Questions() {
		if cause := q.Decision.Cause; cause.IsSplit() && cause.Memo == q.Name() {
			q.Answer(paid.SameDebt)
		}
	}
}

// payAgain runs the newest sheet once more, perhaps in a home that knows nothing.
func (e *economy) payAgain(f *firm) {
	e.pay(e.t.Context(), f, pick(e, e.homes[0], e.homes[1], e.t.TempDir()), func(*http.Request) {})
}

// payWithMishaps pays a sheet. The command may be killed before it has the node's answer, or the other home may pay
// the same sheet in the middle of it.
func (e *economy) payWithMishaps(f *firm) {
	ctx, kill := context.WithCancel(e.t.Context())
	defer kill()

	home := e.random.IntN(len(e.homes))
	isKilled := e.random.IntN(4) == 0
	readsBeforeOther := e.random.IntN(20)

	e.pay(ctx, f, e.homes[home], func(r *http.Request) {
		if r.Method == http.MethodPost && isKilled {
			kill()
		}

		if !strings.HasSuffix(r.URL.Path, "/history") {
			return
		}

		if readsBeforeOther--; readsBeforeOther == 0 {
			e.pay(e.t.Context(), f, e.homes[1-home], func(*http.Request) {})
		}
	})
}

// backdate gives an outbox's new files the virtual time, from which it counts how long their nonces are held.
func backdate(dir string) {
	for _, file := range must(os.ReadDir(dir)) {
		if now := time.Now(); must(file.Info()).ModTime().After(now) {
			must(file, os.Chtimes(filepath.Join(dir, file.Name()), now, now))
		}
	}
}

// pay runs a payout that waits for funds, and is killed after a second. Its uncovered rows go on waiting.
func (e *economy) pay(ctx context.Context, f *firm, home string, between func(*http.Request)) {
	if f.sheet == "" {
		return
	}

	ctx, kill := context.WithTimeout(ctx, 1100*time.Millisecond)
	defer kill()

	s := e.sources(home, f.address, between)
	sheet := must(payout.ReadMapped(strings.NewReader(f.sheet), s.Network, "USDC", openitems.Options{}, nil))

	p := &payout.Payout{
		Sheet: sheet, Network: s.Network, Node: s.Node, Outbox: openHomeOutbox(s.Node, s.Dir), Chain: e.vault,
		Dir: s.Dir, Rounds: s.Rounds, Key: solana.PrivateKey(f.key), Allow: payout.Allow{OffCurve: true},
		Wait:    &payout.Wait{Deadline: time.Now().Add(pick(e, 5*time.Minute, time.Hour)), Reason: func(error) {}},
		Timeout: time.Minute, Now: time.Now, Progress: func(string, int, int) {}, Save: func() error { return nil },
	}
	defer p.Outbox.Close()

	plan, err := p.Plan(ctx)
	if err == nil && plan.Doubt() == nil {
		err = p.Run(ctx, plan)
	}

	synctest.Wait()
	backdate(s.Dir)
	must(p, p.Outbox.Each(func(signed *intent.Signed, _ bool) {
		if e.node.find(must(signed.ID(s.Network))) == nil {
			e.strays = append(e.strays, signed)
		}
	}))

	for _, r := range sheet.Rows {
		e.t.Log("home", filepath.Base(home), e.bills[r.Reference].Number, r.Amount/unit, r.State, r.Detail, err)
	}
}

// trySinglePayment checks that pay --reference would not pay all of an invoice of which a round has paid something.
func (e *economy) trySinglePayment(f *firm) {
	if home := pick(e, e.homes...); !e.hasMissedHeights[home] {
		e.wantSinglePaymentsStopped(f, home)
	}
}

// wantSplitFound checks that pay --reference would not sign an invoice that a payment with shares has paid.
func (e *economy) wantSplitFound(f *firm, home string, b *bill) {
	whole := paid.Transfer{To: f.supplier, Mint: e.node.net.Mints[0].Mint, Amount: uint64(b.Total) * unit}
	d := paid.Debt{Transfer: whole, Reference: "private", Memo: b.Number, Invoice: "private"}

	known := must(e.sources(home, f.address, func(*http.Request) {}).ReadFor(e.t.Context(), d))
	got := paid.Decide(must(known.JudgeOne(e.t.Context(), d)), paid.Situation{Command: paid.SinglePayment})

	if got.Cause == nil || !got.Cause.IsSplit() {
		e.t.Fatalf("got %+v for %+v, want a doubt about its payment with shares", got, *b)
	}
}

func (e *economy) wantSinglePaymentsStopped(f *firm, home string) {
	for _, a := range e.node.in(client.Settled) {
		if a.Signed.From != f.address || !paid.IsOfRound(a.Signed.Memo) && !a.Signed.IsSplit() {
			continue
		}

		if a.Signed.IsSplit() {
			e.wantSplitFound(f, home, e.bills[a.Signed.Memo])
			continue
		}

		b := e.bills[a.Signed.Memo]
		whole := paid.Transfer{To: f.supplier, Mint: *a.Signed.Mint, Amount: uint64(b.Total) * unit}
		d := paid.Debt{Transfer: whole, Reference: b.Number, Invoice: b.Number}

		known := must(e.sources(home, f.address, func(*http.Request) {}).ReadPayee(e.t.Context(), d.To))
		v := must(known.JudgeOne(e.t.Context(), d))

		if got := paid.Decide(v, paid.Situation{Command: paid.SinglePayment}).Action; got != paid.Stop {
			e.t.Fatalf("got %s for all of %+v, want a stop", got, *b)
		}
	}
}
