package client

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestARestartSendsOnlyWhatIsUncertain(t *testing.T) {
	for steps, want := range map[string]Result{
		"lost":                  {State: Pending},
		"refused lost":          {State: Pending},
		"lost down":             {State: Pending},
		"refused":               {},
		"refused refused":       {},
		"lost refused":          {},
		"lost refused-resume":   {},
		"taken":                 {Code: NotResumed},
		"lost unmarked":         {Code: NotResumed},
		"refused unmarked lost": {State: Pending},
		"refused sent-by-0.10":  {},
	} {
		p := newPayer(t)
		note := filepath.Join(p.dir, nameOf("rent")+refusedSuffix)

		for step := range strings.FieldsSeq(steps) {
			p.lose = step == "lost"
			p.refuse = map[bool]intent.Code{true: intent.PoolFull}[strings.HasPrefix(step, "refused")]

			switch step {
			case "unmarked": // 0.10.0 stores a refused reference like an uncertain one.
				os.RemoveAll(filepath.Join(p.dir, marksDir))
				os.Remove(note)
			case "sent-by-0.10":
				os.Remove(note)
			case "refused-resume":
				p.box.Resume(t.Context())
			case "down":
				p.box.node.http.Transport = &closingPort{isClosed: true}
				fallthrough
			default:
				p.pay("rent")
			}

			p.restart()
		}

		p.refuse = ""
		clear(p.states)
		clear(p.nonces)

		results, err := p.box.Resume(t.Context())
		got := append(results, Result{})[0]

		if err != nil || got.State != want.State || got.Code != want.Code || (len(p.states) > 0) != (want.State != "") {
			t.Errorf("%s: got %+v, %v and %d intents at the node, want %+v", steps, results, err, len(p.states), want)
		}

		if got := p.pay("rent"); got.State != Pending || len(p.states) != 1 {
			t.Errorf("%s, and then the repeat: got %+v and %d payments, want 1", steps, got, len(p.states))
		}
	}
}

func TestARestartListsWhatANodeHasWithoutSendingIt(t *testing.T) {
	p := newPayer(t)
	sent := p.pay("rent")
	p.restart()
	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			t.Error("got a submission, want none")
		}

		p.serve(w, r)
	})

	for _, want := range []State{Pending, Settled} {
		p.set(sent.Signed, want)

		if got, err := p.box.Resume(t.Context()); err != nil || len(got) != 1 || got[0].State != want {
			t.Errorf("got %+v, %v, want it %s", got, err, want)
		}
	}
}

func TestARestartSendsNoAskThatItsUserHasCancelled(t *testing.T) {
	p := newPayer(t)
	p.lose = true
	ask := p.listCup("cup").Signed
	p.box.EndOffer(ask.From, ask.Nonce)
	p.restart()

	if got, err := p.box.Resume(t.Context()); len(got) > 0 || err != nil {
		t.Errorf("got %+v, %v, want nothing sent", got, err)
	}
}
