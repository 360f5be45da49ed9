//go:build compat

package compat

import (
	"bytes"
	"crypto/ed25519"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/wire"
)

// TestUpgradeToStandingSessionsLetsReleasedClientsWorkOrStop runs the clients of 0.11.0, which do not see them.
//
// With an amount, the program "standing" pays the shop as a session's key. It then calls an x402 seller of its release
// twice: with a payer that asks the node, and with one that asks informingNode. For each call it prints "unsigned" with
// the payer's code, "unserved" or "served". Without an amount, it opens a session as the owner, and prints the refusal.
func TestUpgradeToStandingSessionsLetsReleasedClientsWorkOrStop(t *testing.T) {
	t.Parallel()

	a := startAmending(t, lastRelease(t), "--window 1s") // x402 needs one.
	a.adopt(t, network.Amendment{Version: network.StandingVersion})

	nodes := a.net.api + " " + informingNode(t, a.net.api)

	for language, want := range (outcomes{
		goLanguage: "pays",
		javaScript: "pays unsigned:unknown_session unserved",
		python:     "pays unsigned:unknown_session unserved",
	}) {
		s := a.subscribe(t, language)
		j := job{
			Node: nodes, Network: a.path(foundersFile), Key: s.keyFile, Store: a.path(language + "-key"),
			Wallet: s.terms.From.String(), To: a.shop, Amount: "1",
		}
		a.wantOutput(t, language, j, want)

		// The subscription is charged to its limit, and the wallet has all of its sessions.
		s.spendAll(t)
		s.fillWallet(t)

		j.Key = a.path(language + ".json")
		j.Store = a.path(language + "-owner")
		j.Amount = ""
		a.wantOutput(t, language, j, string(intent.TooManySessions))

		if w := s.wallet(t); len(w.StandingSessions) != 1 || w.StandingSessions[0].Revoke != "" {
			t.Errorf("%s after a 17th session: got %+v, want the standing session to stay", language, w.StandingSessions)
		}
	}

	// Each shop lists the three payments of the keys. The owners still pay for themselves.
	a.want(t, foundersFile, inAllLanguages("ok unpaid unpaid unpaid ok 3 pays"))
	a.net.stop(t)
}

// informingNode returns the address of a proxy that lists a node's standing sessions as ordinary ones. A payer that
// asks it stands in for one that knows them.
func informingNode(t *testing.T, node string) string {
	target, err := url.Parse(node)
	must(t, err)

	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Del("Accept-Encoding")
		},
		ModifyResponse: func(r *http.Response) error {
			if r.Header.Get("Content-Type") != "application/json" {
				return nil
			}

			defer r.Body.Close()

			body, err := io.ReadAll(r.Body)
			if bytes.Contains(body, []byte(`"standing_sessions"`)) {
				body = bytes.Replace(body, []byte(`"sessions":[],`), nil, 1)
				body = bytes.Replace(body, []byte(`"standing_sessions"`), []byte(`"sessions"`), 1)
			}

			r.Header.Del("Content-Length")
			r.ContentLength = -1
			r.Body = io.NopCloser(bytes.NewReader(body))

			return err
		},
	})
	t.Cleanup(server.Close)

	return server.URL
}

func (a *amending) wantOutput(t *testing.T, language string, j job, want string) {
	t.Helper()
	must(t, os.Mkdir(j.Store, 0o700))

	if got, err := output(program(t.Context(), t, a.clients, language, "standing", j)); got != want || err != nil {
		t.Fatalf("%s: got %q, %v, want %q", language, got, err, want)
	}
}

// A subscriber is the owner of a standing session whose only payee is the shop.
type subscriber struct {
	*amending

	owner   ed25519.PrivateKey
	keyFile string
	terms   intent.Intent
}

// subscribe lets the payer of a language give a new key 5 TUSD a month.
func (a *amending) subscribe(t *testing.T, language string) *subscriber {
	owner, err := keys.LoadSolana(a.path(language+".json"), nil)
	must(t, err)

	name := language + "-key.json"

	key, err := intent.ParseKey(a.field(t, checkout(t), "wallet new --key "+name+wallet, "wallet"))
	must(t, err)

	shop, err := intent.ParseKey(a.shop)
	must(t, err)

	s := &subscriber{amending: a, owner: owner, keyFile: a.path(name), terms: intent.Intent{
		Kind: intent.Session, From: intent.Key(owner[ed25519.SeedSize:]), To: &key, Mint: &a.rules.Mints[0].Mint,
		MaxVolume: 5 * unit, Actions: []intent.Action{"pay"}, Nonce: 1,
		Ends: time.Now().Unix() + intent.MaxStandingLife, Period: intent.Month, Payees: []intent.Key{shop},
	}}
	s.settle(t, s.terms)

	return s
}

// settle signs intents of the owner, and waits until they have settled.
func (s *subscriber) settle(t *testing.T, list ...intent.Intent) {
	rules := s.rules.Intents()

	var signed []*intent.Signed

	for _, i := range list {
		i.Created = time.Now().Unix()
		i.Expires = i.Created + rules.MaxAge.Default

		one, err := intent.Sign(s.owner, rules, i)
		must(t, err)

		signed = append(signed, one)
	}

	// A node that has just adopted an amendment may not be ready.
	s.net.until(t, "the admission of a session", func() bool {
		results, err := s.node.Submit(t.Context(), signed)
		return err == nil && results[0].Code == ""
	})

	for _, one := range signed {
		id, err := one.ID(rules)
		must(t, err)
		s.net.await(t, "/api/intents/"+id.String(), settled)
	}
}

func (s *subscriber) wallet(t *testing.T) wire.Wallet {
	return get[wire.Wallet](t, s.net, "/api/wallets/"+s.terms.From.String())
}

// spendAll waits for the key's one payment, and lowers the limit to that.
func (s *subscriber) spendAll(t *testing.T) {
	lowering := s.terms
	lowering.MaxVolume = unit + intent.Fee(unit, s.rules.FeeBps)
	lowering.Nonce = s.terms.Nonce + 1
	lowering.Replaces = s.terms.Nonce

	s.net.until(t, "the payment of the key", func() bool {
		return s.wallet(t).StandingSessions[0].Used == lowering.MaxVolume
	})
	s.settle(t, lowering)
}

// fillWallet opens ordinary sessions until the wallet has all that it can.
func (s *subscriber) fillWallet(t *testing.T) {
	list := make([]intent.Intent, ledger.MaxSessions-1)
	for k := range list {
		list[k] = intent.Intent{
			Kind: intent.Session, From: s.terms.From, To: &intent.Key{1, byte(k)}, Mint: s.terms.Mint,
			MaxVolume: 1, Actions: s.terms.Actions, Nonce: s.terms.Nonce + 2 + uint64(k),
		}
	}

	s.settle(t, list...)
}
