package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/phantom-paradox/paradox/intent"
)

// A rateTeller has nodes that report some rates, and otherwise answer as a payer's node. The file's rate is 10.
type rateTeller struct {
	*payer

	// rates has one for each node. A node with a negative one does not answer the question.
	rates  []int
	asked  chan struct{}
	signed []*intent.Signed
}

func newRateTeller(t *testing.T, rates ...int) *rateTeller {
	r := &rateTeller{payer: newPayer(t), rates: rates, asked: make(chan struct{}, 100)}
	r.rules = r.net
	r.restart()

	return r
}

func (r *rateTeller) restart() {
	r.box.Close()

	names := []string{"0", "1", "2", "3"}[:len(r.rates)]
	c, _ := New(names[0], names[1:]...)
	turn := make(chan struct{}, 1)

	r.box, _ = c.WithTransport(inMemory(func(w http.ResponseWriter, req *http.Request) {
		turn <- struct{}{}
		defer func() { <-turn }()

		rate := r.rates[slices.Index(names, req.URL.Host)]
		if req.URL.Path != "/api/network" || rate < 0 {
			r.serve(w, req)
			return
		}

		r.asked <- struct{}{}

		json.NewEncoder(w).Encode(map[string]any{"hash": r.net.Hash, "fee_bps": rate})
	})).OpenOutbox(r.dir)
}

// cut makes the network take a lower rate, and leaves the payer's file as it is.
func (r *rateTeller) cut(bps uint64) {
	r.rules = new(*r.net)
	r.rules.FeeBps = bps
	r.rules.EarlierFees = []intent.EarlierFee{{Bps: r.net.FeeBps, Until: 1 << 62}}
}

// pay pays a reference, and calls each hook before one signature.
func (r *rateTeller) pay(reference string, hooks ...func()) Sent {
	w := r.wish(reference, "1")
	w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
		if len(hooks) > 0 {
			hooks[0]()
			hooks = hooks[1:]
		}

		s, err := intent.Sign(r.key, r.net, *i)
		r.signed = append(r.signed, s)

		return s, err
	}

	return r.send(w)
}

func (r *rateTeller) wantSigned(want string) {
	r.t.Helper()

	var got []string
	for _, s := range r.signed {
		got = append(got, fmt.Sprintf("%d:%d", s.Nonce, s.Fee))
	}

	if fmt.Sprint(got) != want {
		r.t.Errorf("at the rates %v: got the nonces and fees %v, want %s", r.rates, got, want)
	}
}

func TestAPaymentTakesALowerRateThatItsNodesAgreeOn(t *testing.T) {
	for _, c := range []struct {
		rates []int
		want  string
	}{
		{[]int{5}, "[1:500]"}, {[]int{30}, "[1:1000]"}, {[]int{-1}, "[1:1000]"},
		{[]int{5, 5}, "[1:500]"}, {[]int{0, 10}, "[1:1000]"}, {[]int{0, -1}, "[1:1000]"},
		{[]int{0, 5, 5}, "[1:500]"}, {[]int{0, 0, 5, 5}, "[1:1000]"},
	} {
		r := newRateTeller(t, c.rates...)
		r.cut(5)

		if got := r.pay("job"); got.State != Pending {
			t.Errorf("at the rates %v: got %+v, want it pending", c.rates, got)
		}

		r.wantSigned(c.want)
	}
}

func TestPaymentsShareOneRequestForTheRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRateTeller(t, 10)
		r.pay("first")
		r.pay("second")

		r.cut(0)
		r.rates[0] = 0
		pause(t.Context(), rateHolds)
		r.pay("third")
		r.pay("fourth")

		r.wantSigned("[1:1000 2:1000 3:0 4:0]")

		if len(r.asked) != 2 {
			t.Errorf("got %d requests, want 2", len(r.asked))
		}
	})
}

func TestAFalseRateCostsOneSignatureUnderTheSameNonce(t *testing.T) {
	r := newRateTeller(t, 3)

	if got := r.pay("first"); got.Err != nil || got.State != Pending || got.Resumed {
		t.Errorf("got %+v, want it pending after one call", got)
	}

	r.pay("second")
	r.wantSigned("[1:300 1:1000 2:1000]")
}

func TestAFalseRateIsOvercomeAfterARestart(t *testing.T) {
	for lost := range 2 {
		r := newRateTeller(t, 3)
		hooks := []func(){func() {}, func() {}}
		hooks[lost] = func() { r.lose = true }

		if got := r.pay("job", hooks...); !errors.Is(got.Err, ErrUncertain) {
			t.Fatalf("without the answer %d: got %+v, want %v", lost, got, ErrUncertain)
		}

		r.restart()

		if got := r.pay("job"); got.State != Pending || len(r.known) != 1 {
			t.Errorf("without the answer %d: got %+v, want one pending payment", lost, got)
		}

		r.wantSigned("[1:300 1:1000]")
	}
}

func TestALowerFeeThatANodeHasRefusedAndKeptPaysTheWish(t *testing.T) {
	r := newRateTeller(t, 5)
	r.cut(5)
	r.refuse = intent.BadFee

	if got := r.pay("job"); got.Code != intent.BadFee {
		t.Fatalf("got %+v, want %s", got, intent.BadFee)
	}

	r.refuse = ""
	r.set(r.signed[0], Settled)
	r.restart()

	if got := r.pay("job"); got.State != Settled || got.Signed.Fee != 500 {
		t.Errorf("got %+v, want it settled with the lower fee", got)
	}

	r.wantSigned("[1:500 1:1000]")
}

func TestARenewalAtAFalseRateFallsBackInTheSameCall(t *testing.T) {
	r := newRateTeller(t, 3)
	r.pay("job", func() { r.lose = true })

	r.rules = nil // The node finds the expiry first.
	r.now = r.now.Add(rateHolds * 6)

	if got := r.pay("job", func() { r.rules = r.net }); got.State != Pending {
		t.Errorf("got %+v, want it pending", got)
	}

	r.wantSigned("[1:300 1:300 1:1000]")
}
