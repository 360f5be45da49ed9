package scenarios

import (
	"encoding/json"
	"net/http"
	"path"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// reconnect opens the shop's outbox anew at some nodes, and returns the text that collects its reports.
func (s *shop) reconnect(routes http.RoundTripper, first string, others ...string) *strings.Builder {
	reports := &strings.Builder{}
	report := func(d client.Displaced) { reports.WriteString(d.String()) }

	s.box.Close()
	s.node = must(client.New(first, others...)).WithTransport(routes)
	s.box = must(s.node.OpenOutbox(s.call.Outbox)).WithUpkeep(client.Upkeep{File: s.file, Sign: s.sign, Report: report})
	s.t.Cleanup(func() { s.box.Close() })

	return reports
}

// interruptMove lets the cancel of a move settle while the shop's node is behind. It returns that node's view.
func (s *shop) interruptMove() *view {
	s.listOverWage(0)

	before := s.clone()

	s.meanwhile(func() { s.archive.become(lagging) })
	s.payWage()
	s.meanwhile(func() { s.archive.become(well) })

	return before
}

func (s *shop) expectOffers(want int) {
	s.t.Helper()

	if got := len(s.where(func(e entry) bool { return e.isPooled() && e.Signed.Kind == intent.Ask })); got != want {
		s.t.Errorf("got %d offers, want %d", got, want)
	}
}

func TestAnOfferEndsWithAReportIfTheReceiptOfItsCancelIsDeleted(t *testing.T) {
	for _, delay := range []time.Duration{0, time.Hour} {
		for _, isSnapshot := range []bool{false, true} {
			inShop(t, func(s *shop) {
				s.interruptMove()
				s.meanwhile(func() {
					s.pass(delay)
					s.archive.prune(isSnapshot)
				})

				reports := s.reconnect(s.call.Transport, s.archive.address)
				s.tip("first")
				s.tip("second")
				s.expectOffers(0)

				if got := reports.String(); strings.Count(got, unprovenCancel) != 1 {
					t.Errorf("after %s, snapshot %t: got %q, want one report of the end", delay, isSnapshot, got)
				}
			})
		}
	}
}

func TestASlowArchiveSavesAnOfferWhoseCancelIsPruned(t *testing.T) {
	inShop(t, func(s *shop) {
		s.interruptMove()
		s.meanwhile(func() {
			s.nodes[0].prune(true)
			s.archive.become(slow)
		})

		s.reconnect(s.call.Transport, s.nodes[0].address, s.archive.address)
		s.tip("tip")
		s.expectOffers(1)
	})
}

func TestAMoveOutlastsANodeThatHasMissedItsCancel(t *testing.T) {
	inShop(t, func(s *shop) {
		before := s.interruptMove()
		s.meanwhile(func() {
			s.pass(time.Hour)
			s.archive.frozen = before
		})

		s.tip("first")
		s.meanwhile(func() { s.archive.become(well) })
		s.tip("second")
		s.expectOffers(1)
	})
}

func TestOneNodeThatCallsAnAskStalledDoesNotEndItsOffer(t *testing.T) {
	inShop(t, func(s *shop) {
		ask := s.listOverWage(0)
		stalled := must(s.node.Intent(s.ctx, ask))
		stalled.Pending = &client.Reason{Stalled: true}

		routes := &detour{RoundTripper: s.call.Transport, answer: func(w http.ResponseWriter, r *http.Request) bool {
			must(0, json.NewEncoder(w).Encode(stalled))
			return r.URL.Host == s.nodes[0].address && path.Base(r.URL.Path) == ask.String()
		}}

		s.reconnect(routes, s.nodes[0].address, s.archive.address)
		s.payWage()
		s.expectOffers(1)
	})
}

func TestOnlyItsUsersCancelEndsAnOfferAtANodeThatIsBehind(t *testing.T) {
	for isOfMove, want := range map[bool]int{true: 1, false: 0} {
		inShop(t, func(s *shop) {
			ask := s.find(s.listOverWage(0)).Signed

			cancel := must(s.builder(ask.Nonce).Cancel(s.net, ask.Nonce))
			if isOfMove {
				cancel.Expires--
			}

			s.meanwhile(func() {
				s.archive.become(stuck)
				s.archive.frozen.add(must(cancel.ID(s.net)), must(s.sign(cancel)))
				s.pass(time.Hour)
			})

			s.payWage()
			s.meanwhile(func() { s.archive.become(well) })
			s.payWage()
			s.tip("tip")
			s.expectOffers(want)
		})
	}
}
