package client

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// payAndPrune sees a reference settled in height 1, and restarts at a node that has deleted that.
func (p *payer) payAndPrune() Sent {
	sent := p.pay("rent")
	p.set(sent.Signed, Settled)
	p.box.node.Await(p.t.Context(), *sent.ID, Settled)

	clear(p.states)

	p.refuse = intent.Pruned
	p.absent = Problem{First: 9, Missing: []Gap{{First: 1, Last: 8}}}
	p.restart()

	return sent
}

func TestAKeptReceiptAnswersOnlyForAMissingHeight(t *testing.T) {
	for name, change := range map[string]func(*payer, Sent){
		"":                          func(*payer, Sent) {},
		"the node keeps the height": func(p *payer, _ Sent) { p.absent.Missing[0].First = 2 },
		"the height is undone":      func(p *payer, s Sent) { p.set(s.Signed, Dropped) },
		"its nonce is free":         func(p *payer, _ Sent) { clear(p.nonces) },
		"the receipt is false": func(p *payer, _ Sent) {
			path := p.box.receiptPath(nameOf("rent"))
			text, _ := os.ReadFile(path)
			os.WriteFile(path, bytes.Replace(text, []byte(`"height":1`), []byte(`"height":2`), 1), 0o600)
		},
	} {
		p := newPayer(t)
		sent := p.payAndPrune()
		change(p, sent)

		resumed, _ := p.box.Resume(t.Context())
		repeated, _ := p.submit("rent")
		awaited, err := p.box.node.AwaitProven(t.Context(), p.file, *sent.ID, Settled, nil)

		got := [2]bool{repeated.State == Settled, err == nil && awaited.State == Settled}
		if want := name == ""; got != [2]bool{want, want} {
			t.Errorf("%q: got settled %v from a repeat and a wait, want %t", name, got, want)
		}

		if len(resumed) > 0 && resumed[0].State == Settled {
			t.Errorf("%q: got it settled from a restart, want it left out or unproven", name)
		}
	}
}

func (p *payer) serveEvent(w http.ResponseWriter, r *http.Request) {
	after, _ := strconv.Atoi(r.FormValue("after"))
	if after >= len(p.events) {
		fmt.Fprint(w, `{"events": []}`)
		return
	}

	fmt.Fprintf(w, `{"events": [{"event": "%x"}], "next": "%d"}`, p.events[after].Encode(), after+1)
}

func TestAKeptReceiptNeedsItsSettlementAfterAnUndoing(t *testing.T) {
	for _, settled := range []string{"its header", "another header", "no header that the node shows"} {
		p := newPayer(t)
		kept := p.box.receiptPath(nameOf("rent"))
		id := *p.payAndPrune().ID

		p.box.node.receiptPaths.put(id, kept)
		h, _ := p.box.node.VerifyReceipt(t.Context(), p.file, p.box.node.keptReceipt(id))

		p.generation++
		p.events = map[string][]ledger.Event{
			"its header":     {{Tag: ledger.EventSettled}, {Tag: ledger.EventSettled, Height: 1, Digest: h.Digest()}},
			"another header": {{Tag: ledger.EventDropped, Height: 1, Digest: h.Digest()}, {Tag: ledger.EventSettled, Height: 1}},
		}[settled]

		got := p.pay("rent")
		if want := settled == "its header"; (got.State == Settled) != want || errors.Is(got.Err, ErrUncertain) == want {
			t.Errorf("the vault has settled %s: got %q, %v, want settled: %t", settled, got.State, got.Err, want)
		}
	}
}

func TestAnEqualPaymentDoesNotBorrowASettledOnesReceipt(t *testing.T) {
	p := newPayer(t)
	first := p.pay("first").Signed
	p.set(first, Settled)
	p.box.MarkSettled("first", first)

	clear(p.nonces)
	p.restart()

	if got := p.pay("second"); got.Signed.Sig == first.Sig {
		t.Errorf("got the first payment as %s, want other bytes", got.State)
	}
}

func FuzzKeptReceipt(f *testing.F) {
	f.Add([]byte(`"state":"settled","accepted":{"height":1,"proof":{}}}`))

	f.Fuzz(func(t *testing.T, rest []byte) {
		p := newPayer(t)
		start := `{"id":"` + p.payAndPrune().ID.String() + `",`
		os.WriteFile(p.box.receiptPath(nameOf("rent")), append([]byte(start), rest...), 0o600)

		if got := p.pay("rent"); got.Err == nil {
			t.Errorf("got %+v, want an error", got)
		}
	})
}
