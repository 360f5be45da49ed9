package node

import (
	"net/url"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// In these steps a user sells tokens, of which every ask can sell. Others buy and cancel inside its upkeep, and
// everyone names an offer by its first id.

// withTokens is the ending of a mode whose network has a second mint.
const withTokens = "+tokens"

const (
	tokenStock = 1000
	tokenLot   = 10
	tokenPrice = 5
)

func addTokens(f *network.File) {
	f.Mints = append(f.Mints, intent.Mint{Mint: publicOf(seedKey("mint", 1)), Symbol: "GEM"})
}

// stockTokens gives every user tokens.
func (s *sequence) stockTokens() {
	mint := s.file.Mints[1].Mint
	for user := range sequenceUsers {
		s.vault.Deposit(mint, s.vault.Open(mint, publicOf(walletKey(user))), tokenStock)
	}

	s.seen()
}

// fillWindow uses all nonces of a user whose oldest pending intent rests.
func (s *sequence) fillWindow(user int) {
	s.useNonces(user, 0) // This can raise the floor to a successor.
	s.useNonces(user, 0)
}

// wantOffer checks what a stranger and the seller's list say of an offer.
func (s *sequence) wantOffer(seller int, id intent.ID, want client.State) {
	s.t.Helper()

	status, err := s.readers[0].ProvenIntent(s.context(), s.file, id)
	s.check(err)

	page, err := s.readers[0].Asks(s.context(), url.Values{"from": {publicOf(walletKey(seller)).String()}}, "")
	s.check(err)

	isListed := slices.ContainsFunc(page.Asks, func(a client.OpenAsk) bool { return a.ID == status.Latest().ID })
	if status.ID != id || status.State != want || isListed != (want == client.Pending) {
		s.t.Fatalf("the offer %s: got %s as %s, listed: %v, want it %s", id, status.ID, status.State, isListed, want)
	}
}

// sellTokens makes some offers, and has two upkeeps move them. Each is held at a drawn submission.
func (s *sequence) sellTokens() {
	const seller = 0

	d := s.devices[seller][0]
	states := map[intent.ID]client.State{}
	ids := make([]intent.ID, 6)

	s.stockTokens()

	for k := range ids {
		ids[k] = s.must(d(order{Do: "ask", Amount: tokenPrice, Quantity: tokenLot})).ID
		states[ids[k]] = client.Pending
	}

	// The first offer stays, so that it holds the floor.
	act := func() {
		id := ids[1+s.IntN(len(ids)-1)]
		states[id] = s.buyOrCancel(seller, id, states[id])

		for id, want := range states {
			s.wantOffer(seller, id, want)
		}
	}

	for range 2 {
		s.fillWindow(seller)
		s.insideUpkeep(d, []intent.Kind{intent.Cancel, intent.Ask}[s.IntN(2)], act)
		act()
	}

	want := uint64(tokenStock)

	for _, id := range ids {
		r := s.await(s.call(1, order{Do: "buy", ID: id, Amount: tokenPrice}), "settled")
		if r.ok() != (states[id] == client.Pending) {
			s.t.Fatalf("a buy of an offer that is %s: got %v", states[id], r)
		}

		if states[id] != client.Dropped {
			want -= tokenLot
		}
	}

	w, err := s.readers[0].Wallet(s.context(), publicOf(walletKey(seller)))
	s.check(err)

	if !slices.ContainsFunc(w.Entries, func(a client.Account) bool { return a.Symbol == "GEM" && a.Balance == want }) {
		s.t.Fatalf("the seller's entries: got %+v, want %d GEM", w.Entries, want)
	}
}

// insideUpkeep has a device pay, and runs act before its first intent of a kind reaches the node.
func (s *sequence) insideUpkeep(d device, kind intent.Kind, act func()) {
	held := make(chan struct{})
	resumed := make(chan struct{})
	done := make(chan reply, 1)

	s.meddle.Store(new(func(i *intent.Signed) {
		if i.Kind == kind && s.meddle.Swap(nil) != nil {
			close(held)
			<-resumed
		}
	}))

	go func() { done <- d(order{Do: "spend", Amount: 1}) }()

	select {
	case <-held:
	case r := <-done:
		s.t.Fatalf("a payment without a nonce: got %v, want a %s first", r, kind)
	}

	func() {
		defer close(resumed)

		act()
	}()

	s.settled([]intent.ID{s.must(<-done).ID})
}

// buyOrCancel has a stranger buy an offer, or the seller's second device cancel it. It returns the offer's new state.
func (s *sequence) buyOrCancel(seller int, id intent.ID, state client.State) client.State {
	d := s.devices[seller][1]
	o := order{Do: "end offer", ID: id}
	next := client.Dropped

	if s.IntN(2) == 0 {
		d = s.devices[loner][0]
		o = order{Do: "buy", ID: id, Amount: tokenPrice}
		next = client.Settled
	}

	r := d(o)
	r.device = d
	s.note(o.Do, r)
	r = s.await(r, "settled")

	switch {
	case state != client.Pending, r.Code == intent.UnknownAsk: // An offer in mid-move cannot be bought yet.
		return state
	case !r.ok():
		s.t.Fatalf("%s: got %v, want success", o.Do, r)
	}

	return next
}
