package client

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
)

// resumeAndCount restarts, and returns the results of Resume and the number of its requests about intents.
func (p *payer) resumeAndCount() (results []Result, requests int) {
	p.reopen(OutboxOptions{}, func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/api/intents") {
			requests++
		}

		p.serve(w, r)
	}, "node")

	results, err := p.box.Resume(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}

	return results, requests
}

func TestARestartDoesNotWorkOnEndedReferences(t *testing.T) {
	settle := func(p *payer) Sent {
		sent := p.pay("rent")
		p.set(sent.Signed, Settled)

		return sent
	}

	for name, end := range map[string]func(*payer){
		"a wait has seen it settled": func(p *payer) {
			p.box.node.AwaitProven(t.Context(), p.file, *settle(p).ID, Settled, nil)
		},
		"a restart has seen it settled": func(p *payer) { settle(p); p.resumeAndCount() },
		"Submit has seen it settled":    func(p *payer) { settle(p); p.submit("rent") },
		"it is refused":                 func(p *payer) { p.refuse = intent.NoEntry; p.pay("rent") },
		"a restart has seen it expired": func(p *payer) {
			p.now = p.now.Add(-24 * time.Hour)
			p.set(p.pay("rent").Signed, Dropped)
			p.resumeAndCount()
		},
	} {
		p := newPayer(t)
		end(p)

		for _, index := range []string{"kept", "kept", "deleted"} {
			if index == "deleted" {
				os.RemoveAll(filepath.Join(p.dir, "index"))
			}

			if results, requests := p.resumeAndCount(); len(results) > 0 || requests > 0 {
				t.Errorf("%s, index %s: got %+v and %d requests, want none", name, index, results, requests)
			}
		}

		if open, err := p.box.findFiles(dirindex.Open); len(open) > 0 || err != nil {
			t.Errorf("%s: got the open files %v, %v, want none", name, open, err)
		}
	}
}

func TestARestartTakesEndedReferencesOffItsList(t *testing.T) {
	p := newPayer(t)
	p.resumeAndCount()

	for k := range 3 {
		p.refuse = map[int]intent.Code{1: intent.NoEntry}[k]
		p.pay(fmt.Sprint("order ", k))
	}

	p.box.Forget("order 2")
	p.resumeAndCount()
	p.restart()

	if got, _ := p.box.findFiles(dirindex.Open); !slices.Equal(got, []string{nameOf("order 0") + keptSuffix}) {
		t.Errorf("got the open files %v, want that of the pending order", got)
	}
}

func TestARestartSendsAnEndedReferenceWhoseRepeatWasUncertain(t *testing.T) {
	for name, end := range map[string]func(*payer){
		"refused": func(p *payer) { p.refuse = intent.PoolFull; p.pay("rent"); p.refuse = "" },
		"undone": func(p *payer) {
			p.set(p.pay("rent").Signed, Settled)
			p.resumeAndCount()
			os.Chtimes(p.box.receiptPath(nameOf("rent")), time.Time{}, p.now.Add(-time.Minute))
			clear(p.states)
			clear(p.nonces)
		},
	} {
		p := newPayer(t)
		end(p)
		p.resumeAndCount()

		p.lose = true
		p.pay("rent")

		if got, _ := p.resumeAndCount(); len(got) != 1 || got[0].State != Pending {
			t.Errorf("%s: got %+v, want it pending", name, got)
		}
	}
}

func TestAReceiptFromBeforeARepeatEndsNoReference(t *testing.T) {
	for _, isAnswerLost := range []bool{false, true} {
		p := newPayer(t)
		sent := p.pay("rent")
		p.set(sent.Signed, Settled)
		p.box.node.AwaitProven(t.Context(), p.file, *sent.ID, Settled, nil)

		// The height is undone, and the repeat comes a minute after the receipt.
		os.Chtimes(filepath.Join(p.dir, markFile(nameOf("rent"))), time.Time{}, p.now.Add(-2*time.Minute))
		os.Chtimes(p.box.receiptPath(nameOf("rent")), time.Time{}, p.now.Add(-time.Minute))
		clear(p.states)
		clear(p.nonces)

		p.lose = isAnswerLost
		p.pay("rent")

		if got, _ := p.resumeAndCount(); len(got) != 1 || got[0].State != Pending {
			t.Errorf("answer lost %t: got %+v, want it pending", isAnswerLost, got)
		}
	}
}

func TestAFalseReceiptEndsNoReference(t *testing.T) {
	p := newPayer(t)
	sent := p.pay("rent")

	claim := p.status(*sent.ID)
	claim.State = Settled
	claim.Accepted = &Acceptance{Height: 1, Proof: []byte("{}")}
	p.box.node.keepReceipt(claim, false)

	if got, _ := p.resumeAndCount(); len(got) != 1 || got[0].State != Pending {
		t.Errorf("got %+v, want it pending", got)
	}
}

func TestARestartListsAReferenceThatIsUndone(t *testing.T) {
	for _, restarts := range []int{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			sent := p.pay("rent")
			p.set(sent.Signed, Settled)
			p.box.node.AwaitProven(t.Context(), p.file, *sent.ID, Settled, nil)

			for range restarts {
				p.resumeAndCount()
			}

			p.box.MarkSettled("rent", sent.Signed)
			os.Chtimes(filepath.Join(p.dir, markFile(nameOf("rent"))), time.Now(), time.Now()) // The time is virtual.
			p.undo("rent")
			p.recheckAt("rent", "well")

			if got, _ := p.resumeAndCount(); len(got) != 1 || got[0].Code != NotResumed {
				t.Errorf("after %d restarts: got %+v, want the code %s", restarts, got, NotResumed)
			}
		})
	}
}

func TestAReferenceIsOnTheListBeforeItsMarkOpensItAgain(t *testing.T) {
	p := newPayer(t)
	p.set(p.pay("rent").Signed, Settled)
	p.resumeAndCount()
	p.resumeAndCount()

	r, _ := p.box.find("rent")
	r.attempts = nil // The writing of the mark panics, which stands for a kill.

	func() {
		defer func() { _ = recover() }()

		p.box.writeMark(r, outboxstate.Uncertain)
	}()

	p.restart()

	if got, err := p.box.findFiles(dirindex.Open); len(got) != 1 {
		t.Errorf("got the open files %v, %v, want one", got, err)
	}
}
