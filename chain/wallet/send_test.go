package wallet_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/wallet"
)

// dropped is the answer to a send that an endpoint accepts and loses.
func dropped(tx *solana.Transaction) string { return fmt.Sprintf(`"result":%q`, tx.Signatures[0]) }

// noStatus is the answer of an endpoint that is at a slot and has not seen a transaction.
func noStatus(slot uint64) string {
	return fmt.Sprintf(`"result":{"context":{"slot":%d},"value":[null]}`, slot)
}

func TestALostTransactionIsSentAgainAsItIs(t *testing.T) {
	m := newMoody(t)
	m.set(2, func(method string, _ func()) string {
		if method == "sendTransaction" && len(m.sends) == 1 {
			return dropped(m.sends[0])
		}
		return ""
	})

	must(t, m.client.Deposit(t.Context(), nil, m.mint, m.ten()))
	if got := m.sent(); len(got) != 2 || got[0].Signatures[0] != got[1].Signatures[0] {
		t.Errorf("got %d sends, want the same bytes twice", len(got))
	}
	m.holds(10)
}

// The deposit lands, and the endpoint hides that for a while in each of the ways in which real ones do.
func TestADepositThatLandedIsNotSignedAnew(t *testing.T) {
	const hidden = 3 // polls; the second one asks whether the blockhash has expired
	for name, c := range map[string]struct {
		stride uint64
		status func(m *moody, before uint64) string
	}{
		"its blockhash is not found":          {2, func(m *moody, _ uint64) string { return noStatus(m.cluster.Slot()) }},
		"its expiry is not finalised":         {160, func(m *moody, _ uint64) string { return noStatus(m.cluster.Slot()) }},
		"its status is asked of one who lags": {200, func(_ *moody, before uint64) string { return noStatus(before) }},
		"it failed on a fork": {2, func(*moody, uint64) string {
			return `"result":{"context":{"slot":1},"value":[{"err":"AccountInUse","confirmationStatus":"processed"}]}`
		}},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMoody(t)

			before, polls := m.cluster.Slot()-1, 0
			m.set(c.stride, func(method string, pass func()) string {
				switch {
				case method == "sendTransaction" && len(m.sends) == 1:
					pass()
					return hashNotFound
				case method == "getSignatureStatuses" && polls < hidden:
					polls, m.stride = polls+1, 2
					return c.status(m, before)
				}
				return ""
			})

			must(t, m.client.Deposit(t.Context(), nil, m.mint, m.ten()))
			m.holds(10)
		})
	}
}

// A provider's gateway passes the deposit on, loses its node's answer, and reports an error of its own.
func TestAProvidersErrorDoesNotFailADepositThatLanded(t *testing.T) {
	m := newMoody(t)
	draft, err := m.client.Unsigned(t.Context(), m.move())
	must(t, err)
	m.set(2, func(method string, pass func()) string {
		if method != "sendTransaction" {
			return ""
		}
		pass()
		return `"error":{"code":-32603,"message":"Internal error"}`
	})

	if _, err := m.client.Relay(t.Context(), signed(t, m.owner, draft.Bytes)); err != nil {
		t.Errorf("relaying: got %v, want the outcome left to the status", err)
	}
	must(t, m.client.Deposit(t.Context(), nil, m.mint, m.ten()))
	m.holds(20)
}

// loseFirstSend makes the endpoint lose the first transaction, whose blockhash expires at once.
func (m *moody) loseFirstSend() {
	m.set(200, func(method string, _ func()) string {
		if method == "sendTransaction" && len(m.sends) == 1 {
			return dropped(m.sends[0])
		}
		return ""
	})
}

func TestAnExpiredDepositIsSignedAnewOnlyWithConsent(t *testing.T) {
	m := newMoody(t)
	m.loseFirstSend()
	if err := m.client.Deposit(t.Context(), nil, m.mint, m.ten()); !errors.Is(err, wallet.ErrExpired) {
		t.Errorf("got %v, want %v", err, wallet.ErrExpired)
	}
	m.holds(0)

	m.loseFirstSend()
	consenting := wallet.New(wallet.Config{RPC: m.through, Addresses: m.at, SignAgain: true})
	must(t, consenting.Deposit(t.Context(), nil, m.mint, m.ten()))
	m.holds(10)
}

func TestAnExpiredRequestIsSignedAnewWithAHigherFee(t *testing.T) {
	m := newMoody(t)
	m.loseFirstSend()
	must(t, m.client.Request(t.Context(), nil, m.mint, m.ten()))
	if got := m.sent(); len(got) != 2 || feeOf(got[0]) != 0 || feeOf(got[1]) == 0 {
		t.Errorf("got %d sends, want one without a priority fee and then one with", len(got))
	}
}

func TestAnOnlyEndpointThatForgetsMakesNothingHappenTwice(t *testing.T) {
	m := newMoody(t)
	gift := []wallet.Tokens{{Mint: m.mint, Amount: 1}}
	for name, send := range map[string]func() error{
		"a deposit":  func() error { return m.client.Deposit(t.Context(), nil, m.mint, m.ten()) },
		"a transfer": func() error { return m.client.Give(t.Context(), key(1), m.owner.PublicKey(), 5, nil) },
		"a minting":  func() error { return m.client.Give(t.Context(), key(1), m.owner.PublicKey(), 0, gift) },
	} {
		m.set(200, m.forget)
		if err := send(); err == nil || len(m.sent()) != 1 {
			t.Errorf("%s: got %v after %d sends, want an error after one", name, err, len(m.sent()))
		}
	}
	m.holds(10)
}

func TestDepositsOfWhichOneExpiredAreNotSafeToRepeat(t *testing.T) {
	m := newMoody(t)
	m.loseFirstSend()
	err := m.client.Deposit(t.Context(), nil, m.mint, append(m.ten(), m.ten()...))
	if err == nil || errors.Is(err, wallet.ErrExpired) {
		t.Errorf("got %v, want an error that does not say that nothing was moved", err)
	}
	m.holds(10)
}

// After a night's sleep, the endpoint may have pruned a deposit that landed.
func TestADepositIsNotSignedAnewLongAfterItsExpiry(t *testing.T) {
	m := newMoody(t)
	m.set(10_000, func(method string, _ func()) string {
		if method == "getSignatureStatuses" && len(m.sends) == 1 {
			m.stride = 2
			return noStatus(m.cluster.Slot())
		}
		return ""
	})

	if err := m.client.Deposit(t.Context(), nil, m.mint, m.ten()); !errors.Is(err, wallet.ErrUncertain) {
		t.Errorf("got %v, want an error that leaves open whether it landed", err)
	}
	m.holds(10)
}

func TestASendThatWasTurnedAwayIsNotReportedAsSent(t *testing.T) {
	m := newMoody(t)
	draft, err := m.client.Unsigned(t.Context(), m.move())
	must(t, err)

	for _, code := range []int{429, -32429, -32003, -32005} {
		ctx, giveUp := context.WithCancel(t.Context())
		defer giveUp()
		m.set(2, func(method string, _ func()) string {
			if method == "getSignatureStatuses" {
				giveUp()
			}
			if method == "sendTransaction" {
				return fmt.Sprintf(`"error":{"code":%d,"message":"request limit reached"}`, code)
			}
			return ""
		})

		if _, err := m.client.Relay(ctx, signed(t, m.owner, draft.Bytes)); !errors.Is(err, wallet.ErrNotSent) {
			t.Errorf("relaying against error %d: got %v, want %v", code, err, wallet.ErrNotSent)
		}
		if err := m.client.Deposit(ctx, nil, m.mint, m.ten()); !errors.Is(err, wallet.ErrNotSent) {
			t.Errorf("depositing against error %d: got %v, want %v", code, err, wallet.ErrNotSent)
		}
	}
}

func TestASlowSignerLearnsOfTheExpiryOnceItIsFinal(t *testing.T) {
	m := newMoody(t)
	m.set(0, nil)
	draft, err := m.client.Unsigned(t.Context(), m.move())
	must(t, err)
	raw := signed(t, m.owner, draft.Bytes)

	must(t, m.cluster.Advance(draft.Valid+finality-m.cluster.Slot()))
	if _, err := m.client.Relay(t.Context(), raw); !errors.Is(err, wallet.ErrNotSent) {
		t.Errorf("with the last valid height finalised: got %v, want %v", err, wallet.ErrNotSent)
	}

	must(t, m.cluster.Advance(1))
	sig, err := m.client.Relay(t.Context(), raw)
	_, stateErr := m.client.TransactionState(t.Context(), sig)
	if !errors.Is(err, wallet.ErrExpired) || !errors.Is(stateErr, wallet.ErrExpired) {
		t.Errorf("one height later: got %v and the state %v, want %v", err, stateErr, wallet.ErrExpired)
	}

	stranger := wallet.New(wallet.Config{RPC: m.direct, Addresses: m.at})
	if _, err := stranger.Relay(t.Context(), raw); !errors.Is(err, wallet.ErrNotSent) {
		t.Errorf("at a client that did not build it: got %v, want %v", err, wallet.ErrNotSent)
	}
}

func TestARelayedDepositThatLandedNeverExpires(t *testing.T) {
	m := newMoody(t)
	draft, err := m.client.Unsigned(t.Context(), m.move())
	must(t, err)
	raw, before := signed(t, m.owner, draft.Bytes), m.cluster.Slot()-1
	sig, err := m.client.Relay(t.Context(), raw)
	must(t, err)
	must(t, m.cluster.Advance(200))

	answers := map[string]string{"sendTransaction": hashNotFound}
	m.set(0, func(method string, _ func()) string { return answers[method] })
	_, err = m.client.Relay(t.Context(), raw)
	state, stateErr := m.client.TransactionState(t.Context(), sig)
	if err != nil || stateErr != nil || state != rpc.ConfirmationStatusFinalized {
		t.Errorf("sent again: got %v and the state %q, %v, want it finalised", err, state, stateErr)
	}

	lagging := map[string]string{"getSignatureStatuses": noStatus(before)}
	m.set(0, func(method string, _ func()) string { return lagging[method] })
	if state, err := m.client.TransactionState(t.Context(), sig); state != "" || err != nil {
		t.Errorf("at an endpoint that lags: got %q, %v, want it unseen", state, err)
	}
}
