package node

import (
	"cmp"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// In these steps one key has a session in each of two mints. Its limits are separate, and a revoke ends both.

// twoMints is what the first user has agreed to, by the number of the mint.
type twoMints struct {
	*sequence

	// left is what the key may still spend, and paid is what the shop has received.
	left, paid [2]uint64
	// spares are approvals that are signed, but not submitted yet.
	spares []*spareApproval
	// signed counts all approvals.
	signed uint64
}

// A spareApproval is valid until a revoke, or until a session in its own mint is used up.
type spareApproval struct {
	signed  *intent.Signed
	mint    int
	isValid bool
}

// payInTwoMints draws approvals, payments and revokes.
func (s *sequence) payInTwoMints() {
	s.vault.Open(s.file.Mints[1].Mint, s.shop)
	s.stockTokens()

	m := &twoMints{sequence: s}
	steps := []func(mint int){m.signSpare, m.signSpare, m.submitSpare, m.submitSpare, m.payByKey, m.payByKey, m.revokeKey}

	for range 2 * virtualLength {
		steps[s.IntN(len(steps))](s.IntN(2))
		s.settle()
		s.nextSecond()
		m.checkWallets()
	}
}

func (m *twoMints) signSpare(mint int) {
	m.signed++
	nonce := lastEighth + m.signed // The wallet's other intents take the lowest nonces.

	approval := m.signRaw(0, walletKey(0), intent.Intent{
		Kind: intent.Session, To: new(publicOf(seedKey("session", 0))), Mint: &m.file.Mints[mint].Mint,
		MaxVolume: 20, Actions: []intent.Action{"pay"}, Nonce: nonce, Expires: time.Now().Unix() + longLife,
	})

	m.t.Logf("an approval in mint %d: %s", mint, describe(approval))
	m.spares = append(m.spares, &spareApproval{signed: approval, mint: mint, isValid: true})
}

// submitSpare submits the oldest approval for a mint in which the key has no session.
func (m *twoMints) submitSpare(mint int) {
	if m.left[mint] > 0 {
		return
	}

	isOfMint := func(a *spareApproval) bool { return a.mint == mint }
	if !slices.ContainsFunc(m.spares, isOfMint) {
		m.signSpare(mint)
	}

	at := slices.IndexFunc(m.spares, isOfMint)
	spare := m.spares[at]
	m.spares = slices.Delete(m.spares, at, at+1)

	if r := m.sendRaw(0, walletKey(0), spare.signed.Intent); r.ok() != spare.isValid {
		m.t.Fatalf("an approval in mint %d: got %v, want success: %v", mint, r, spare.isValid)
	}

	if spare.isValid {
		m.left[mint] = spare.signed.MaxVolume
	} else {
		m.cancelRaw(0, spare.signed.Nonce)
	}
}

func (m *twoMints) payByKey(mint int) {
	amount := 10 + 10*m.Uint64N(2)
	isAllowed := amount <= m.left[mint]

	payment := intent.Intent{Kind: intent.Pay, To: &m.shop, Mint: &m.file.Mints[mint].Mint, Amount: amount}
	if r := m.sendRaw(0, seedKey("session", 0), payment); r.ok() != isAllowed {
		m.t.Fatalf("a key with %v left pays %d in mint %d: got %v, want success: %v", m.left, amount, mint, r, isAllowed)
	}

	if !isAllowed {
		return
	}

	m.left[mint] -= amount
	m.paid[mint] += amount

	if m.left[mint] == 0 {
		m.endSession(mint)
	}
}

func (m *twoMints) revokeKey(int) {
	if m.left == [2]uint64{} {
		return
	}

	m.settles(0, order{Do: "revoke"})
	m.endSession(0)
	m.endSession(1)
}

func (m *twoMints) endSession(mint int) {
	m.left[mint] = 0

	for _, spare := range m.spares {
		spare.isValid = spare.isValid && spare.mint != mint
	}
}

// checkWallets compares the key's sessions and the shop's balances with the model.
func (m *twoMints) checkWallets() {
	user, err := m.readers[0].Wallet(m.context(), publicOf(walletKey(0)))
	m.check(err)

	shop, err := m.readers[0].Wallet(m.context(), m.shop)
	m.check(err)

	var left, paid [2]uint64

	numbers := map[intent.Key]int{m.file.Mints[0].Mint: 0, m.file.Mints[1].Mint: 1}
	for _, session := range user.Sessions {
		left[numbers[session.Mint]] += session.MaxVolume - *cmp.Or(session.ConfirmedUsed, &session.Used)
	}

	for _, entry := range shop.Entries {
		paid[numbers[entry.Mint]] += entry.Balance
	}

	if left != m.left || paid != m.paid {
		m.t.Fatalf("got %v left and %v paid, want %v and %v", left, paid, m.left, m.paid)
	}
}
