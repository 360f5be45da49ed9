package wallet_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// dropSends makes the endpoint acknowledge every transaction and pass on none.
func (m *moody) dropSends(stride uint64) {
	const anySignature = `"result":"1111111111111111111111111111111111111111111111111111111111111111"`

	m.set(stride, func(method string, _ func()) string {
		return map[string]string{"sendTransaction": anySignature}[method]
	})
}

func TestADepositLandsBesideAnEndpointThatDropsIt(t *testing.T) {
	// With a stride of 100, the first signature expires before it is sent again.
	for name, stride := range map[string]uint64{"when it is sent again": 2, "after an expiry": 100} {
		t.Run(name, func(t *testing.T) {
			m := newMoody(t)
			client, second := m.withSecond()
			m.dropSends(stride)

			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()

			must(t, client.Deposit(ctx, nil, m.mint, m.ten()))
			m.holds(10)

			if second.Calls("sendTransaction") == 0 {
				t.Error("got no send to the second endpoint, want one")
			}
		})
	}
}

func TestARepeatedRelayGoesToEveryEndpoint(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	m.dropSends(0)

	draft, err := client.Unsigned(t.Context(), m.move())
	must(t, err)

	for _, want := range []uint64{0, 10} {
		_, err := client.Relay(t.Context(), signed(t, m.owner, draft.Bytes))
		must(t, err)
		m.holds(want)
	}
}

func TestARelayGoesToEveryEndpointAfterAnExpiry(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	m.dropSends(0)

	for _, want := range []error{wallet.ErrExpired, nil} {
		draft, err := client.Unsigned(t.Context(), m.move())
		must(t, err)

		sig, err := client.Relay(t.Context(), signed(t, m.owner, draft.Bytes))
		must(t, err)
		must(t, m.cluster.Advance(200))

		if _, err := client.TransactionState(t.Context(), sig); !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}

	m.holds(10)
}

func TestARaceGoesToEveryEndpoint(t *testing.T) {
	m := newMoody(t)
	client, _ := m.withSecond()
	m.dropSends(2)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	err := client.Racing().Withdraw(ctx, nil, m.mint, m.owner, m.entry)
	if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Code != vault.NoRequest {
		t.Errorf("got %v, want the vault's answer, %v", err, vault.NoRequest)
	}
}
