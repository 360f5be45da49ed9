package lives

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// tip pays the bank. Like any payment, that continues an unfinished move.
func (s *shop) tip(reference string) {
	s.submit(reference, func(nonce uint64) (*intent.Intent, error) {
		return s.builder(nonce).Pay(s.net, "1", Money, public(s.bank).String())
	})
	s.meanwhile(s.release)
}

func TestANodeThatIsBehindEndsNoOffer(t *testing.T) {
	inShop(t, func(s *shop) {
		ask := s.listOverWage(0)
		before := s.clone()

		s.beforeAsk = func() { s.meanwhile(func() { s.archive.frozen = before }) }
		s.payWage()
		s.meanwhile(func() { s.archive.become(well) })

		s.tip("tip")
		s.payWage()
		s.expect(1, ask)
	})
}

func TestAStoredSuccessorOutlivesTheReceiptOfItsCancel(t *testing.T) {
	inShop(t, func(s *shop) {
		s.listOverWage(0)

		s.beforeAsk = func() { s.meanwhile(func() { s.archive.become(full) }) }
		s.payWage()
		s.meanwhile(func() {
			s.archive.become(well)
			s.archive.prune(true)
		})

		s.tip("tip")

		if got := s.where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask }); len(got) != 1 {
			t.Errorf("got %d offers, want 1", len(got))
		}
	})
}

// A gap shows the first nonce as unused once it is open, and so refuses every successor.
type gap struct {
	http.RoundTripper

	isOpen bool
}

func (g *gap) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()

	switch {
	case g.isOpen && r.URL.Path == "/api/user/nonce":
		fmt.Fprint(w, `{"floor": "0", "next": "1", "taken": "01"}`)
	case g.isOpen && r.Method == http.MethodPost:
		fmt.Fprintf(w, `{"results": [{"code": %q}]}`, intent.NonceOutOfWindow)
	default:
		return g.RoundTripper.RoundTrip(r)
	}

	return w.Result(), nil
}

func TestAnUnusedNonceBelowItEndsAnOfferWithAReport(t *testing.T) {
	inShop(t, func(s *shop) {
		var reports []string

		report := func(d client.Displaced) { reports = append(reports, d.String()) }
		routes := &gap{RoundTripper: s.call.Transport}

		s.box.Close()
		s.box = must(s.node.WithTransport(routes).OpenOutbox(s.call.Outbox))
		s.box = s.box.WithUpkeep(client.Upkeep{File: s.file, Sign: s.sign, Report: report})

		defer s.box.Close()

		s.tip("first")
		s.listOverWage(0)

		s.beforeAsk = func() { routes.isOpen = true }
		s.payWage()

		if len(reports) != 1 || !strings.Contains(reports[0], "has ended: the node refuses it as nonce_out_of_window") {
			t.Errorf("got %q, want the end of the offer", reports)
		}
	})
}
