package holder_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// A device is an external signer that counts its signatures, and takes only legacy transactions.
type device struct {
	solana.PrivateKey

	signed int
	before func(message []byte)
}

func (d *device) Sign(message []byte) (solana.Signature, error) {
	if message[0] >= 0x80 {
		return solana.Signature{}, errors.New("not a legacy transaction")
	}

	d.signed++
	d.before(message)

	return d.PrivateKey.Sign(message)
}

func (s *siege) useDevice() *device {
	d := &device{PrivateKey: key('o'), before: func([]byte) {}}
	s.Key = d
	s.Payer = d
	s.sent = nil

	return d
}

func TestAWrongSignatureIsNotSent(t *testing.T) {
	s := newSiege(t)
	s.useDevice().before = func(message []byte) { message[len(message)-1]++ }

	if _, err := s.Request(t.Context(), s.mint.Mint, owner, 5); !errors.Is(err, wallet.ErrBadSignature) || s.sent != nil {
		t.Errorf("got %v after %d transactions, want %v and none", err, len(s.sent), wallet.ErrBadSignature)
	}
}

func TestADeviceSignsTwiceInARace(t *testing.T) {
	needs.Time(t)

	s := newSiege(t)
	s.protect(90)

	last, err := s.begin(thief, thief, 2)
	must(t, err)

	d := s.useDevice()
	s.afterSend = func() {
		if len(s.sent) == 6 {
			s.finish(last)
		}
	}

	if err := s.Vault.Racing().WithdrawBy(t.Context(), nil, s.mint.Mint, d, owner); err != nil || d.signed > 2 {
		t.Errorf("got %v after %d signatures, want a withdrawal with at most 2", err, d.signed)
	}

	s.has(s.Holder, 10, 90, 0)
}

func TestADeviceIsNotAskedWithoutEnd(t *testing.T) {
	needs.Time(t)

	s := newSiege(t)
	s.protect(90)

	// The request is acknowledged whenever the holder looks, and replaced while the device signs.
	d := s.useDevice()
	d.before = func([]byte) { must(t, s.member.RequestBy(t.Context(), nil, s.mint.Mint, key('o'), owner, 90)) }
	s.Waiting = func(holder.Status) { s.settle(thief, thief, 2) }

	_, err := s.Withdraw(t.Context(), s.mint, owner, true)
	if !strings.Contains(fmt.Sprint(err), "6 signed attempts") || d.signed != 6 {
		t.Errorf("got %v after %d signatures, want an end after 6", err, d.signed)
	}
}

func TestADeviceMovesMoneyAndItems(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	s.useDevice()
	s.depositItem()
	s.afterSend = func() { s.settle(thief, thief, 2) }

	m, err := holder.PlanMove(t.Context(), s.Holder, next)
	must(t, err)
	must(t, m.Run(t.Context(), t.Logf))
	s.has(next, 100, 0, 0)

	if got := len(m.Report.Items); got != 1 {
		t.Errorf("got %d items moved, want 1", got)
	}
}

func TestARequestThatFailsAfterARaceSaysWhatIsWithdrawn(t *testing.T) {
	needs.Time(t)

	s := newSiege(t)
	s.protect(30)

	d := s.useDevice()
	d.before = func(message []byte) {
		if tokens, _ := s.member.TokenBalance(t.Context(), d.PublicKey(), s.mint.Mint); tokens > 0 {
			message[len(message)-1]++
		}
	}

	s.besiege()
	s.holds = false

	_, err := s.Request(t.Context(), s.mint.Mint, owner, 50)
	if !strings.Contains(fmt.Sprint(err), "request only the rest") {
		t.Errorf("got %v, want the advice to request only the rest", err)
	}

	s.has(s.Holder, 70, 30, 0)
}
