package node

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func withTokensInBothClients(t *testing.T, test func(*sequence)) {
	t.Helper()
	t.Parallel()

	for language, newDevice := range map[string]deviceMaker{"go": newGoDevice, "js": newJSDevice} {
		t.Run(language, func(t *testing.T) {
			s := newSequence(t, "plain"+withTokens, newDevice)
			s.stockTokens()
			test(s)
		})
	}
}

// wantText checks that the first node's answer to a path has some texts.
func (s *sequence) wantText(path string, texts ...string) {
	s.t.Helper()

	request, err := http.NewRequestWithContext(s.context(), http.MethodGet, s.apis[0].Load().String()+path, nil)
	s.check(err)

	request.Close = true
	answer, err := http.DefaultClient.Do(request)
	s.check(err)

	defer answer.Body.Close()

	got, err := io.ReadAll(answer.Body)
	s.check(err)

	for _, want := range texts {
		if !strings.Contains(string(got), want) {
			s.t.Fatalf("%s: got %s, want %s in it", path, got, want)
		}
	}
}

func TestAnOfferKeepsItsFirstID(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[loner][0]
		ask := order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot, Reference: "lot"}
		id := s.must(s.call(loner, ask)).ID
		wantState := func(want client.State) {
			s.wantOffer(loner, id, want)

			for _, r := range []reply{s.devices[0][0](order{Do: "status", ID: id}), d(ask)} {
				if r.ID != id || r.State != want {
					s.t.Fatalf("got %v, %s as %s, want %s as %s", r, r.ID, r.State, id, want)
				}
			}
		}

		waited := make(chan reply, 1)

		go func() { waited <- s.devices[1][0](order{Do: "settled", ID: id}) }()

		s.crashInUpkeep(func() {})
		s.wantText("/api/intents/"+id.String(), `"state":"dropped"`, `"successor":"bafkrei`)
		s.wantText("/intent/"+id.String(), "its seller moves it")
		s.wantText(fmt.Sprint("/api/wallets/", publicOf(walletKey(loner))), id.String())
		wantState(client.Pending)

		// Concurrent payments meet the next full window.
		s.settled([]intent.ID{s.must(d(order{Do: "spend", Amount: 1})).ID})
		s.fillWindow(loner)
		s.spread(*s.must(d(order{Do: "spend together", Amount: 20})).Displaced[0].Successor)
		wantState(client.Pending)

		s.settles(0, order{Do: "buy", ID: id, Amount: tokenPrice})
		wantState(client.Settled)
		s.must(<-waited)

		for status, err := range s.readers[0].Follow(s.context(), id) {
			s.check(err)

			_, err = status.Verify(s.file)
			s.check(err)
		}
	})
}

func TestABuyerFollowsAnAskForTokensOnlyWithAReceipt(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		id := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
		e, _ := s.nodes[0].pool.Get(id)

		text, err := e.Signed.JSON(s.net)
		s.check(err)

		next, err := ledger.SuccessorOf(&e.Signed.Intent).ID(s.net)
		s.check(err)

		const lie = `{"id":"%s","state":"dropped","dropped":{"code":"cancelled"},"intent":%s,"successor":"%s"}`

		s.lies.Store("/api/intents/"+id.String(), fmt.Sprintf(lie, id, text, next))
		s.meddle.Store(new(func(i *intent.Signed) { s.t.Errorf("got %s, want nothing signed", describe(i)) }))

		if r := s.devices[0][0](order{Do: "buy", ID: id, Amount: tokenPrice}); r.ok() {
			s.t.Fatal("got success, want an error")
		}

		// A successor with other terms is ignored.
		s.meddle.Store(nil)
		other := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: 1})).ID
		s.lies.Store("/api/intents/"+id.String(), fmt.Sprintf(lie, id, text, other))
		s.settles(0, order{Do: "buy", ID: id, Amount: tokenPrice})
		s.wantOffer(loner, other, client.Pending)
	})
}

// wantMoved checks whether an ask has a successor.
func (s *sequence) wantMoved(ask intent.ID, want bool) {
	s.t.Helper()

	status, err := s.readers[0].Intent(s.context(), ask)
	s.check(err)

	if got := status.Successor != nil; got != want {
		s.t.Fatalf("the ask has moved: got %v, want %v", got, want)
	}
}

func TestABidMovesAnAskOnlyForANonceThatOlderClientsAccept(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[0][0]
		id := s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID

		s.useNonces(0, lastEighth/2)
		s.must(d(order{Do: "accept", Link: s.must(s.call(1, order{Do: "bid", Amount: 7})).Link}))
		s.wantMoved(id, false)
		s.settle()

		bid, err := client.ParseBid(s.net, s.must(d(order{Do: "bid", Amount: 8})).Link)
		s.check(err)

		w, err := s.readers[0].Nonce(s.context(), bid.Bidder, bid.Bidder)
		s.check(err)

		if want := w.Floor + ledger.NonceWindow - lastEighth; bid.Nonce > want {
			s.t.Errorf("the nonce of the bid: got %d, want at most %d", bid.Nonce, want)
		}

		s.wantMoved(id, true)
	})
}

func TestASellerWithoutAFreeNonceTakesADirectBid(t *testing.T) {
	withTokensInBothClients(t, func(s *sequence) {
		d := s.devices[0][0]
		id := s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID

		s.fillWindow(0)
		s.must(d(order{Do: "accept", Link: s.must(s.call(1, order{Do: "bid", Amount: 7})).Link}))
		s.wantMoved(id, true)
		s.wantOffer(0, id, client.Pending)
	})
}

func TestAnOfferStaysInMidMoveWhileAPaymentWaitsOnItsNewNonce(t *testing.T) {
	s := newSequence(t, "plain"+withTokens, newGoDevice)
	s.stockTokens()

	id := s.must(s.call(loner, order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
	s.crashInUpkeep(func() {})

	uncovered := s.uncoveredPayment(s.nextNonceAtTheLoner())
	s.take(0, s.signRaw(loner, walletKey(loner), uncovered))
	s.wantOffer(loner, id, client.Pending)

	s.cancelRaw(loner, uncovered.Nonce)
	s.align()
	s.wantOffer(loner, id, client.Dropped)
}
