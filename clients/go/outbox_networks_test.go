package client

import (
	"errors"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAReferenceOfAnotherNetworkStops(t *testing.T) {
	for want, there := range map[string]func(*payer, Sent){
		"it may have been paid there": func(*payer, Sent) {},
		"it was paid there": func(p *payer, sent Sent) {
			p.set(sent.Signed, Settled)
			p.box.node.AwaitProven(t.Context(), p.file, *sent.ID, Settled, nil)
		},
		"it has paid nothing there": func(p *payer, sent Sent) {
			p.set(sent.Signed, Dropped)
			p.set(p.signedElsewhere(func(*intent.Intent) {}), Settled)
			p.pay("rent")
		},
	} {
		old := newPayer(t)
		there(old, old.pay("rent"))
		old.box.Close()

		p := newPayer(t)
		p.file.Name = "successor"
		p.net = p.file.Intents()
		p.dir = old.dir
		p.restart()

		w := p.wish("rent", "1")
		w.RenewUnpaid = true
		w.Corrects = true

		err := p.send(w).Err
		if !errors.Is(err, ErrReferenceConflict) || len(p.known) > 0 ||
			!strings.Contains(err.Error(), "another network, "+old.net.Hash.String()+", and "+want) {
			t.Errorf("got %v and %d intents, want none, and an error that says %q", err, len(p.known), want)
		}

		if got := p.pay("wage"); got.State != Pending {
			t.Errorf("another reference: got %+v, want it pending", got)
		}
	}
}
