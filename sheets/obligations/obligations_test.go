package obligations

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/netting"
)

func TestObligations(t *testing.T) {
	text := "\xef\xbb\xbfdebtor,creditor,amount\r\nA,B,100\nB,C,80\n\n\"C, Inc\",A,5\n\"say \"\"x\"\"\",A,1\nC,A, 90 \nA,A,7"
	var rows int64
	f, err := ReadObligations(strings.NewReader(text), true, func(r, _ int64) { rows = r })
	if err != nil {
		t.Fatal(err)
	}

	// A: -100 +5 +1 +90 = -4; B: +20; C: -10; C, Inc: -5; say "x": -1
	if f.Gross != netting.FromUint64(283) || f.Net() != netting.FromUint64(20) || f.Saving() != "0.929328" {
		t.Fatalf("got gross %s, net %s, saving %s, want 283, 20, 0.929328", f.Gross, f.Net(), f.Saving())
	}
	if rows != 6 || f.Wallets() != 5 || f.Between("A", "B") != netting.FromUint64(100) {
		t.Fatalf("got %d rows, %d wallets, %s from A to B, want 6, 5, 100", rows, f.Wallets(), f.Between("A", "B"))
	}
	loop, err := ReadObligations(strings.NewReader("A,B,9\nB,A,9\n"), false, nil)
	if err != nil {
		t.Fatal(err)
	}
	if loop.Saving() != "1.000000" || loop.Net() != (netting.Int128{}) {
		t.Fatalf("a loop: got saving %s, net %s, want 1.000000, 0", loop.Saving(), loop.Net())
	}
}

func name(prefix string, i int) string { return prefix + strconv.Itoa(i) }

func TestObligationsAgreeWithNet(t *testing.T) {
	c := &netting.Case{}
	var text strings.Builder
	for i := range 500 {
		m := netting.Move{ID: name("t", i), From: name("w", i%17), To: name("w", i*i%19), Asset: "U", Amount: uint64(i),
			Nonce: uint64(i + 1)}
		c.Moves = append(c.Moves, m)
		text.WriteString(m.From + "," + m.To + "," + strconv.Itoa(i) + "\n")
	}

	for i := range 19 {
		c.Balances = append(c.Balances, netting.Balance{Wallet: name("w", i), Asset: "U", Amount: 1 << 40})
	}
	f, err := ReadObligations(strings.NewReader(text.String()), false, nil)
	if err != nil {
		t.Fatal(err)
	}
	o := netting.Net(c)
	if o.Gross[0].Amount != f.Gross {
		t.Fatalf("got gross %s, want %s, as Net has it", f.Gross, o.Gross[0].Amount)
	}
	if o.Net[0].Amount != f.Net() {
		t.Fatalf("got net %s, want %s, as Net has it", f.Net(), o.Net[0].Amount)
	}
}

// endless is a file without end that says one thing over and over.
type endless struct {
	line string
	at   int
}

func (e *endless) Read(b []byte) (int, error) {
	n := copy(b, e.line[e.at:])
	e.at = (e.at + n) % len(e.line)
	return n, nil
}

func TestObligationErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                                     "no rows",
		"debtor,creditor,amount":               "no rows",
		"A,B":                                  "line 1: want three fields",
		"A,B,1\nA,B,1,2":                       "line 2: want three fields",
		"A,B,1.5":                              `line 1: amount "1.5" is not a whole number`,
		"A,B,-1":                               "is not a whole number",
		"A,B,99999999999999999999":             "is more than",
		",B,1":                                 "debtor has 0 bytes",
		"A,\"B,1":                              "a quote is not closed",
		"A,\"B\"x,1":                           "text follows a closing quote",
		"\x00\xff\xfe,,":                       "not UTF-8",
		"A," + strings.Repeat("x", 300) + ",1": "creditor has 300 bytes",
	} {
		_, err := ReadObligations(strings.NewReader(text), false, nil)

		if !errors.Is(err, ErrObligations) || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: got %v, want %s", text, err, want)
		}
	}

	if _, err := ReadObligations(&endless{line: "x"}, false, nil); err == nil || !strings.Contains(err.Error(), "longer than 1024 bytes") {
		t.Errorf("a line without an end: got %v, want longer than 1024 bytes", err)
	}
	o := newObligations(&endless{line: "an account,another account,18446744073709551615\n"}, false)
	o.bytes = MaxObligationBytes - 1<<20 // as if it had read all but the last MiB
	if _, err := o.read(nil); err == nil || !strings.Contains(err.Error(), "more than 1024 MiB") {
		t.Errorf("a list without an end: got %v, want more than 1024 MiB", err)
	}
}

func FuzzObligations(f *testing.F) {
	f.Add("debtor,creditor,amount\nA,B,1\n\"x\"\"y\",B,2\r\n")
	f.Add("A,\"B,1")
	f.Fuzz(func(t *testing.T, text string) {
		flows, err := ReadObligations(strings.NewReader(text), true, nil)
		if err != nil {
			return
		}
		if flows.Net().Cmp(flows.Gross) > 0 || flows.Net().Sign() < 0 {
			t.Fatalf("got net %s, want it from 0 to the gross, %s", flows.Net(), flows.Gross)
		}
	})
}

func FuzzReadDebts(f *testing.F) {
	f.Add("Title\ncreditor;debtor;amount\nA;B;1.200,50 €\nB;a;3\n")
	f.Fuzz(func(t *testing.T, text string) {
		d, err := ReadDebts(strings.NewReader(text), true, nil)
		if err == nil && (d.Flows.Net().Sign() < 0 || d.Flows.Net().Cmp(d.Flows.Gross) > 0) {
			t.Fatalf("got net %s, want it from 0 to the gross, %s", d.Flows.Net(), d.Flows.Gross)
		}
	})
}

// BenchmarkObligations reads the 300,000 rows that must take less than two seconds.
func BenchmarkObligations(b *testing.B) {
	var text strings.Builder
	for i := range 300_000 {
		text.WriteString("wallet-" + strconv.Itoa(i*7919%5003) + ",wallet-" + strconv.Itoa(i*104729%5009) + "," + strconv.Itoa(i) + "\n")
	}
	for b.Loop() {
		if _, err := ReadObligations(strings.NewReader(text.String()), true, nil); err != nil {
			b.Fatal(err)
		}
	}
}

func TestTheReadersAddUpWhateverOtherColumnsSay(t *testing.T) {
	const list = "from,to,amount,status,invoice no\nAnna,Ben,10,settled,7\nAnna,Ben,10,void,7\n"

	if d, err := ReadDebts(strings.NewReader(list), false, nil); err != nil || len(d.Warnings) != 3 {
		t.Errorf("ReadDebts: got %+v, %v, want three warnings", d, err)
	}

	if f, err := ReadObligations(strings.NewReader(list), false, nil); err != nil || f.Gross != netting.FromUint64(20) {
		t.Errorf("ReadObligations: got %+v, %v, want a gross of 20", f, err)
	}
}

func BenchmarkReadDebtsWithReferences(b *testing.B) {
	var list strings.Builder

	list.WriteString("debtor,creditor,amount,reference\n")

	for k := range 500_000 {
		fmt.Fprintf(&list, "Company %d,Company %d,%d.%02d,INV-%d\n", k%997, k%1009, k%9973+1, k%100, k)
	}

	b.ReportAllocs()

	for b.Loop() {
		if _, err := ReadDebts(strings.NewReader(list.String()), false, nil); err != nil {
			b.Fatal(err)
		}
	}
}
