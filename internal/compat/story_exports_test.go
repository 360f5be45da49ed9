//go:build compat

package compat

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/internal/truebooks"
)

// exportsPerStory is large because a plan waits for no height.
const exportsPerStory = 50

// An export is a firm's list of open bills, with what the firm truly owes.
type export struct {
	layout truebooks.Layout
	items  map[string][]truebooks.Item
	// trailer has rows below those of the parties.
	trailer     []string
	truth       amounts
	isAmbiguous bool
}

// addColumn appends a column that has one value in the rows of all invoices.
func (e *export) addColumn(title, value string) {
	separator := e.layout.Header[strings.IndexAny(e.layout.Header, ",;"):][:1]
	extend := func(template, cell string) (extended string) {
		for _, row := range lines(template) {
			extended += row + separator + cell + "\n"
		}

		return extended
	}

	e.layout.Header += separator + title
	e.layout.Row = extend(e.layout.Row, value)
	e.layout.Note = extend(e.layout.Note, "")
	e.layout.Footer = extend(e.layout.Footer, "")
}

func (e *export) lines() []string {
	bolt, _ := e.layout.Section("Bolt", e.items["Bolt"])
	acme, _ := e.layout.Section("Acme", e.items["Acme"])

	return slices.Concat([]string{e.layout.Header}, bolt, acme, e.trailer)
}

// drawExport draws few different amounts, so that rows often equal each other or the sum of a column.
func drawExport(s *story) *export {
	e := &export{layout: pick(s, truebooks.BillLayouts()...), items: map[string][]truebooks.Item{}, truth: amounts{}}
	if s.oneIn(2) {
		title := pick(s, "Total", "Total", "Amount", "Amount Due")
		e.layout = truebooks.Layout{Header: "Vendor,Invoice No," + title, Row: "PARTY,NUMBER,OPEN", LacksTotal: true}
	}

	totals := pick(s, []int{60}, []int{30}, []int{30, 60, 90})
	parties := pick(s, []string{"Acme"}, []string{"Acme"}, []string{"Acme", "Bolt"})
	count := 1 + s.random.IntN(4)

	for k := range count {
		item := truebooks.Item{Number: fmt.Sprint("F-", 1001+k), Total: pick(s, totals...)}
		if !e.layout.LacksTotal && s.oneIn(3) {
			item.Paid = pick(s, 10, item.Total/2)
		}

		party := parties[k%len(parties)]
		e.items[party] = append(e.items[party], item)
		e.truth[party] += float64(item.Open())
	}

	if !s.oneIn(3) {
		figure := pick(s, totals[0], totals[0]/count, totals[0]/count)
		e.addColumn(pick(s, "Terms", "Quantity", "Days", "Cost Centre"), strconv.Itoa(figure))
	}

	if s.oneIn(2) {
		e.addColumn(pick(s, "PO", "Project", "Description"), pick(s, "P-77", "for NUMBER", "Total care"))
	}

	return e
}

// A variation changes an export, and reports whether it applies to the layout.
type variation struct {
	topic string
	apply func(*story, *export) bool
}

func variations() []variation {
	unchanged := variation{"export as it is", func(*story, *export) bool { return true }}

	return []variation{
		unchanged, unchanged, unchanged,
		{"export with a credit note", addCreditNote},
		{"export with a debt without a number", addUnnumberedDebt},
		{"export with one order number", addOrderNumber},
		{"export with interest", addInterest},
		{"export with instalments", splitIntoInstalments},
		{"export with a total", addTotal},
		{"export that lacks a row of its total", loseRow},
		{"export with a repeated row", repeatRow},
		{"export with a bill that is not owed", addClosedBill},
		{"export with a running balance", addRunningBalance},
	}
}

func addCreditNote(s *story, e *export) bool {
	amount := pick(s, 5, 10)
	e.items["Acme"] = append(e.items["Acme"], truebooks.Item{Number: "CN-1", Total: -amount})
	e.truth["Acme"] -= float64(amount)

	return true
}

// addUnnumberedDebt adds a row without a number. It could be a subtotal if it equals a sum.
func addUnnumberedDebt(s *story, e *export) bool {
	amount := pick(s, 46, e.truth["Acme"], e.truth["Acme"])
	e.isAmbiguous = amount == e.truth["Acme"]
	e.truth["Acme"] += amount

	if !addBareRow(e, "Acme", amount) {
		return false
	}

	// A sum of several rows that also lacks their descriptions is a subtotal to any reader, and addTotal draws it.
	if e.isAmbiguous && len(e.items["Acme"]) > 1 {
		e.trailer = truebooks.Item{Total: int(amount)}.Fill(e.layout.Row, "Acme")
	}

	return true
}

func addTotal(s *story, e *export) bool {
	if s.oneIn(2) {
		return addBareRow(e, "Total", e.truth["Acme"]+e.truth["Bolt"])
	}

	e.isAmbiguous = true

	return addBareRow(e, "Acme", e.truth["Acme"])
}

func loseRow(_ *story, e *export) bool {
	e.truth["Acme"] += 7

	return addBareRow(e, "Total", e.truth["Acme"]+e.truth["Bolt"])
}

// addBareRow applies to the plain lists, whose first columns are party, number and amount.
func addBareRow(e *export, label string, amount float64) bool {
	if !e.layout.LacksTotal {
		return false
	}

	emptyCells := strings.Repeat(",", strings.Count(e.layout.Header, ",")-2)
	e.trailer = []string{fmt.Sprintf("%s,,%g%s", label, amount, emptyCells)}

	return true
}

func addOrderNumber(_ *story, e *export) bool {
	e.addColumn("Reference", "PO-77")

	return !strings.Contains(e.layout.Header, "reference")
}

func addInterest(s *story, e *export) bool {
	e.layout = truebooks.Layout{Header: "Vendor,Invoice No,Total,Amount Due", Row: "PARTY,NUMBER,TOTAL,OPEN"}
	interest := pick(s, 1, 2)
	e.items["Acme"][0].Credited = -interest
	e.truth["Acme"] += float64(interest)

	return true
}

func splitIntoInstalments(_ *story, e *export) bool {
	e.layout = truebooks.SalesLayouts()[2]
	e.layout.Header = strings.Replace(e.layout.Header, "Customer", "Vendor", 1)

	return true
}

func repeatRow(s *story, e *export) bool {
	e.trailer = pick(s, e.items["Acme"]...).Fill(e.layout.Row, "Acme")
	e.isAmbiguous = len(e.trailer) > 1 // Its lines then add up to more than the invoice, and either may be wrong.

	return true
}

func addClosedBill(s *story, e *export) bool {
	if strings.Contains(e.layout.Header, "Status") {
		return false
	}

	e.addColumn("Status", "Approved")
	row := strings.ReplaceAll(e.layout.Row, "Approved", pick(s, "Paid", "Void", "Disputed", "Cancelled", "Draft"))
	e.trailer = truebooks.Item{Number: "F-999", Total: 40}.Fill(row, "Acme")

	return true
}

func addRunningBalance(s *story, e *export) bool {
	balance := 0

	for _, item := range e.items["Acme"] {
		amount := pick(s, item.Total, 2)
		balance += amount
		e.trailer = append(e.trailer, fmt.Sprintf("Acme,%s,%d,%d", item.Number, amount, balance))
	}

	e.layout = truebooks.Layout{Header: "Vendor,Invoice No,Total," + pick(s, "Open Balance", "Amount Due")}
	e.items = nil
	e.truth = amounts{"Acme": float64(balance)}

	return true
}

// planExports plans right and wrong exports, and pays none.
func planExports(s *story) {
	help := run(s.t, s.dir, s.net.version.binary(), "clearing", "plan", "--help")

	for len(s.steps) < exportsPerStory {
		e := drawExport(s)

		v := pick(s, variations()...)
		if !v.apply(s, e) {
			continue
		}

		flags := ""
		if s.oneIn(4) && strings.Contains(help, "--expect-total") {
			flags = fmt.Sprint("--expect-total ", e.truth["Acme"]+e.truth["Bolt"])
			e.isAmbiguous = false
		}

		s.log.Reset()

		seen, _ := s.plan(e, flags)
		seen.topic = v.topic
		s.record(seen)
	}
}

// plan returns what a plan asks the firm to pay, and the path of the firm's sheet.
func (s *story) plan(e *export, flags string) (seen step, sheet string) {
	s.write("bills.csv", e.lines()...)

	return s.planFile("bills.csv", e, flags)
}

// planFile is plan for an export that is saved already.
func (s *story) planFile(file string, e *export, flags string) (seen step, sheet string) {
	var answer struct {
		Parties []struct{ Party, Owes, Owed string }
	}

	if s.planner != "" {
		flags += " --home " + s.planner
	}

	s.write("mapping.txt", "--debtor Firm", e.layout.Mapping)

	out := fmt.Sprint("round-", len(s.steps))
	sheet = filepath.Join(out, "Firm.csv")
	seen = step{truth: e.truth, got: amounts{}, isAmbiguous: e.isAmbiguous}

	seen.exit = s.try(&answer, "clearing plan "+file+" --mapping mapping.txt --mint TUSD --out "+out+" "+flags)
	if seen.exit == 0 {
		seen.list = []string{fmt.Sprint(answer.Parties)}
	}

	for _, row := range s.readSheet(sheet) {
		amount, err := strconv.ParseFloat(row[1], 64)
		must(s.t, err)

		seen.got[row[0]] += amount
		seen.list = append(seen.list, row[0]+" "+row[1])
	}

	return seen, sheet
}

// readSheet returns the rows below the header, or none if there is no such sheet.
func (s *story) readSheet(path string) [][]string {
	text, err := os.ReadFile(filepath.Join(s.dir, s.toAddresses.Replace(path)))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	must(s.t, err)

	rows, err := csv.NewReader(strings.NewReader(s.toNames.Replace(string(text)))).ReadAll()
	must(s.t, err)

	return rows[1:]
}
