package client

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// A payer has an outbox and a node of its own. The node keeps the intents of one key, and refuses in
// the order of docs/spec/intent.md.
type payer struct {
	t    *testing.T
	file *network.File
	net  *intent.Network
	key  ed25519.PrivateKey
	dir  string
	box  *Outbox
	now  time.Time
	lose bool // the next list gets 502, and is put into lost

	lost []*intent.Signed
	// known has every intent that has had a state.
	known  map[intent.ID]*intent.Signed
	states map[intent.ID]State
	nonces map[uint64]State
	refuse intent.Code
	// rules are those by which the node checks the fee, or nil.
	rules  *intent.Network
	other  bool    // results name another intent
	absent Problem // the answer about an unknown intent

	generation uint32
	// events are the vault's, which it serves one to a page.
	events []ledger.Event
}

func newPayer(t *testing.T) *payer {
	p := &payer{
		t: t, file: vectorNetwork(t), key: ed25519.NewKeyFromSeed(make([]byte, 32)), now: time.Now(),
		dir: filepath.Join(t.TempDir(), "[outbox]"), states: map[intent.ID]State{}, nonces: map[uint64]State{},
	}
	p.known = map[intent.ID]*intent.Signed{}
	p.file.Members = p.file.Members[:1]
	p.file.Members[0].Key = intent.Key(p.key[32:]) // so that the node can make receipts
	p.net = p.file.Intents()

	p.restart()
	t.Cleanup(func() { p.box.Close() })
	return p
}

func (p *payer) restart() {
	if p.box != nil {
		p.box.Close()
	}
	var err error
	if p.box, err = clientOf(p.t, p.serve).OpenOutbox(p.dir); err != nil {
		p.t.Fatal(err)
	}
}

func (p *payer) serve(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/api/user/nonce":
		var n Nonce
		for ; p.nonces[n.Floor+1] == Settled; n.Floor++ {
		}
		for n.Next = n.Floor + 1; p.nonces[n.Next] != ""; n.Next++ {
		}
		json.NewEncoder(w).Encode(n)

	case "/api/intents":
		body, _ := io.ReadAll(r.Body)
		list, _ := intent.DecodeList(body)
		if p.lose {
			p.lose, p.lost = false, list
			w.WriteHeader(http.StatusBadGateway)
			return
		}

		var results []Result
		for _, s := range list {
			results = append(results, p.admit(s))
		}
		json.NewEncoder(w).Encode(map[string]any{"results": results})
	case "/api/status":
		json.NewEncoder(w).Encode(map[string]any{"generation": p.generation})
	case "/api/vault/events":
		p.serveEvent(w, r)
	case "/network.json":
		w.Write(p.file.JSON())
	default:
		id, _ := intent.ParseID(path.Base(r.URL.Path))
		switch {
		case path.Base(r.URL.Path) == "history":
			json.NewEncoder(w).Encode(p.history())
		case p.states[id] != "":
			json.NewEncoder(w).Encode(p.status(id))
		default:
			w.WriteHeader(http.StatusNotFound)
			json.NewEncoder(w).Encode(p.absent)
		}
	}
}

func (p *payer) history() (page History) {
	for id, state := range p.states {
		if s := p.known[id]; state != Dropped {
			page.History = append(page.History, Happening{ID: &id, State: state, Nonce: s.Nonce, Signer: s.Signer})
		}
	}
	slices.SortFunc(page.History, func(a, b Happening) int { return slices.Compare(a.ID[:], b.ID[:]) })
	return page
}

func (p *payer) status(id intent.ID) *IntentStatus {
	s := &IntentStatus{ID: id, State: p.states[id]}
	s.Intent, _ = p.known[id].JSON(p.net)

	if s.State == Accepted || s.State == Settled {
		h := ledger.Header{Network: p.net.Hash, Time: p.known[id].Created, Batch: ledger.BlockCID(nil)}
		h.Height = 1
		s.Accepted = &Acceptance{Height: 1, Proof: consensustest.Receipt(p.key, h, id)}
	}
	return s
}

func (p *payer) admit(s *intent.Signed) Result {
	id, _ := s.ID(p.net)
	r := Result{ID: &id}
	switch {
	case p.states[id] != "":
	case p.refuse != "":
		r.Code = p.refuse
	case p.rules != nil && s.Check(p.rules) != nil:
		refusal, _ := errors.AsType[*intent.Error](s.Check(p.rules))
		r.Code = refusal.Code
	case s.Expires <= p.now.Unix():
		r.Code = intent.Expired
	case p.nonces[s.Nonce] == Settled:
		r.Code = intent.NonceUsed
	case p.nonces[s.Nonce] != "":
		r.Code = intent.Equivocation
	default:
		p.set(s, Pending)
	}

	r.State = p.states[id]
	if p.other {
		return Result{ID: &intent.ID{1}, State: r.State}
	}
	return r
}

func (p *payer) set(s *intent.Signed, state State) {
	id, _ := s.ID(p.net)
	p.states[id], p.nonces[s.Nonce] = state, state
	p.known[id] = s
}

func (p *payer) wish(reference, amount string) Wish {
	wallet := intent.Key(p.key[32:])
	return Wish{
		Reference: reference, Wallet: wallet, Signer: wallet,
		Draft: func(nonce uint64) (*intent.Intent, error) {
			b := draft.Builder{From: wallet, Signer: wallet, Nonce: nonce, Now: p.now}
			return b.Pay(p.net, amount, p.net.Mints[0].Symbol, intent.Key{7}.String())
		},
		Sign: func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(p.key, p.net, *i) },
	}
}

func (p *payer) pay(reference string) Sent {
	return p.box.SubmitAll(p.t.Context(), p.net, []Wish{p.wish(reference, "1")})[0]
}

func TestANodeDoesNotChooseTheIDOfAResult(t *testing.T) {
	p := newPayer(t)
	p.other = true
	got := p.pay("order 7")
	if want, _ := got.Signed.ID(p.net); got.Err != nil || *got.ID != want {
		t.Errorf("got id %s, %v, want %s", got.ID, got.Err, want)
	}
}

// payAndLose makes a payment that the node does not get, and restarts an hour later.
func (p *payer) payAndLose(reference string) *intent.Signed {
	p.t.Helper()
	p.lose = true
	if got := p.pay(reference); !errors.Is(got.Err, ErrUncertain) {
		p.t.Fatalf("without an answer: got %v, want %v", got.Err, ErrUncertain)
	}
	p.now = p.now.Add(time.Hour)
	p.restart()
	return p.lost[0]
}

func TestAKnownReferenceWithOtherContentIsAnError(t *testing.T) {
	p := newPayer(t)
	submit := func(amount string) (*Result, error) {
		w := p.wish("order 7", amount)
		return p.box.Submit(t.Context(), w.Reference, w.Wallet, w.Signer, func(nonce uint64) (*intent.Signed, error) {
			i, _ := w.Draft(nonce)
			return w.Sign(i)
		})
	}
	first, err := submit("1")
	if err != nil {
		t.Fatal(err)
	}

	p.now = p.now.Add(time.Minute)
	if got, err := submit("1.0"); err != nil || *got.ID != *first.ID {
		t.Errorf("the same amount: got %+v, %v, want the first intent", got, err)
	}
	if got, err := submit("2"); !errors.Is(err, ErrReferenceConflict) || got != nil || len(p.states) != 1 {
		t.Errorf("another amount: got %+v, %v and %d intents, want %v and 1", got, err, len(p.states), ErrReferenceConflict)
	}
}

func TestAnExpiredWishIsSignedAnewOnlyUnderItsNonce(t *testing.T) {
	p := newPayer(t)
	p.nonces[1] = Pending
	first := p.payAndLose("order 7")
	delete(p.nonces, 1) // a lower nonce is free now
	if got := p.pay("order 7"); got.State != Pending || got.Signed.Nonce != first.Nonce || !got.Renewed {
		t.Errorf("got %+v, want a pending intent under nonce %d", got, first.Nonce)
	}
}

func TestAnEarlierAttemptThatSettlesIsThePayment(t *testing.T) {
	p := newPayer(t)
	first := p.payAndLose("order 7")
	p.set(p.pay("order 7").Signed, Dropped)
	p.set(first, Settled)

	for _, when := range []string{"as the node tells", "when the node has deleted its height"} {
		p.restart()
		if got := p.pay("order 7"); got.State != Settled || got.Signed.Sig != first.Sig {
			t.Errorf("%s: got %+v, want the first attempt, settled", when, got)
		}
		clear(p.states)
	}
}

func TestARefusalOfAResentIntentIsUncertainWithoutAReceipt(t *testing.T) {
	for name, c := range map[string]struct {
		refuse intent.Code
		absent Problem
	}{
		"pruned":                       {intent.Pruned, Problem{}},
		"expired whatever is signed":   {intent.Expired, Problem{}},
		"a node that lists no gaps":    {intent.NonceUsed, Problem{First: 9}},
		"a node that lacks other ones": {intent.NonceUsed, Problem{First: 9, Missing: []Gap{{Last: 8}}}},
		"an archive":                   {intent.NonceUsed, Problem{}},
	} {
		p := newPayer(t)
		p.payAndLose("order 7")

		p.refuse, p.absent = c.refuse, c.absent
		if got := p.pay("order 7"); !errors.Is(got.Err, ErrUncertain) || got.Code != c.refuse {
			t.Errorf("%s: got %+v, want code %s and %v", name, got, c.refuse, ErrUncertain)
		}
	}
}

func TestARefusedReferenceDoesNotStopTheWindow(t *testing.T) {
	p := newPayer(t)
	p.refuse = intent.NoEntry
	p.pay("refused")
	p.refuse = ""

	// The others have all nonces but the first and the last.
	for n := uint64(2); n < 1024; n++ {
		p.box.held[nonceKey{intent.Key(p.key[32:]), intent.Key(p.key[32:]), n}] = hold{record: new(record)}
	}
	got := p.box.SubmitAll(t.Context(), p.net, []Wish{p.wish("a", "1"), p.wish("b", "1"), p.wish("c", "1")})
	if got[0].Signed.Nonce != 1024 || got[1].Signed.Nonce != 1 || !errors.Is(got[2].Err, ErrNonceWindowFull) {
		t.Errorf("got %+v, want the nonces 1024 and 1, and %v", got, ErrNonceWindowFull)
	}
}

func TestANodeThatIsBehindGetsNoNonceTwice(t *testing.T) {
	p := newPayer(t)
	for n := range uint64(4) {
		if got := p.pay(strconv.FormatUint(n, 10)); got.Err != nil || got.Signed.Nonce != n+1 {
			t.Fatalf("got %+v, want nonce %d", got, n+1)
		}
		if n%2 == 0 {
			p.box.Forget(strconv.FormatUint(n, 10))
		}
		clear(p.nonces)
		p.restart()
	}
}

func TestWhatCannotBeStoredIsNotSent(t *testing.T) {
	p := newPayer(t)
	if err := os.MkdirAll(filepath.Join(p.dir, nameOf("order 7")+".intent.new", "in the way"), 0o700); err != nil {
		t.Fatal(err)
	}
	if got := p.pay("order 7"); got.Err == nil || got.Signed != nil || len(p.states) != 0 {
		t.Errorf("got %+v and %d intents at the node, want an error and none", got, len(p.states))
	}
}
