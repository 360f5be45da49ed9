package client

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// submit is pay through [Outbox.Submit].
func (p *payer) submit(reference string) (*Result, error) {
	w := p.wish(reference, "1")

	return p.box.Submit(p.t.Context(), reference, w.Wallet, w.Signer, func(nonce uint64) (*intent.Signed, error) {
		i, _ := w.Draft(nonce)

		return w.Sign(i)
	})
}

func TestSubmitNeedsOnlyNoncesAndSubmissions(t *testing.T) {
	for _, wantID := range []bool{true, false} {
		p := newPayer(t)
		if wantID {
			p.box = p.box.WithUpkeep(Upkeep{File: p.file, Sign: p.wish("", "1").Sign})
		}

		p.other = true
		p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/user/nonce" || r.Method == http.MethodPost {
				p.serve(w, r)
			} else {
				http.NotFound(w, r)
			}
		})

		for count := 1; count <= 2; count++ {
			got, err := p.submit(fmt.Sprint("order ", count))
			if err != nil || got.State != Pending || len(p.states) != count {
				t.Fatalf("got %+v, %v and %d payments, want %d pending", got, err, len(p.states), count)
			}

			if (got.ID != nil) != wantID || (wantID && p.known[*got.ID] == nil) {
				t.Errorf("got the id %v, want the true one: %t, and otherwise none", got.ID, wantID)
			}
		}
	}
}

func TestSubmitIsUncertainWhileItCannotReadTheNetwork(t *testing.T) {
	p := newPayer(t)
	p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "network") {
			w.WriteHeader(http.StatusBadGateway)
		} else {
			p.serve(w, r)
		}
	})

	if got, err := p.submit("order"); !errors.Is(err, ErrUncertain) {
		t.Errorf("got %+v, %v, want %v", got, err, ErrUncertain)
	}
}
