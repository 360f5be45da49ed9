package client

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// lagging makes a payer's node one of a network with that value of prompt_sessions. It refuses the first list as
// unknown_session, and calls after before it gets the second. lagging returns the number of lists so far.
func (p *payer) lagging(prompt int, after func()) *int {
	lists := new(int)

	node := clientOf(p.t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/api/network":
			fmt.Fprintf(w, `{"parameters":{"prompt_sessions":%d}}`, prompt)
			return
		case "/api/intents":
			*lists++

			p.refuse = ""

			switch *lists {
			case 1:
				p.refuse = intent.UnknownSession
			case 2:
				after()
			}
		}

		p.serve(w, r)
	})
	p.box.node = node

	return lists
}

func TestOnlyWithPromptSessionsIsALackingSessionWaitedFor(t *testing.T) {
	for prompt, want := range []Result{{Code: intent.UnknownSession}, {State: Pending}} {
		p := newPayer(t)
		lists := p.lagging(prompt, func() {})

		if got := p.pay("prize"); got.Err != nil || got.Code != want.Code || got.State != want.State || *lists != prompt+1 {
			t.Errorf("got %+v after %d lists, want %+v after %d", got, *lists, want, prompt+1)
		}
	}
}

func TestARefusalIsNotFinalIfTheAnswerToItsRepetitionIsLost(t *testing.T) {
	p := newPayer(t)
	p.lagging(1, func() { p.lose = true })

	if got := p.pay("prize"); !errors.Is(got.Err, ErrUncertain) {
		t.Fatalf("got %+v, want %v", got, ErrUncertain)
	}

	if got := p.pay("prize"); got.State != Pending || !got.Resumed || got.Signed.Sig != p.lost[0].Sig {
		t.Errorf("the next call: got %+v, want it to continue the lost payment", got)
	}
}
