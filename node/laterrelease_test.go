package node

import (
	"crypto/ed25519"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/settle"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// dialLater returns a client to which the first node shows some intents in version 8.
func (c *cluster) dialLater(ids ...intent.ID) *client.Client {
	node := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: c.nodes[0].api.Addr().String()})
	node.Transport = &http.Transport{DisableKeepAlives: true}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := httptest.NewRecorder()

		r.Header.Del("Accept-Encoding")
		node.ServeHTTP(answer, r)

		body := answer.Body.Bytes()
		for _, id := range ids {
			version := regexp.MustCompile(`(?s)(` + id.String() + `.*?)"v": ?1`)
			body = version.ReplaceAll(body, []byte(`$1"escrow":{},"v":8`))
		}

		w.WriteHeader(answer.Code)
		w.Write(body)
	}))
	c.t.Cleanup(server.Close)

	return c.dialAll(server.URL)
}

// dialAll returns a client that asks some addresses in their order.
func (c *cluster) dialAll(first string, others ...string) *client.Client {
	cl, err := client.New(first, others...)
	if err != nil {
		c.t.Fatal(err)
	}

	c.t.Cleanup(cl.Close)

	return cl
}

func TestAnIntentOfALaterFormatIsUnreadable(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	payer := c.wallet(0, 1_000_000)
	shop := c.wallet(1, 0)
	c.seen()

	mint := c.file.Mints[0].Mint
	settled := func(i intent.Intent) intent.ID {
		ids := c.take(0, c.sign(payer, i))
		c.settled(ids)
		c.seen()

		return ids[0]
	}
	payment := intent.Intent{Kind: intent.Pay, To: &shop.Public, Mint: &mint, Amount: 1000, Fee: 1, Memo: "order 7"}
	older := settled(payment)
	newer := settled(payment)
	request := &client.Request{To: shop.Public, Mint: mint, Amount: 1000, Reference: payment.Memo}

	if p, err := c.dialLater(newer).FindPayment(t.Context(), c.file, request); err != nil || p == nil || p.ID != older {
		t.Errorf("beside a readable payment: got %+v, %v, want %s", p, err, older)
	}

	cl := c.dialLater(older, newer)
	if p, err := cl.FindPayment(t.Context(), c.file, request); p != nil || !errors.Is(err, client.ErrUnreadable) {
		t.Errorf("without a readable payment: got %+v, %v, want %v", p, err, client.ErrUnreadable)
	}

	if _, err := cl.AwaitProven(t.Context(), c.file, newer, client.Settled, nil); !errors.Is(err, client.ErrUnreadable) {
		t.Errorf("its proof: got %v, want %v", err, client.ErrUnreadable)
	}

	ask := intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5, Item: payer.Public.String() + "/axe"}
	settled(intent.Intent{Kind: intent.Issue, To: &payer.Public, Item: ask.Item})
	asks := c.take(0, c.sign(payer, ask), c.sign(payer, ask))

	page, err := c.dialLater(asks[0]).Asks(t.Context(), nil, "")
	if err != nil || len(page.Asks) != 1 || !slices.Equal(page.Unreadable, asks[:1]) {
		t.Errorf("the asks: got %+v, %v, want one listed and %s unreadable", page, err, asks[0])
	}
}

func TestAnUnreadableSessionStopsNoOther(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	w := c.wallet(0, 1_000_000)
	key := c.wallet(1, 0)
	c.seen()

	// The sessions stay pending behind a height that does not settle.
	c.vault.Refuse(true)
	c.take(0, c.pay(w, key, 1_000))
	c.wait("a height is decided", func() bool { return c.nodes[0].status.Status().Provisional })

	now := time.Now().Unix()
	revoke := intent.Intent{
		Network: c.net.Hash, Kind: intent.Revoke, From: w.Public, To: &key.Public, Created: now, Expires: now + 500,
	}
	session := revoke
	session.Kind = intent.Session
	session.Mint = &c.file.Mints[0].Mint
	session.MaxVolume = 5
	session.Actions = []intent.Action{"pay"}

	box, err := c.dialLater(c.take(0, c.sign(w, session))...).OpenOutbox(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer box.Close()

	var signed []intent.Kind

	owner := box.Owner(c.file, func(i *intent.Intent) (*intent.Signed, error) {
		signed = append(signed, i.Kind)
		return c.signAs(w.Key, *i), nil
	})
	if sent := owner.Send(t.Context(), session); sent.Err != nil || sent.Code != "" {
		t.Fatalf("another session: got %+v, want it admitted", sent)
	}

	if sent := owner.Send(t.Context(), revoke); sent.Err == nil && sent.Code == "" {
		t.Errorf("the revoke: got %+v, want a failure, since the unreadable session is left", sent)
	}

	if want := []intent.Kind{intent.Session, intent.Cancel, intent.Revoke}; !slices.Equal(signed, want) {
		t.Errorf("got the signatures %v, want %v", signed, want)
	}
}

// strand stops the only member, and settles height 2 under its key with a result that the node does not compute.
func (c *cluster) strand(payment *intent.Signed) {
	c.vault.Refuse(true)
	c.take(0, payment)
	c.wait("height 2 is decided", func() bool { return c.nodes[0].status.Status().Provisional })

	round, err := c.nodes[0].records.Round(2)
	if err != nil {
		c.t.Fatal(err)
	}

	cert := &round.Certificate

	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		c.t.Fatal(err)
	}

	h.StateDigest[0] ^= 1
	commit := ledger.CommitMessage(c.file.Hash(), h.Instance, cert.View, h.Digest())
	cert.Body = h.Body()
	cert.Signatures[0].Sig = intent.Signature(ed25519.Sign(c.keys[0].Member, commit))

	if err := c.nodes[0].records.PutRound(2, round); err != nil {
		c.t.Fatal(err)
	}

	c.halt(0)
	c.vault.Refuse(false)
	c.vault.Settle(settle.Job{Header: h, Certificate: cert})
}

func TestANodeThatCannotExecuteASettledHeightTakesNoPayments(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	payer := c.wallet(0, 1_000_000)
	shop := c.wallet(1, 0)
	c.seen()

	paid := c.take(0, c.pay(payer, shop, 10))
	c.settled(paid)
	c.seen()
	c.strand(c.pay(payer, shop, 20))

	// It follows height 2, so it must not be listed before that height's entries are.
	c.vault.Deposit(c.file.Mints[0].Mint, 2, 5)
	c.start(0)
	c.wait("the node is stranded", func() bool { return c.nodes[0].status.Status().Stranded })

	cl := c.dial(0)
	next := []*intent.Signed{c.pay(payer, shop, 30)}
	_, nonceErr := cl.Nonce(t.Context(), payer.Public, payer.Public)
	_, submitErr := cl.Submit(t.Context(), next)

	for what, err := range map[string]error{"a nonce": nonceErr, "a payment": submitErr} {
		if p, ok := errors.AsType[*client.Problem](err); !ok || p.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("%s: got %v, want 503", what, err)
		}
	}

	if _, err := cl.AwaitProven(t.Context(), c.file, paid[0], client.Settled, nil); err != nil {
		t.Errorf("the receipt of height 1: got %v, want no error", err)
	}

	h, err := cl.History(t.Context(), shop.Public, nil, 1, "")
	if err != nil || h.History[0].ID == nil || !slices.Equal(h.Missing, []client.Gap{{First: 2, Last: 2}}) {
		t.Errorf("the history: got %+v, %v, want the payment of height 1 on top, and height 2 missing", h, err)
	}

	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte(`{"results":[{"state":"pending"}]}`))
	}))
	defer other.Close()

	if _, err := c.dialAll(cl.Address(), other.URL).Submit(t.Context(), next); err != nil {
		t.Errorf("with a second node: got %v, want that one to take the payment", err)
	}
}
