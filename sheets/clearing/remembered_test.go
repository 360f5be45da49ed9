package clearing

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// mislabelling is a connection that alters the rows of histories, and may withhold receipts.
type mislabelling struct {
	connection

	alter       func(*client.Happening)
	hasReceipts bool
}

func (c *mislabelling) RoundTrip(r *http.Request) (*http.Response, error) {
	if !c.hasReceipts && strings.HasPrefix(r.URL.Path, "/api/intents/") {
		r = r.Clone(r.Context())
		r.URL.Path = "/api/intents/" + intent.ID{1}.String()
	}

	answer, err := c.connection.RoundTrip(r)
	if err != nil || !strings.HasSuffix(r.URL.Path, "/history") {
		return answer, err
	}

	var page client.History

	err = json.NewDecoder(answer.Body).Decode(&page)
	for k := range page.History {
		c.alter(&page.History[k])
	}

	answer.Body = io.NopCloser(bytes.NewReader(must(json.Marshal(page))))

	return answer, err
}

var mislabels = []struct {
	name      string
	isChecked bool // whether an account gets a receipt that matches
	alter     func(*client.Happening)
}{
	{"nothing", true, func(*client.Happening) {}},
	{"a later height", true, func(x *client.Happening) { x.Height += 1000 }},
	{"an earlier height", true, func(x *client.Happening) { x.Height-- }},
	{"another time", true, func(x *client.Happening) { x.Time = 1 }},
	{"a session key", true, func(x *client.Happening) { x.Signer = new(intent.Key) }},
	{"another memo", false, func(x *client.Happening) { x.Memo = "INV-0" }},
	{"no memo", false, func(x *client.Happening) { x.Memo = "" }},
	{"pending", false, func(x *client.Happening) { x.State = client.Pending }},
}

func rememberedIn(t *testing.T, dir string) paid.Payment {
	t.Helper()

	var memory struct{ Payments []paid.Payment }

	err := json.Unmarshal(must(os.ReadFile(filepath.Join(dir, "accounted.json"))), &memory)
	if err != nil || len(memory.Payments) != 1 {
		t.Fatalf("got %+v, %v, want one payment", memory, err)
	}

	return memory.Payments[0]
}

func TestNoNodeAltersWhatAHomeRemembersOfAReceipt(t *testing.T) {
	withMishap(t, func(m mishap) {
		m.planFor(m.bill(10), 0)
		m.payIn(0)

		s := m.sources(m.homes[1], m.firm.address, func(*http.Request) {})
		s.Dir = m.t.TempDir()
		must(s.Account(m.t.Context(), nil, time.Minute))

		want := rememberedIn(m.t, s.Dir)

		for seed := range testseed.Range(m.t, 0, 40) {
			random := rand.New(rand.NewPCG(seed, 0))
			hadReceipt := false
			s.Dir = m.t.TempDir()

			for step := range 5 {
				lie := mislabels[random.IntN(len(mislabels))]
				link := &mislabelling{connection{m.node, func(*http.Request) {}}, lie.alter, random.IntN(2) == 0}
				s.Node = must(client.New("liar")).WithTransport(link)

				f := must(s.Account(m.t.Context(), nil, time.Minute))
				hadReceipt = hadReceipt || (lie.isChecked && link.hasReceipts)

				link.hasReceipts = random.IntN(2) == 0
				if f.ProveAndStore(m.t.Context(), []*paid.Payment{f.Payment(want.ID)}) == nil {
					hadReceipt = true
				}

				if !hadReceipt {
					continue
				}

				got := rememberedIn(m.t, s.Dir)
				if !bytes.Equal(must(json.Marshal(got)), must(json.Marshal(want))) {
					m.t.Errorf("seed %d, step %d, %s: got %+v, want %+v", seed, step, lie.name, got, want)
					break
				}
			}
		}
	})
}

func TestAReceiptRefutesAnInventedMemo(t *testing.T) {
	withMishap(t, func(m mishap) {
		n := m.node.net
		m.node.submit(must(intent.Sign(m.firm.key, n, intent.Intent{
			Network: n.Hash, Kind: intent.Pay, From: m.firm.address, To: &m.firm.supplier, Mint: &n.Mints[0].Mint,
			Amount: unit, Nonce: 1, Created: time.Now().Unix(), Expires: time.Now().Add(time.Minute).Unix(),
		})))
		m.node.settle()

		s := m.sources(m.homes[0], m.firm.address, nil)
		s.Dir = m.t.TempDir()

		for _, memo := range []string{"INV-0", ""} {
			alter := func(x *client.Happening) { x.Memo = memo }
			link := &mislabelling{connection{m.node, func(*http.Request) {}}, alter, true}
			s.Node = must(client.New("node")).WithTransport(link)
			must(s.Account(m.t.Context(), nil, time.Minute))
		}

		if got := rememberedIn(m.t, s.Dir).Memo; got != "" {
			m.t.Errorf("got the memo %q, want none", got)
		}
	})
}

// misremember pays an invoice in the first home, and gives a home a memory with an altered version of the payment, as
// 0.7.0 stored a node's word. It returns that home's sources, and the true payment.
func (m mishap) misremember(home int, alter func(*paid.Payment)) (paymenthistory.Sources, paid.Payment) {
	m.bill(10)
	m.payIn(0)

	s := m.sources(m.homes[1], m.firm.address, func(*http.Request) {})
	must(s, os.MkdirAll(s.Dir, 0o700))
	must(s.Account(m.t.Context(), nil, time.Minute))

	truth := rememberedIn(m.t, s.Dir)
	lie := truth
	alter(&lie)

	s = m.sources(m.homes[home], m.firm.address, func(*http.Request) {})
	memory := must(json.Marshal(map[string][]paid.Payment{"payments": {lie}}))
	must(s, os.WriteFile(filepath.Join(s.Dir, "accounted.json"), memory, 0o600))

	return s, truth
}

func TestAReceiptLowersAnUncheckedHeight(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(1, func(p *paid.Payment) { p.Height += 1000 })
		must(s.Account(m.t.Context(), nil, time.Minute))

		if got := rememberedIn(m.t, s.Dir); got.Height != want.Height {
			m.t.Errorf("got height %d, want %d", got.Height, want.Height)
		}
	})
}

func TestTheOutboxCorrectsAFalseMemory(t *testing.T) {
	for name, alter := range map[string]func(*paid.Payment){
		"no memo":        func(p *paid.Payment) { p.Memo = "" },
		"another memo":   func(p *paid.Payment) { p.Memo = "INV-0" },
		"another payee":  func(p *paid.Payment) { p.To[0]++ },
		"another amount": func(p *paid.Payment) { p.Amount-- },
	} {
		withMishap(t, func(m mishap) {
			s, want := m.misremember(0, alter)
			m.node.pruned = want.Height

			wantPayment(m.t, name, must(s.Read(m.t.Context())), want)
		})
	}
}

func wantPayment(t *testing.T, lie string, f *paymenthistory.Facts, want paid.Payment) {
	t.Helper()

	got := f.Payment(want.ID)
	if got == nil || got.Transfer != want.Transfer || got.Memo != want.Memo || got.State != want.State {
		t.Errorf("%s: got %+v, want %+v", lie, got, want)
	}
}

// disguises keep a listed payment from counting for its debt.
var disguises = map[string]func(*client.Happening){
	"left out":       func(x *client.Happening) { x.ID = nil },
	"another memo":   func(x *client.Happening) { x.Memo = "INV-0" },
	"another payee":  func(x *client.Happening) { x.Counterparty = new(intent.Key) },
	"another mint":   func(x *client.Happening) { x.Mint = new(intent.Key) },
	"another amount": func(x *client.Happening) { *x.Amount-- },
	"dropped":        func(x *client.Happening) { x.State = client.Dropped },
}

func TestNoNodeDisguisesAPaymentOfTheOutbox(t *testing.T) {
	withMishap(t, func(m mishap) {
		s, want := m.misremember(0, func(*paid.Payment) {})
		link := &mislabelling{connection: connection{m.node, func(*http.Request) {}}}
		s.Node = must(client.New("liar")).WithTransport(link)

		for first := range disguises {
			link.alter = disguises[first]
			wantPayment(m.t, first+" in a plan", must(s.Read(m.t.Context())), want)
			must(s, os.RemoveAll(filepath.Join(s.Dir, "payees")))

			for range 2 { // The second reading has the cache of the first.
				wantPayment(m.t, first+" for a payee", must(s.ReadPayee(m.t.Context(), want.To)), want)
			}

			for second := range disguises {
				link.alter = disguises[first]
				f := must(s.Account(m.t.Context(), nil, time.Minute))
				wantPayment(m.t, first, f, want)

				link.alter = disguises[second]
				must(f.Update(m.t.Context()))
				wantPayment(m.t, first+", then "+second, f, want)
			}
		}
	})
}

// besidePruned connects to a liar that claims a whole history, and to honest nodes that have deleted theirs.
type besidePruned struct {
	liar   *mislabelling
	height uint64
}

func (c besidePruned) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Hostname() != "liar" && strings.HasSuffix(r.URL.Path, "/history") {
		c.liar.node.pruned = c.height
		defer func() { c.liar.node.pruned = 0 }()
	}

	return c.liar.RoundTrip(r)
}

func TestOneOfSeveralNodesHidesNoDeletedPaymentThatTheHomeKnows(t *testing.T) {
	for name, alter := range disguises {
		for home := range 2 {
			withMishap(t, func(m mishap) {
				s, want := m.misremember(home, func(*paid.Payment) {})
				if home == 0 { // Its outbox has the payment.
					must(s, os.Remove(filepath.Join(s.Dir, "accounted.json")))
				}

				liar := &mislabelling{connection{m.node, func(*http.Request) {}}, alter, false}
				s.Node = must(client.New("liar", "b")).WithTransport(besidePruned{liar, want.Height})

				for range 2 { // The second reading has the caches of the first.
					wantPayment(m.t, name, must(s.ReadPayee(m.t.Context(), want.To)), want)
				}
			})
		}
	}
}
