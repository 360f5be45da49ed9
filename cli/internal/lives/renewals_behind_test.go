package lives

import (
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

func TestANodeThatIsBehindDoesNotReviveARenewedSignature(t *testing.T) {
	inShop(t, func(s *shop) {
		pay := func() client.Sent {
			return s.submit("", func(nonce uint64) (*intent.Intent, error) {
				return s.builder(nonce).Pay(s.net, "100", Money, public(s.payee).String())
			})
		}
		behind := s.nodes[0]

		first := pay()

		s.meanwhile(func() { behind.become(stuck) })
		s.meanwhile(s.waitForHours)
		s.meanwhile(s.fund)

		if got := must(s.node.AwaitProven(s.ctx, s.file, *first.ID, client.Settled, nil)); got.State != client.Dropped {
			t.Fatalf("got a first signature that is %s, want it dropped", got.State)
		}

		s.meanwhile(func() { s.archive.become(full) })
		pay() // It signs the renewal.

		s.meanwhile(func() { s.archive.become(mute) })
		s.reconnect(s.call.Transport, s.archive.address, behind.address)

		for _, when := range []string{"beside a lost answer", "alone"} {
			if got := pay(); !errors.Is(got.Err, client.ErrUncertain) {
				t.Errorf("%s: got the state %q and %v, want ErrUncertain", when, got.State, got.Err)
			}

			s.reconnect(s.call.Transport, behind.address)
		}

		s.meanwhile(func() { s.archive.become(well) })
		s.reconnect(s.call.Transport, s.archive.address)
		pay()
		s.expect(1)
	})
}

func TestAnUnexpiredSignatureDoesNotStandForARenewalWhoseAnswerWasLost(t *testing.T) {
	inShop(t, func(s *shop) {
		pay := func() client.Sent {
			return s.submit("", func(nonce uint64) (*intent.Intent, error) {
				return s.builder(nonce).Pay(s.net, "100", Money, public(s.payee).String())
			})
		}
		behind := s.nodes[0]

		s.meanwhile(s.fund)
		s.meanwhile(s.fund)
		s.meanwhile(func() {
			behind.become(stuck)
			s.archive.become(full)
		})

		refused := pay()

		s.meanwhile(func() { behind.frozen.add(*refused.ID, refused.Signed) })
		time.Sleep(20 * time.Minute) // The clock is virtual.
		s.meanwhile(func() { s.archive.become(mute) })

		renewal := pay()

		s.reconnect(s.call.Transport, behind.address)

		for _, when := range []string{"at once", "after a failed wait"} {
			if got := pay(); !errors.Is(got.Err, client.ErrUncertain) {
				t.Errorf("%s: got the state %q and %v, want ErrUncertain", when, got.State, got.Err)
			}

			id := must(renewal.Signed.ID(s.net))
			if _, err := s.node.AwaitProven(s.ctx, s.file, id, client.Settled, nil); err == nil {
				t.Fatal("got the renewal's status from a node that is behind, want an error")
			}
		}

		transport := s.call.Transport
		dropped := client.IntentStatus{
			ID: *refused.ID, Intent: must(refused.Signed.JSON(s.net)),
			State: client.Dropped, Dropped: &client.Reason{Code: intent.NonceUsed},
		}

		s.reconnect(&detour{RoundTripper: transport, answer: func(w http.ResponseWriter, r *http.Request) bool {
			must(0, json.NewEncoder(w).Encode(dropped))

			return path.Base(r.URL.Path) == refused.ID.String()
		}}, behind.address)

		if got := pay(); !errors.Is(got.Err, client.ErrUncertain) {
			t.Errorf("once the earlier one is dropped: got the state %q and %v, want ErrUncertain", got.State, got.Err)
		}

		s.meanwhile(func() { s.archive.become(well) })
		s.reconnect(transport, s.archive.address)
		pay()
		s.expect(1)
	})
}
