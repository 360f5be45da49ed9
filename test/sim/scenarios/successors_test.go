package scenarios

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"time"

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

// A lapse makes one node deny an ask once upkeep has begun to list what rests in the wallet.
type lapse struct {
	http.RoundTripper

	node     string
	ask      intent.ID
	hasBegun atomic.Bool
}

func (l *lapse) RoundTrip(r *http.Request) (*http.Response, error) {
	if path.Dir(r.URL.Path) == "/api/wallets" {
		l.hasBegun.Store(true)
	}

	if l.hasBegun.Load() && r.URL.Host == l.node && path.Base(r.URL.Path) == l.ask.String() {
		r = r.Clone(r.Context())
		r.URL.Path = "/api/unknown"
	}

	return l.RoundTripper.RoundTrip(r)
}

func TestANodeThatHasMissedAnAskDoesNotEndItsOffer(t *testing.T) {
	inShop(t, func(s *shop) {
		ask := s.listOverWage(0)
		routes := &lapse{RoundTripper: s.call.Transport, node: s.nodes[0].address, ask: ask}

		s.box.Close()
		s.node = must(client.New(s.nodes[0].address, s.archive.address)).WithTransport(routes)
		s.box = must(s.node.OpenOutbox(s.call.Outbox)).WithUpkeep(client.Upkeep{File: s.file, Sign: s.sign})

		defer s.box.Close()

		s.payWage()

		open := s.where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask })
		if len(open) != 1 || open[0].ID == ask {
			t.Errorf("got %d offers, want only the successor", len(open))
		}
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

// A detour lets a function answer requests in the node's place. That reports whether it has.
type detour struct {
	http.RoundTripper

	answer func(http.ResponseWriter, *http.Request) bool
}

func (d *detour) RoundTrip(r *http.Request) (*http.Response, error) {
	if w := httptest.NewRecorder(); d.answer != nil && d.answer(w, r) {
		return w.Result(), nil
	}

	return d.RoundTripper.RoundTrip(r)
}

// storeSuccessor leaves a move with a successor that a full pool has refused. It returns the old ask.
func (s *shop) storeSuccessor() (intent.ID, *detour) {
	routes := &detour{RoundTripper: s.call.Transport}

	s.box.Close()
	s.box = must(s.node.WithTransport(routes).OpenOutbox(s.call.Outbox))
	s.box = s.box.WithUpkeep(client.Upkeep{File: s.file, Sign: s.sign})

	ask := s.listOverWage(0)

	s.beforeAsk = func() { s.meanwhile(func() { s.archive.become(full) }) }
	s.payWage()
	s.meanwhile(func() { s.archive.become(well) })

	return ask, routes
}

func TestAStoredSuccessorDelaysNoPayment(t *testing.T) {
	inShop(t, func(s *shop) {
		_, routes := s.storeSuccessor()
		defer s.box.Close()

		routes.answer = func(w http.ResponseWriter, r *http.Request) bool {
			fmt.Fprint(w, `{"floor": "0", "next": "2", "taken": "01"}`)
			return r.URL.Path == "/api/user/nonce"
		}

		began := time.Now()
		sent := s.submit("tip", func(nonce uint64) (*intent.Intent, error) {
			return s.builder(nonce).Pay(s.net, "1", Money, public(s.bank).String())
		})

		if took := time.Since(began); sent.State != client.Pending || took > time.Second {
			t.Errorf("got %q, %v after %s, want it pending at once", sent.State, sent.Err, took)
		}
	})
}

func TestAStoredSuccessorWaitsForWordOfTheOldAsk(t *testing.T) {
	inShop(t, func(s *shop) {
		ask, routes := s.storeSuccessor()
		defer s.box.Close()

		offers := func() int {
			return len(s.where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask }))
		}

		routes.answer = func(w http.ResponseWriter, r *http.Request) bool {
			w.WriteHeader(http.StatusBadGateway)
			return strings.HasSuffix(r.URL.Path, ask.String())
		}

		s.meanwhile(func() { s.archive.prune(true) })
		s.tip("first")

		if got := offers(); got != 0 {
			t.Errorf("while the old ask may have sold: got %d offers, want none", got)
		}

		routes.answer = nil

		s.tip("second")

		if got := offers(); got != 1 {
			t.Errorf("got %d offers, want 1", got)
		}
	})
}
