package clearing

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// decideInstalment returns what pay --reference would do in a home.
func (m mishap) decideInstalment(home int, b *bill, amount uint64) (paid.Action, error) {
	s := m.sources(m.homes[home], m.firm.address, func(*http.Request) {})
	part := paid.Transfer{To: m.firm.supplier, Mint: s.Network.Mints[0].Mint, Amount: amount * unit}
	known := must(s.ReadPayee(m.t.Context(), part.To))

	v, err := known.JudgeOne(m.t.Context(), paid.Debt{Transfer: part, Reference: b.Number, Invoice: b.Number})
	if err != nil {
		return "", err
	}

	return paid.Decide(v, paid.Situation{Command: paid.SinglePayment}).Action, nil
}

func TestAHomeWithoutTheRecordLearnsTheRestFromItsSheet(t *testing.T) {
	for _, pays := range []uint64{20, 60, 100} {
		withMishap(t, func(m mishap) {
			b := m.bill(100)
			r := m.planFor(b, 0)
			r.Debts[0].Pays = pays * unit
			m.takePlan(r)

			for home := range m.homes { // The second home finds the row paid.
				m.payIn(home)

				for amount, want := range map[uint64]paid.Action{100 - pays: paid.Pay, 101 - pays: paid.Stop} {
					if got := must(m.decideInstalment(home, b, amount)); got != want {
						m.t.Errorf("%d after %d in home %d: got %s, want %s", amount, pays, home, got, want)
					}
				}
			}

			path := filepath.Join(m.homes[0], m.firm.address.String(), "sheets", r.ID+".json")
			must(path, os.WriteFile(path, []byte("{"), 0o600))

			if _, err := m.decideInstalment(0, b, 1); err == nil || !strings.Contains(err.Error(), path) {
				m.t.Errorf("got %v, want an error that names the damaged file", err)
			}
		})
	}
}

func TestASheetThatIsReadLateDoesNotReopenItsRest(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(100)
		r := m.planFor(b, 0)
		r.Debts[0].Pays = 60 * unit
		m.takePlan(r)
		m.payIn(0)

		first := m.firm.sheet
		m.firm.sheet = fmt.Sprintf("to,amount,reference,on top of\n%s,40,clr-0123456789abcdef-1 %s,%s",
			m.firm.supplier, b.Number, r.Debts[0].marks(60*unit))
		m.bills["clr-0123456789abcdef-1 "+b.Number] = b
		b.expected = b.Total
		m.payIn(0)

		m.firm.sheet = first
		m.payIn(1)

		if got := must(m.decideInstalment(1, b, 40)); got != paid.Stop {
			m.t.Errorf("40 after rounds of 60 and 40: got %s, want stop", got)
		}
	})
}

func TestEachRowOfASheetHasWhatIsOwedOfItsWholeInvoice(t *testing.T) {
	r := must(readMapped("--debtor A", "Vendor,Invoice No,Due Date,Amount\nB,N1,May,30\nB,N1,June,70\nB,CN1,,-5"))

	if got := string(r.Sheets(noNames)[r.Debts[0].Debtor]); strings.Count(got, ",N1,95,") != 2 {
		t.Errorf("got\n%s\nwant two rows of which 95 was owed", got)
	}
}

// The second plan cannot see the first round's payment of 3, which only the payer's home remembers.
func TestAPayoutDoesNotTakeANewCreditNoteForABookedPayment(t *testing.T) {
	for _, c := range []struct {
		name, firstNote, open, secondNote string
		want                              int
	}{
		{name: "a new note", open: "10", secondNote: "-3,CN-1", want: 3},
		{name: "a new note after a booked one", firstNote: "-3,CN-1", open: "7", secondNote: "-3,CN-2", want: 3},
		{name: "a booked payment", open: "7", want: 10},
		{name: "a booked payment and the old note", firstNote: "-3,CN-1", open: "7", secondNote: "-3,CN-1", want: 7},
	} {
		withMishap(t, func(m mishap) {
			b := m.bill(10)
			plan := func(name, open, note string) *Round {
				parties := fmt.Sprintf("%s,%s,", m.firm.address, m.firm.supplier)

				list := numbered + parties + open + "," + b.Number
				if note != "" {
					list += "\n" + parties + note
				}

				o := Options{Network: m.node.net, Mint: m.node.net.Mints[0].Symbol, Name: name}

				return newBooks().match(must(readWith(o, "", list)))
			}
			pay := func(r *Round) {
				must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))
				m.takePlan(r)
				m.payIn(0)
				m.enterPayments()
			}

			first := plan("first", "10", c.firstNote)
			first.Debts[0].Pays = 3 * unit
			pay(first)
			pay(plan("second", c.open, c.secondNote))

			if b.received != c.want {
				m.t.Errorf("%s: got %d paid, want %d", c.name, b.received, c.want)
			}
		})
	}
}

const withPaidColumn = "Contact,Invoice No,Open Balance,Total,Amount Paid\n"

func TestAColumnOfPaidAmountsProvesABookingBesideANewCreditNote(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)

		for k, cells := range []string{"10,10,0", "7,10,3"} {
			list := fmt.Sprintf(withPaidColumn+"%s,%s,%s\n%[1]s,CN-%[4]d,-3,,",
				m.firm.supplier, b.Number, cells, k+1)
			m.planAndPay(k, "[1.csv]\n--debtor "+m.firm.address.String(), list, nil)
		}

		if b.received != 7 {
			m.t.Errorf("got %d paid, want 7", b.received)
		}
	})
}

func TestASmallerPaidAmountProvesNoBookingBesideANewCreditNote(t *testing.T) {
	for cells, note := range map[string]int{"9,10,1": 2, "8,10,2": 1, "8,10,1": 1, "9,9,0": 2} {
		withMishap(t, func(m mishap) {
			b := m.bill(10)
			invoice := fmt.Sprintf("%s%s,%s,", withPaidColumn, m.firm.supplier, b.Number)

			for k, list := range []string{
				invoice + "10,10,0",
				fmt.Sprintf("%s%s\n%s,CN-1,-%d,,", invoice, cells, m.firm.supplier, note),
			} {
				m.planAndPay(k, "[1.csv]\n--debtor "+m.firm.address.String(), list, nil)
			}

			if b.received != 3 {
				m.t.Errorf("%s and a note of %d: got %d paid, want only the first 3", cells, note, b.received)
			}
		})
	}
}

func TestAnOldPaidAmountProvesNoBookingBesideANewCreditNote(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)

		for k, cells := range []string{"10,13,3", "7,10,3"} { // Only the total falls.
			list := fmt.Sprintf(withPaidColumn+"%s,%s,%s\n%[1]s,CN-%[4]d,-3,,", m.firm.supplier, b.Number, cells, k+1)
			m.planAndPay(k, "[1.csv]\n--debtor "+m.firm.address.String(), list, nil)
		}

		if b.received != 3 {
			m.t.Errorf("got %d paid, want only the first 3", b.received)
		}
	})
}

func TestADamagedRecordDoesNotHideANewCreditNote(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		parties := fmt.Sprintf("%s,%s,", m.firm.address, m.firm.supplier)
		list := numbered + parties + "10," + b.Number

		m.planAndPay(0, "", list, nil)
		m.planAndPay(1, "", list+"\n"+parties+"-3,CN-1", m.damageRecord)

		if b.received != 3 {
			m.t.Errorf("got %d paid, want only the first 3", b.received)
		}
	})
}

func TestALowerTotalProvesNoBookingBesideANewCreditNote(t *testing.T) {
	for _, second := range []string{"7,7,0", "7,8,1"} {
		withMishap(t, func(m mishap) {
			b := m.bill(10)

			for k, cells := range []string{"10,10,0", second} {
				list := fmt.Sprintf(withPaidColumn+"%s,%s,%s\n%[1]s,CN-%[4]d,-3,,", m.firm.supplier, b.Number, cells, k+1)
				m.planAndPay(k, "[1.csv]\n--debtor "+m.firm.address.String(), list, nil)
			}

			if b.received != 3 {
				m.t.Errorf("%s: got %d paid, want only the first 3", second, b.received)
			}
		})
	}
}

// Two rounds pay 3 each. The last plan sees only the second payment, and the books have booked one.
func TestOneRiseOfThePaidAmountProvesOnlyOneBooking(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		pay := func(round int, planner, cells string) {
			o := Options{Network: m.node.net, Mint: m.node.net.Mints[0].Symbol, Name: fmt.Sprint("round-", round)}
			list := fmt.Sprintf(withPaidColumn+"%s,%s,%s", m.firm.supplier, b.Number, cells)
			r := must(readWith(o, "[1.csv]\n--debtor "+m.firm.address.String(), list))

			must(r.Follow(m.t.Context(), func(wallet intent.Key, _ *paymenthistory.Rounds) paymenthistory.Sources {
				return m.sources(planner, wallet, func(*http.Request) {})
			}, paymenthistory.NewRounds(m.homes[0], m.node.net)))

			if round < 2 {
				r.Debts[0].Pays = 3 * unit
			}

			must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))
			m.takePlan(r)
			m.payIn(0)
			m.enterPayments()
		}

		pay(0, m.homes[0], "10,13,3")
		m.pruneAll()

		pruned := m.node.pruned
		m.node.pruned = 0

		pay(1, m.homes[0], "10,13,3")

		m.node.pruned = pruned
		pay(2, m.homes[1], "7,13,6\n"+m.firm.supplier.String()+",CN-1,-3,,")

		if b.received != 6 {
			m.t.Errorf("got %d paid, want only the first 6", b.received)
		}
	})
}

func TestASheetShowsANewCreditNoteToAHomeWithoutItsRecord(t *testing.T) {
	for _, c := range []struct {
		name, firstNote, cells, secondNote string
		want                               int
	}{
		{name: "a new note", cells: "10,10,0", secondNote: "CN-1,-3", want: 3},
		{name: "a new note without a number", cells: "10,10,0", secondNote: "Rebate,-3", want: 3},
		{name: "a new note after a booked one", firstNote: "CN-1,-3", cells: "7,10,0", secondNote: "CN-2,-3", want: 3},
		{name: "a new note and a bank payment", cells: "9,10,1", secondNote: "CN-1,-2", want: 3},
		{name: "a booked payment", cells: "7,10,3", want: 10},
		{name: "a booked payment and the old note", firstNote: "CN-1,-3", cells: "7,,", secondNote: "CN-1,-3", want: 7},
		{name: "a proven booking and another note", firstNote: "CN-1,-3", cells: "7,10,3", secondNote: "CN-2,-3", want: 7},
	} {
		withMishap(t, func(m mishap) {
			b := m.bill(10)
			mapping := "[1.csv]\n--debtor " + m.firm.address.String()
			list := func(cells, note string) string {
				rows := fmt.Sprintf("%s%s,%s,%s", withPaidColumn, m.firm.supplier, b.Number, cells)
				if note != "" {
					rows += fmt.Sprintf("\n%s,%s,,", m.firm.supplier, note)
				}

				return rows
			}

			m.planAndPay(0, mapping, list("10,10,0", c.firstNote), nil)
			m.planAndPay(1, mapping, list(c.cells, c.secondNote), m.removeRecord)

			if b.received != c.want {
				m.t.Errorf("%s: got %d paid, want %d", c.name, b.received, c.want)
			}
		})
	}
}

func TestADamagedCellDoesNotHideANewCreditNote(t *testing.T) {
	for _, damaged := range []string{"3000000", "cn-1 3E+06 0"} {
		withMishap(t, func(m mishap) {
			b := m.bill(10)
			parties := fmt.Sprintf("%s,%s,", m.firm.address, m.firm.supplier)
			list := numbered + parties + "10," + b.Number
			m.planAndPay(0, "", list, nil)

			o := Options{Network: m.node.net, Mint: m.node.net.Mints[0].Symbol, Name: "second"}
			m.takePlan(newBooks().match(must(readWith(o, "", list+"\n"+parties+"-3,CN-1"))))

			before, _, hasCell := strings.Cut(m.firm.sheet, "cn-1 3000000 0")
			m.firm.sheet = before + damaged
			m.payIn(0)
			m.enterPayments()

			if !hasCell || b.received != 3 {
				m.t.Errorf("got %d paid by\n%s\nwant only the first 3, and %q as the last cell", b.received, m.firm.sheet, damaged)
			}
		})
	}
}

// planAndPay plans a list without seeing any payment, stores the record, runs meanwhile if it is set, and pays.
// Round 0 pays only 3.
func (m mishap) planAndPay(round int, mapping, list string, meanwhile func(*Round)) {
	o := Options{Network: m.node.net, Mint: m.node.net.Mints[0].Symbol, Name: fmt.Sprint("round-", round)}

	r := newBooks().match(must(readWith(o, mapping, list)))
	if round == 0 {
		r.Debts[0].Pays = 3 * unit
	}

	must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))

	if meanwhile != nil {
		meanwhile(r)
	}

	m.takePlan(r)
	m.payIn(0)
	m.enterPayments()
}

func (m mishap) recordPath(r *Round) string {
	return filepath.Join(m.homes[0], "rounds", m.node.net.Hash.String(), r.ID+".json")
}

func (m mishap) damageRecord(r *Round) { must(r, os.WriteFile(m.recordPath(r), nil, 0o600)) }

func (m mishap) removeRecord(r *Round) { must(r, os.Remove(m.recordPath(r))) }

func TestADamagedRecordOfItsRoundDoesNotStopAFirstPayout(t *testing.T) {
	withMishap(t, func(m mishap) {
		b := m.bill(10)
		r := m.planFor(b, 0)

		must(r, paymenthistory.NewRounds(m.homes[0], m.node.net).Store(r.Record()))
		m.damageRecord(r)

		m.payIn(0)
		m.wantPaidOnce(b)
	})
}
