package cli

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/sheets/truebooks"
)

// months is how many rounds the companies clear. The last one pays all that is open.
const months = 6

// A halfYear is a group of companies that clear their books each month, by commands that a seed draws.
type halfYear struct {
	*payingNetwork
	trueBooks

	name   string
	random *rand.Rand
	homes  []*payingNetwork
	// earlier has the flags with the records of the rounds so far, and planners the home that made each.
	earlier  []string
	planners []*payingNetwork
	// isQuiet reports whether there are only fixed fees, paid and booked at once, so that lists differ only in numbers.
	isQuiet bool
	// fees are the invoices that recur with one amount. Only rounds pay them.
	fees []*trueInvoice
	// seen has the payments that are entered in the true books.
	seen map[intent.ID]bool
}

func TestSixMonthsPayEachInvoiceOnce(t *testing.T) {
	t.Parallel()

	testseed.Each(t, 0, 3, func(t *testing.T, seed uint64) {
		h := newHalfYear(newPayingNetwork(t), seed)

		for month := 1; month <= months; month++ {
			h.runMonth(month)
		}

		h.wantAllPaid()
	})
}

func newHalfYear(n *payingNetwork, seed uint64) *halfYear {
	h := &halfYear{
		payingNetwork: n, random: rand.New(rand.NewPCG(seed, 9)), seen: map[intent.ID]bool{}, isQuiet: seed%5 == 2,
		homes:     []*payingNetwork{n, n.elsewhere(), n.elsewhere()},
		trueBooks: trueBooks{credits: map[[2]int]int{}, notes: map[[2]int][]int{}, sales: map[int]truebooks.Layout{}},
	}
	funds := map[intent.Key]uint64{}

	for k := range 4 - int(seed/2%2) {
		h.companies = append(h.companies, n.company(fmt.Sprint(k)))
		h.layouts = append(h.layouts, truebooks.BillLayouts()[(4*int(seed)+int(seed/8)+k)%len(truebooks.BillLayouts())])
		funds[h.companies[k].address] = 240e6

		if h.oneIn(3) {
			h.sales[k] = truebooks.SalesLayouts()[(int(seed)+k)%len(truebooks.SalesLayouts())]
		}
	}

	n.fund("capital", funds)

	return h
}

func (h *halfYear) oneIn(n int) bool { return h.random.IntN(n) == 0 }

func (h *halfYear) anyHome() *payingNetwork { return h.homes[h.random.IntN(len(h.homes))] }

func (h *halfYear) runMonth(month int) {
	h.name = fmt.Sprint("month-", month)
	planner := h.anyHome()
	answers := h.trade(planner)
	paysAll := month == months || h.isQuiet || (month == 1 && h.billWithoutNumber())
	round := h.writeLists(planner, paysAll)
	out := filepath.Join(h.dir, h.name)

	h.plan(planner, slices.Concat([]string{"clearing", "plan", "--out", out}, round, answers))

	if _, err := os.Stat(filepath.Join(out, "record.json")); err == nil {
		h.earlier = append(h.earlier, "--earlier="+filepath.Join(out, "record.json"))
		h.planners = append(h.planners, planner)
	}

	for _, c := range h.companies {
		sheet := filepath.Join(out, c.address.String()+".csv")
		if _, err := os.Stat(sheet); err == nil && (paysAll || !h.oneIn(8)) {
			h.payWithKills(h.anyHome(), h.anyHome(), "payout", sheet, "--key", c.key, "--yes")
		}
	}

	h.checkRound(planner, round)

	if i := h.fees[h.random.IntN(len(h.fees))]; i.received > 0 && !h.isQuiet {
		h.payByMistake(i, planner)
	}

	for _, i := range h.invoices {
		h.keepBooks(i)
	}
}

// plan runs a plan, which may stop only at a column that the user has not mapped yet.
func (h *halfYear) plan(planner *payingNetwork, args []string) {
	said, err := planner.command(args...).CombinedOutput()
	h.t.Logf("%s", said)

	if err == nil {
		return
	}

	at := slices.IndexFunc(h.layouts, func(l truebooks.Layout) bool { return l.Remedy != "" && l.Mapping == "" })
	if at < 0 || !strings.Contains(string(said), "--column amount=") {
		h.t.Fatalf("%s: got %v, want a plan without an override", h.name, err)
	}

	h.layouts[at].Mapping = h.layouts[at].Remedy
	h.writeMapping()
	h.plan(planner, args)
}

// keepBooks lets each party book an invoice's payments now or later. Where the exports can show it, a credit note
// is sometimes booked ahead of a payment of the same amount.
func (h *halfYear) keepBooks(i *trueInvoice) {
	if h.isQuiet || i.number == "" || h.oneIn(2) {
		h.book(i)
	}

	if h.isQuiet || h.oneIn(2) {
		i.bookedReceived = i.received
	}

	isShown := !slices.ContainsFunc(h.layoutsOf(i), func(l truebooks.Layout) bool { return !l.ShowsCredits })
	if unbooked := i.received - i.bookedPaid; isShown && unbooked <= i.open() {
		i.bookedCredit += unbooked
	}
}

// billWithoutNumber may add such a bill to an export with a row per line, and reports whether it has.
func (h *halfYear) billWithoutNumber() bool {
	const unlikeOthers = 46

	debtor := slices.IndexFunc(h.layouts, func(l truebooks.Layout) bool { return l.HasLines })
	creditor := (debtor + 1) % len(h.companies)

	if _, hasSales := h.sales[creditor]; debtor < 0 || hasSales {
		return false
	}

	h.bill(debtor, creditor, unlikeOthers).number = ""

	return true
}

// trade draws a month's invoices, credit notes and direct payments. It returns the answers that the plan needs.
// Amounts are few and small, so that unrelated payments often look alike.
func (h *halfYear) trade(planner *payingNetwork) (answers []string) {
	for debtor := range h.companies {
		h.fees = append(h.fees, h.bill(debtor, (debtor+1)%len(h.companies), 4))
		if h.isQuiet {
			continue
		}

		i := h.bill(debtor, (debtor+1+h.random.IntN(len(h.companies)-1))%len(h.companies), 2+2*h.random.IntN(5))

		switch h.random.IntN(4) {
		case 0:
			amount := 1 + h.random.IntN(i.total)
			h.credits[i.pair()] += amount
			h.notes[i.pair()] = append(h.notes[i.pair()], amount)
		case 1, 2:
			answers = append(answers, h.payDirectly(i, planner)...)
		}
	}

	return answers
}

// payDirectly pays an invoice or a part of it outside a round. What neither the books nor the planner's home
// can show is a real ambiguity, for which it returns the answer.
func (h *halfYear) payDirectly(i *trueInvoice, planner *payingNetwork) (answers []string) {
	amount := i.total
	if !slices.ContainsFunc(h.layoutsOf(i), func(l truebooks.Layout) bool { return l.LacksTotal }) && h.oneIn(2) {
		amount /= 2
	}

	to := h.companies[i.creditor].address.String()
	home := h.anyHome()
	args := []string{"pay", strconv.Itoa(amount), "TUSD", to, "--wait=settled", "--reference", i.number}

	const reference, sheet, memo = 0, 1, 2

	how := h.random.IntN(3)
	switch how {
	case sheet:
		args = []string{"payout", h.sheet("direct.csv", fmt.Sprintf("%s,%d,%s", to, amount, i.number))}
	case memo:
		args[len(args)-2] = "--memo"
	}

	h.payWithKills(home, home, append(args, "--key", h.companies[i.debtor].key, "--yes")...)
	h.enterPayments(func(string) *trueInvoice { return i })

	switch {
	case h.oneIn(3), how == reference && home != planner:
		h.book(i)
		i.bookedReceived = i.received
	case how == memo || home != planner:
		return []string{"--paid", i.number}
	}

	return nil
}

// payByMistake tries to pay all of an invoice of which a round has paid something.
func (h *halfYear) payByMistake(i *trueInvoice, home *payingNetwork) {
	to := h.companies[i.creditor].address.String()

	args := []string{"pay", strconv.Itoa(i.total), "TUSD", to, "--wait=settled", "--reference", i.number}
	if h.oneIn(2) {
		args = []string{"payout", h.write("mistake.csv", "to,amount,ref,memo\n%s,%d,%s,thanks", to, i.total, i.number)}
	}

	home.try(append(args, "--key", h.companies[i.debtor].key, "--yes")...)
	h.enterPayments(func(string) *trueInvoice { return i })
}

// payWithKills runs a command to its end in a home. Sometimes it has run in a first home before, and was killed
// after the node had its payments and before it had the answer; the books are then exported before the retry.
func (h *halfYear) payWithKills(first, home *payingNetwork, args ...string) {
	if h.oneIn(3) {
		arrived := make(chan struct{})
		arrive := sync.OnceFunc(func() { close(arrived) })
		node := h.proxy(func(_ http.ResponseWriter, r *http.Request, forward http.Handler) {
			forward.ServeHTTP(httptest.NewRecorder(), r)
			arrive()
			<-r.Context().Done()
		})
		p := begin(h.t, first.command(append(args, "--node", node)...))

		select {
		case <-arrived:
			h.good(p.cmd.Process.Kill())
			<-p.done
		case <-p.done:
		}

		for _, c := range h.companies {
			h.awaitQuiet(c.address)
		}

		home.must("history", "--key", args[slices.Index(args, "--key")+1], "--csv=-")
	}

	// The user knows that the command is the killed one's retry, and that no other home has paid its invoice.
	if args[0] == "pay" {
		switch said := home.try(args...); {
		case strings.Contains(said, "add --reference"):
			args = append(args, "--reference", namedReference(h.t, said))
		case strings.Contains(said, `with the memo ""`) && strings.Contains(said, "pass --pay-again"):
			args = append(args, "--pay-again")
		case strings.Contains(said, "paradox: "):
			h.t.Fatalf("%s: got %s, want it paid", args, said)
		default:
			return
		}
	}

	home.must(args...)
}

// writeMapping writes the flags of all exports, and returns the file's path.
func (h *halfYear) writeMapping() string {
	mapping := ""
	for k, c := range h.companies {
		mapping += fmt.Sprintf("[sales-%d.*]\n--creditor %s\n[bills-%[1]d.*]\n--debtor %s\n%s\n",
			k, c.address, h.layouts[k].Mapping)
	}

	return h.write("mapping.txt", "%s", mapping)
}

// writeTable writes lines as CSV or as a workbook, and returns the path.
func (h *halfYear) writeTable(name string, lines []string) string {
	h.t.Logf("%s, %s:\n%s", h.name, name, strings.Join(lines, "\n"))

	if h.oneIn(3) {
		return h.writeWorkbook(name+".xlsx", lines)
	}

	return h.write(name+".csv", "%s", strings.Join(lines, "\n"))
}

// writeLists writes the companies' exports, and returns the arguments that name the month's round.
func (h *halfYear) writeLists(planner *payingNetwork, paysAll bool) (args []string) {
	var totals []string

	funds := []string{"party,amount"}
	export := func(name string, owner int, layout truebooks.Layout) {
		lines, sum := h.export(owner, layout)
		path := h.writeTable(fmt.Sprint(name, owner), lines)
		args = append(args, path)

		if layout.Remedy == "" && h.oneIn(2) {
			totals = append(totals, fmt.Sprintf("--expect-total=%s=%d", path, sum))
		}
	}

	for k, c := range h.companies {
		funds = append(funds, fmt.Sprintf("%s,%d", c.address, h.random.IntN(4)))
		export("bills-", k, h.layouts[k])

		if layout, found := h.sales[k]; found {
			export("sales-", k, layout)
		}
	}

	args = append(args, totals...)
	args = append(args, "--mint=TUSD", "--mapping", h.writeMapping())
	if !paysAll && !h.oneIn(3) {
		args = append(args, "--funds", h.writeTable("funds", funds))
	}

	if !h.isQuiet && h.oneIn(2) {
		args = append(args, "--round", h.name)
	}

	for k, flag := range h.earlier {
		if h.planners[k] != planner {
			args = append(args, flag)
		}
	}

	return args
}

// enterPayments adds the network's new payments to the invoices that their memos stand for.
func (h *halfYear) enterPayments(invoiceOf func(memo string) *trueInvoice) {
	for _, c := range h.companies {
		for _, p := range h.paymentsOf(c.address) {
			if h.seen[p.ID] {
				continue
			}

			h.seen[p.ID] = true
			i := invoiceOf(p.Memo)
			i.received += int(p.Amount / 1e6)

			if i.received+i.bookedCredit > i.total {
				h.t.Fatalf("%s: got %+v, want no invoice overpaid", h.name, i)
			}
		}
	}
}

// checkRound compares the planner's status with the true books.
func (h *halfYear) checkRound(planner *payingNetwork, round []string) {
	var status roundAnswer

	args := append([]string{"clearing", "status", "--json"}, round...)
	h.good(json.Unmarshal([]byte(planner.must(args...)), &status))

	byReference := map[string]*trueInvoice{}
	for _, d := range status.Debts {
		byReference[d.Reference] = h.invoice(d.Name())
		if byReference[d.Reference] == nil {
			h.t.Fatalf("%s: got a debt in %s, want only invoices", h.name, d.Place())
		}
	}

	h.enterPayments(func(memo string) *trueInvoice { return byReference[memo] })

	for _, i := range h.invoices { // The status lacks the invoices on which only credit notes are left.
		i.credited = i.total - i.received - i.bookedCredit
	}

	rests := map[*trueInvoice]int{}
	credited := map[*trueInvoice]int{}

	for _, d := range status.Debts {
		rests[h.invoice(d.Name())] += int(d.Rest / 1e6)
		credited[h.invoice(d.Name())] += int(d.Credited / 1e6)
	}

	for i, rest := range rests {
		i.credited = credited[i]

		if rest != i.open() {
			h.t.Fatalf("%s: got a rest of %d, want %d TUSD open of %+v", h.name, rest, i.open(), i)
		}
	}
}

// wantAllPaid checks that each creditor has received just its invoices less its credit notes.
func (h *halfYear) wantAllPaid() {
	owed := map[[2]int]int{}
	for _, i := range h.invoices {
		owed[i.pair()] += i.total - i.received - i.bookedCredit
	}

	for pair, amount := range owed {
		if amount != h.credits[pair] {
			h.t.Errorf("the companies %v: got %d TUSD unpaid, want the credit notes of %d", pair, amount, h.credits[pair])
		}
	}
}
