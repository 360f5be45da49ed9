package paid

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A cell is a debt or a payment of a table, as testdata/README.md describes it. Reading a property removes it.
type cell map[string]string

func parseCell(text string) cell {
	c := cell{}

	for property := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(strings.TrimSpace(property), " ")
		c[key] = cmp.Or(value, "yes")
	}

	return c
}

// serialOf returns the serial of the round that has made a row's payment with some number. That of its debt is 0.
func serialOf(number int) string { return fmt.Sprintf("clr-%016d-1", number) }

func (c cell) text(key string) string {
	text := c[key]
	delete(c, key)

	if number, isSerial := strings.CutPrefix(text, "#"); isSerial {
		return serialOf(int(number[0]-'0')) + number[1:]
	}

	return text
}

func (c cell) has(key string) bool { return c.text(key) != "" }

func (c cell) amount(key string) uint64 {
	amount, err := strconv.ParseUint(c[key], 10, 64)
	if err == nil {
		delete(c, key)
	}

	return amount
}

// each returns a word for each of the payments whose numbers a property lists.
func (c cell) each(key string, payments []*Payment, word func(Payment) string) (words []string) {
	for number := range strings.FieldsSeq(c.text(key)) {
		words = append(words, word(*payments[number[0]-'1']))
	}

	return words
}

func (c cell) payment(earlier []*Payment) *Payment {
	number := len(earlier) + 1
	p := &Payment{
		ID: intent.ID{byte(number)}, Height: uint64(number), Time: int64(number), State: client.Settled,
		Memo: c.text("memo"), IsLocal: c.has("here"),
		Record: Record{
			Number: c.text("no"), Open: c.amount("open"), Credited: c.amount("note"), Unpaid: c.amount("unpaid"),
			OnTopOf: strings.Join(c.each("after", earlier, Payment.Mark), " "),
		},
	}

	if p.Amount = c.amount("round"); p.Amount > 0 {
		p.Memo = strings.TrimSpace(serialOf(number) + " " + Published(c.text("ref")))
	} else {
		p.Amount = c.amount("direct")
		p.Reference = c.text("ref")
	}

	if owed := c.amount("owed"); owed > 0 {
		p.Owed = Record{Open: owed, OnTopOf: p.OnTopOf}
	}

	p.AddShares(intent.Share{To: intent.Key{9}, Amount: c.amount("share")})

	if c.has("uncertain") {
		p.State = ""
		p.IsUncertain = true
	}

	if p.NotesOpen = c.amount("CN-1"); p.NotesOpen > 0 {
		p.Notes = "CN-1"
	}

	for key, change := range map[string]func(){
		"pending": func() { p.State = client.Pending }, "pruned": func() { p.Height = 0 },
		"other-mint": func() { p.Mint[0]++ }, "other-payee": func() { p.To[0]++ },
	} {
		if c.has(key) {
			change()
		}
	}

	return p
}

func (c cell) debt(payments []*Payment) (Debt, Command) {
	d := Debt{
		Invoice: c.text("ref"), Number: c.text("no"), Listed: c.amount("plan"), Credited: c.amount("note"),
		Ahead: c.amount("ahead"), Total: c.amount("total"), Unpaid: c.amount("unpaid"), Gap: c.amount("gap"),
		Notes: map[string]uint64{"CN-1": c.amount("CN-1")}, Checked: c.amount("checked"),
		OnTopOf: c.each("after", payments, Payment.Mark), Aliases: c.each("paid-by", payments, Payment.Alias),
		Rounds: c.each("listed-in", payments, func(p Payment) string { return RoundOf(p.Memo) }),
	}
	d.Reference = strings.TrimSpace(serialOf(0) + " " + Published(d.Invoice))
	d.Memo = d.Reference

	if shown := c.amount("shows"); shown > 0 {
		d.Shown = &payments[shown-1].ID
	}

	if d.Listed > 0 {
		d.Amount = saturatingSub(d.Listed, d.Credited+d.Ahead)

		return d, Plan
	}

	if d.Amount = c.amount("sheet"); d.Amount > 0 {
		return d, Payout
	}

	d.Reference = d.Invoice
	d.Memo = c.text("memo")

	if d.Amount = c.amount("row"); d.Amount > 0 {
		d.Memo = cmp.Or(d.Memo, d.Reference)

		return d, Payout
	}

	d.Amount = c.amount("pay")
	d.Invoice = cmp.Or(d.Invoice, d.Memo)

	return d, SinglePayment
}

func (c cell) situation(d Debt, command Command) Situation {
	s := Situation{
		Command: command, CanAsk: c.has("terminal"), Yes: c.has("--yes"), IsNamedRound: c.has("--round"),
		AllowSimilar: c.has("--allow-similar"), Taken: map[intent.ID]bool{{byte(c.amount("taken"))}: true},
	}

	if c.has("--paid") {
		s.Answer = SameDebt
	} else if c.has("--pay-again") {
		s.Answer = OtherDebt
	} else if name := c.text("answer-for"); name != "" {
		answers := Answers{}
		answers.Add(OtherDebt, []string{strings.Trim(name, `"`)})
		s.Answer = answers.For(d.Number, d.Invoice)
	}

	return s
}

// A tableRow is a debt, its earlier payments, and the lines of the decision on it.
type tableRow struct {
	line           int
	debt           string
	payments, want []string
}

// decide returns the lines of the decision on a row.
func (r tableRow) decide() []string {
	var payments []*Payment

	for _, text := range r.payments {
		properties := parseCell(text)

		for range max(properties.amount("times"), 1) {
			c := maps.Clone(properties)
			if payments = append(payments, c.payment(payments)); len(c) > 0 {
				return []string{fmt.Sprint("unknown properties: ", c)}
			}
		}
	}

	c := parseCell(r.debt)
	d, command := c.debt(payments)
	s := c.situation(d, command)
	debts := []Debt{d, {Reference: c.text("beside")}}
	showsChecked := c.has("--out")

	for _, p := range payments {
		if p.Open > 0 {
			d.Records = append(d.Records, p.Record)
		}
	}

	payments = slices.DeleteFunc(payments, func(p *Payment) bool { return p.Amount == 0 })

	if len(c) > 0 {
		return []string{fmt.Sprint("unknown properties: ", c)}
	}

	if command == SinglePayment {
		return linesOf(Decide(JudgeOne(d, payments), s))
	}

	h := NewHistory(payments, debts)

	lines := linesOf(Decide(h.Judge(d), s))
	if showsChecked {
		lines = append(lines, fmt.Sprint("checked ", h.Checked(d)))
	}

	return lines
}

func linesOf(d Decision) []string {
	lines := []string{string(d.Action)}
	if d.Action == Pay {
		lines[0] += fmt.Sprint(" ", d.Amount)
	}

	if d.Reason != "" {
		lines[0] += ": " + string(d.Reason)
	}

	if booked := Sum(d.Verdict.Booked); booked > 0 {
		lines = append(lines, fmt.Sprint(booked, " is booked"))
	}

	for _, warning := range d.Warnings {
		lines = append(lines, "warns: "+string(warning))
	}

	return lines
}

func readTable(t *testing.T, path string) (rows []tableRow) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for k, line := range strings.Split(string(text), "\n") {
		if strings.TrimSpace(line) == "" || line[0] == '#' {
			continue
		}

		cells := strings.Split(line, "|")
		if len(cells) != 3 {
			t.Fatalf("%s:%d: got %d cells, want 3", path, k+1, len(cells))
		}

		if line[0] != ' ' {
			rows = append(rows, tableRow{line: k + 1})
		}

		r := &rows[len(rows)-1]
		r.debt += strings.TrimSpace(cells[0])

		if payment := strings.TrimSpace(cells[1]); payment != "" {
			r.payments = append(r.payments, payment)
		}

		if want := strings.TrimSpace(cells[2]); want != "" {
			r.want = append(r.want, want)
		}
	}

	return rows
}

func TestTheTablesHold(t *testing.T) {
	for _, path := range []string{"testdata/names.txt", "testdata/bookings.txt", "testdata/decisions.txt"} {
		for _, r := range readTable(t, path) {
			if got := r.decide(); !slices.Equal(got, r.want) {
				t.Errorf("%s:%d: got %q, want %q", path, r.line, got, r.want)
			}
		}
	}
}
