package client

import (
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

// One payment is repeated while the first node lies, the others lose answers, hours pass, and a height is undone.
func TestAPaymentSettlesOnceAmongDrawnMishaps(t *testing.T) {
	testseed.Each(t, 0, 200, func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) { newMishaps(t, seed).run() })
	})
}

// mishaps are the nodes and the user of one seed.
type mishaps struct {
	*payer

	random    *rand.Rand
	reference string
	// lies are the codes of which the first node draws one.
	lies []intent.Code
	// hasRival reports whether another intent has the first nonce, in a height that will be undone.
	hasRival bool

	// mu guards the payer's node and the fields below, during a call.
	mu sync.Mutex
	// heard has all that any node was given.
	heard []*intent.Signed
	// isTaken reports whether an honest node has taken the payment in this call.
	isTaken bool
}

func newMishaps(t *testing.T, seed uint64) *mishaps {
	m := &mishaps{payer: newPayer(t), random: rand.New(rand.NewPCG(seed, 0))}
	m.box.Close()

	c, _ := New("liar", []string{"b", "c"}[:m.random.IntN(3)]...)
	m.box, _ = c.WithTransport(inMemory(m.answer)).OpenOutbox(m.dir)
	m.reference = "order"
	m.lies = []intent.Code{intent.Expired, intent.NonceUsed, intent.Equivocation}

	return m
}

func (m *mishaps) run() {
	for calls := 0; calls < 5 && !m.tryToPay(); calls++ {
		[]func(){m.letTimePass, m.acceptRival, func() {}}[m.random.IntN(3)]()
	}

	if m.hasRival {
		delete(m.nonces, 1)
	}

	if m.settleAll(); len(m.nonces) > 1 {
		m.t.Errorf("got payments with the nonces %v, want at most one", m.nonces)
	}
}

// tryToPay makes one call, and reports whether it has succeeded. The user replaces a reference that is called lost.
func (m *mishaps) tryToPay() bool {
	m.isTaken = false
	got := m.pay(m.reference)

	synctest.Wait()

	if m.isTaken && got.Err != nil && !errors.Is(got.Err, ErrUncertain) {
		m.t.Errorf("an honest node has it: got %q, want %v", got.Err, ErrUncertain)
	}

	if got.Lost {
		m.reference += " anew"
	}

	return got.Err == nil && isLive(got.Result)
}

func (m *mishaps) letTimePass() {
	m.settleAll()

	m.now = m.now.Add(oneOf(m.random, time.Second, time.Hour))
}

func (m *mishaps) acceptRival() {
	if m.nonces[1] == "" {
		m.hasRival = true
		m.set(m.signedElsewhere(func(*intent.Intent) {}), Accepted)
	}
}

func (m *mishaps) settleAll() {
	for _, s := range m.heard {
		if m.admit(s).State == Pending {
			m.set(s, Settled)
		}
	}
}

func (m *mishaps) answer(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if r.Method != http.MethodPost {
		m.serve(w, r)
		return
	}

	body, _ := io.ReadAll(r.Body)
	list, _ := intent.DecodeList(body)
	m.heard = append(m.heard, list...)

	isLiar := r.URL.Host == "liar"
	lie := m.lies[m.random.IntN(len(m.lies))]
	results := make([]Result, len(list))

	for k, s := range list {
		results[k].Code = lie
		if !isLiar {
			results[k] = m.admit(s)
			m.isTaken = m.isTaken || isLive(results[k])
		}
	}

	switch {
	case m.random.IntN(3) > 0:
		json.NewEncoder(w).Encode(map[string]any{"results": results})
	case isLiar:
		w.WriteHeader(http.StatusForbidden)
	default:
		w.WriteHeader(http.StatusBadGateway)
	}
}
