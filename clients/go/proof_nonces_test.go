package client

import (
	"encoding/json"
	"net/http"
	"path"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
)

func TestASearchForANonceCountsRows(t *testing.T) {
	const emptyPages = 1100

	for name, c := range map[string]struct {
		step, pages int
		want        outboxstate.Proof
	}{
		"many empty pages":      {1, emptyPages + 1, outboxstate.OwnReceipt},
		"a cursor that repeats": {0, 2, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			own := p.pay("prize").Signed
			p.set(own, Settled)

			pages := 0
			p.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
				if path.Base(r.URL.Path) == "history" {
					if pages++; pages <= emptyPages {
						json.NewEncoder(w).Encode(History{Next: strconv.Itoa(emptyPages - pages*c.step)})
						return
					}
				}

				p.serve(w, r)
			})

			got := p.box.node.newProver(p.file).userOf(t.Context(), "", &own.Intent).receipt()
			if got != c.want || pages != c.pages {
				t.Errorf("%s: got %q after %d pages, want %q after %d", name, got, pages, c.want, c.pages)
			}
		})
	}
}
