package client

import (
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/internal/drafted"
	"github.com/phantom-paradox/paradox/intent"
)

// resumedByOlderReleases counts the records without a reference that Outbox.Resume of 0.4.0 to 0.7.0 sends.
func (p *payer) resumedByOlderReleases() (count int) {
	files, _ := fs.Glob(os.DirFS(p.dir), "*.open")
	for _, file := range files {
		if _, err := os.Stat(filepath.Join(p.dir, strings.TrimSuffix(file, ".open")+".foreign")); err != nil {
			count++
		}
	}

	return count
}

func TestNoReleaseResumesARefusedPayment(t *testing.T) {
	p := newPayer(t)
	expect := func(when string, want int) {
		if got := p.resumedByOlderReleases(); got != want {
			t.Fatalf("%s: got %d records to resume, want %d", when, got, want)
		}
	}

	p.refuse = intent.NoEntry
	p.pay("")
	expect("after a refusal", 0)

	marks, _ := fs.Glob(os.DirFS(p.dir), "*.foreign")
	os.Remove(filepath.Join(p.dir, marks[0]))
	p.restart()
	p.box.Resume(t.Context())
	expect("after a start on the files of 0.8.0", 0)

	p.lose = true
	p.pay("")
	expect("after a repeat without an answer", 1)
}

// submit is pay through [Outbox.Submit]. after runs once the payment is drafted.
func (p *payer) submit(reference string, after func()) (*Result, error) {
	w := p.wish(reference, "1")

	return p.box.Submit(p.t.Context(), reference, w.Wallet, w.Signer, func(nonce uint64) (*intent.Signed, error) {
		defer after()

		i, _ := w.Draft(nonce)

		return w.Sign(i)
	})
}

func TestSubmitNeedsOnlyNoncesAndSubmissions(t *testing.T) {
	for wantID, after := range map[bool]func(){true: func() {}, false: func() { drafted.Remember(nil) }} {
		p := newPayer(t)
		p.other = true
		p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/api/user/nonce" || r.Method == http.MethodPost {
				p.serve(w, r)
			} else {
				http.NotFound(w, r)
			}
		})

		for count := 1; count <= 2; count++ {
			got, err := p.submit("", after)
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

	if got, err := p.submit("", func() { drafted.Remember(nil) }); !errors.Is(err, ErrUncertain) {
		t.Errorf("got %+v, %v, want %v", got, err, ErrUncertain)
	}
}
