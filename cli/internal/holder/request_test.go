package holder_test

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// These are the entries of a siege.
const thief, owner = 0, 1

func key(b byte) solana.PrivateKey {
	return solana.PrivateKey(ed25519.NewKeyFromSeed(slices.Repeat([]byte{b}, ed25519.SeedSize)))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A siege is a vault in which a holder has 100 units, and whose only member has turned. It is also
// the holder's endpoint, so that the member can act between the holder's steps.
type siege struct {
	chain.Client
	*holder.Holder
	t      *testing.T
	mint   intent.Mint
	at     vault.Addresses
	member *wallet.Client

	cluster *localnet.Server

	afterSend, beforePoll func()

	mu      sync.Mutex
	sent    [][]byte // sent has every transaction that the endpoint was given.
	holds   bool     // holds makes it keep transactions back.
	refusal error    // refusal is its next answer to a send, although it passes the transaction on.
}

func newSiege(t *testing.T) *siege {
	t.Parallel()
	return startSiege(t)
}

func startSiege(t *testing.T) *siege {
	config := localnet.Config{SlotTime: 2 * time.Millisecond, HashSlots: 5000}
	cluster, err := localnet.Start(context.WithoutCancel(t.Context()), config)
	must(t, err)
	client := rpc.New(cluster.URL())
	t.Cleanup(func() { must(t, errors.Join(client.Close(), cluster.Close())) })

	s := &siege{Client: client, t: t, mint: intent.Mint{Mint: intent.Key(key('m').PublicKey()), Symbol: "GEM"}}
	s.cluster = cluster
	s.afterSend, s.beforePoll = func() {}, func() {}
	ctx, funds := t.Context(), wallet.New(wallet.Config{RPC: client})
	must(t, funds.Airdrop(ctx, solana.LAMPORTS_PER_SOL, key('q').PublicKey(), key('o').PublicKey()))
	must(t, funds.CreateMintBy(ctx, key('q'), key('m'), 0))
	must(t, funds.Mint(ctx, key('q'), s.mint.Mint, []wallet.Grant{
		{Owner: key('o').PublicKey(), Amount: 100}, {Owner: key('q').PublicKey(), Amount: 100},
	}))

	s.Holder = s.found("first")
	s.at = chain.Addresses(s.Network)
	s.member = wallet.New(wallet.Config{RPC: client, Addresses: s.at})
	_, err = s.Vault.OpenEntriesBy(ctx, s.Key, s.mint.Mint, []intent.Key{s.Address()})
	must(t, err)
	must(t, s.Vault.Deposit(ctx, nil, s.mint.Mint, []wallet.EntryAmount{
		{Owner: key('o'), Entry: owner, Amount: 100}, {Owner: key('q'), Entry: thief, Amount: 100},
	}))
	return s
}

// found creates a vault, and returns the holder in it.
func (s *siege) found(name string) *holder.Holder {
	member := intent.Key(key('q').PublicKey())
	f := &network.File{
		Version: network.Version, Name: name, ProgramID: intent.Key(localnet.DefaultVaultProgram()),
		CodeHash: intent.Hash(localnet.CodeHash()), Members: []network.Member{{Key: member, Weight: 1}},
		WithdrawDelay: 3600, DropTime: 3600, Gap: 2, FeeOwner: member, Mints: []intent.Mint{s.mint},
	}
	c := wallet.New(wallet.Config{RPC: s, Addresses: chain.Addresses(f)})
	must(s.t, c.CreateVaultBy(s.t.Context(), key('q'), chain.Founding(f)))
	must(s.t, c.AddPurseBy(s.t.Context(), key('q'), s.mint.Mint))
	return &holder.Holder{Vault: c, Network: f, Key: key('o'), Payer: key('o')}
}

func (s *siege) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.afterSend()
	if s.sent = append(s.sent, raw); s.holds {
		return solana.Signature{}, nil
	}

	sig, err := s.Client.SendRawTransactionWithOpts(ctx, raw, o)
	err, s.refusal = cmp.Or(s.refusal, err), nil
	return sig, err
}

func (s *siege) GetMultipleAccountsWithOpts(
	ctx context.Context, keys []solana.PublicKey, o *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	if keys[0] == s.at.Vault {
		s.beforePoll()
		ctx = context.WithoutCancel(ctx) // If beforePoll interrupts the holder, that is after this answer.
	}
	return s.Client.GetMultipleAccountsWithOpts(ctx, keys, o)
}

// begin certifies a height that moves an amount in two credits, with the oldest cut that the vault
// takes. It applies all but the last chunk, which it returns.
func (s *siege) begin(from, to uint32, amount uint64) (last solana.Instruction, err error) {
	chunk := func(kind uint8, entry uint32, amount uint64) []byte {
		return (&vault.Chunk{Kind: kind, Mint: s.mint.Mint, Pairs: []vault.Pair{{Entry: entry, Amount: amount}}}).Encode()
	}
	chunks := [][]byte{
		chunk(vault.ChunkDebits, from, amount), chunk(vault.ChunkCredits, to, 1), chunk(vault.ChunkCredits, to, amount-1),
	}
	heads := vault.Heads(chunks)

	v, _, err := chain.ReadVault(s.t.Context(), s.Client, s.at.Vault, rpc.CommitmentProcessed)
	must(s.t, err)
	c := &vault.Certificate{Instance: ledger.Instance{Height: v.Height + 1}, Cut: v.Floor, Head: heads[0]}
	signature := ed25519.Sign(ed25519.PrivateKey(key('q')), c.Message(s.Network.Hash()))
	c.Signed = []vault.MemberSignature{{Signature: intent.Signature(signature)}}

	ixs := []solana.Instruction{s.at.Certify(c)}
	for i := range chunks {
		ix, err := s.at.Apply(chunks[i], heads[i+1])
		must(s.t, err)
		ixs = append(ixs, ix)
	}
	for {
		err := s.member.SendSigned(s.t.Context(), key('q'), nil, ixs[:3]...)
		if failed, ok := errors.AsType[*wallet.FailedError](err); !ok || failed.Code != vault.TooSoon {
			return ixs[3], err
		}
	}
}

func (s *siege) finish(last solana.Instruction) {
	must(s.t, s.member.SendSigned(s.t.Context(), key('q'), nil, last))
}

// settle settles a height that moves an amount, and reports whether the vault took it.
func (s *siege) settle(from, to uint32, amount uint64) bool {
	last, err := s.begin(from, to, amount)
	if err == nil {
		s.finish(last)
	}
	return err == nil
}

// protect has an amount requested and acknowledged.
func (s *siege) protect(amount uint64) {
	_, err := s.Request(s.t.Context(), s.mint.Mint, owner, amount)
	must(s.t, err)
	s.settle(thief, thief, 2)
}

// plunder makes the member take all of the entry whenever it can, and acknowledge what stops it.
func (s *siege) plunder() {
	s.afterSend = func() {
		for _, amount := range []uint64{100, 30} {
			s.settle(owner, thief, amount)
		}
		s.settle(thief, thief, 2)
	}
}

// has checks the holder's tokens in a vault and outside it, and what it has requested there.
func (s *siege) has(h *holder.Holder, inside, outside, requested uint64) {
	s.t.Helper()
	a, err := h.Vault.Account(s.t.Context(), h.Address(), s.mint.Mint)
	must(s.t, err)
	if a.Entry.Available != inside || a.Tokens != outside || a.Entry.Requested != requested {
		s.t.Errorf("got %d inside, %d outside and %d requested, want %d, %d and %d",
			a.Entry.Available, a.Tokens, a.Entry.Requested, inside, outside, requested)
	}
}

func TestASecondRequestKeepsWhatTheFirstProtected(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ amount, inside, outside, requested uint64 }{
		"for more":     {100, 10, 90, 10},
		"the same":     {90, 100, 0, 90},
		"receive-only": {vault.ReceiveOnly, 10, 90, vault.ReceiveOnly},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSiege(t)
			s.protect(90)
			s.plunder()

			taken, err := s.Request(t.Context(), s.mint.Mint, owner, c.amount)
			if err != nil || taken != c.outside {
				t.Errorf("got %d withdrawn, %v, want %d", taken, err, c.outside)
			}
			s.has(s.Holder, c.inside, c.outside, c.requested)
		})
	}
}

func TestClosingKeepsWhatARequestProtected(t *testing.T) {
	s := newSiege(t)
	s.protect(90)
	s.plunder()
	if r, err := s.Close(t.Context(), s.mint.Mint, owner, true); err != nil || !r.Closed || r.Taken != 90 {
		t.Errorf("got %+v, %v, want it closed, with 90 taken first", r, err)
	}
	s.has(s.Holder, 0, 100, 0)
}

func TestMovingKeepsWhatARequestProtected(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	s.protect(90)
	s.plunder()
	m, err := holder.PlanMove(t.Context(), s.Holder, next)
	must(t, err)
	must(t, m.Run(t.Context(), t.Logf))
	s.has(next, 100, 0, 0)
}

func TestARequestThatProtectsNothingYetIsJustReplaced(t *testing.T) {
	s := newSiege(t)
	for _, amount := range []uint64{90, 100} {
		_, err := s.Request(t.Context(), s.mint.Mint, owner, amount)
		must(t, err)
	}
	s.has(s.Holder, 100, 0, 100)
}

// besiege has another height begin to credit whenever the holder looks, until it has sent two copies
// of a transaction. The endpoint keeps the first copy back.
func (s *siege) besiege() {
	var last solana.Instruction
	s.beforePoll = func() {
		if last != nil {
			s.finish(last)
		}
		var err error
		last, err = s.begin(thief, thief, 2)
		must(s.t, err)
	}

	s.sent, s.holds = nil, true
	s.afterSend = func() {
		if s.holds = false; len(s.sent) == 2 {
			s.finish(last)
			s.beforePoll = func() {}
		}
	}
}

// release acknowledges what is requested, and passes on the copy that the endpoint has kept back.
func (s *siege) release() {
	s.settle(thief, thief, 2)
	_, _ = s.Client.SendRawTransactionWithOpts(s.t.Context(), s.sent[0], rpc.TransactionOpts{}) // It may well fail.
	s.settle(thief, thief, 2)
}

func TestASecondRequestRacesForAFreeSlot(t *testing.T) {
	s := newSiege(t)
	s.protect(90)
	s.besiege()
	_, err := s.Request(t.Context(), s.mint.Mint, owner, vault.Everything)
	must(t, err)
	s.has(s.Holder, 10, 90, vault.Everything)
}

func TestAReceiveOnlyEntryKeepsItsIncomeAcrossWithdrawals(t *testing.T) {
	s := newSiege(t)
	s.protect(vault.ReceiveOnly)
	for _, outside := range []uint64{130, 160} {
		if !s.settle(thief, owner, 30) || s.settle(owner, thief, 2) {
			t.Fatal("got a payment to the entry refused or a debit accepted, want neither")
		}
		_, err := s.Withdraw(t.Context(), s.mint, owner, false)
		must(t, err)
		s.has(s.Holder, 0, outside, vault.ReceiveOnly)
	}
}

func TestACopyFromARaceWithdrawsNoMoreThanWasRequested(t *testing.T) {
	s := newSiege(t)
	s.protect(30)
	s.besiege()
	_, err := s.Request(t.Context(), s.mint.Mint, owner, 50)
	must(t, err)
	s.has(s.Holder, 70, 30, 20)

	s.release()
	s.has(s.Holder, 50, 50, 0)
}

func TestACopyFromARaceDepositsNothingAgain(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	must(t, s.member.Mint(t.Context(), key('q'), s.mint.Mint, []wallet.Grant{{Owner: key('o').PublicKey(), Amount: 500}}))
	_, err := next.Vault.OpenEntriesBy(t.Context(), s.Key, s.mint.Mint, []intent.Key{s.Address()})
	must(t, err)
	s.protect(90)
	m, err := holder.PlanMove(t.Context(), s.Holder, next)
	must(t, err)

	s.besiege()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := m.Run(ctx, func(format string, _ ...any) {
		if strings.HasPrefix(format, "%s is in entry") {
			stop()
		}
	}); !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want the move stopped after its first part", err)
	}

	s.release()
	s.has(next, 90, 510, 0) // The copy has only withdrawn the rest.
}

// The endpoint passes the transaction on, and says that it met a pending height.
func TestAFalseRefusalDoesNotRepeatARequest(t *testing.T) {
	s := newSiege(t)
	s.protect(30)
	pending := map[string]any{"InstructionError": []any{0.0, map[string]any{"Custom": float64(vault.HeightPending)}}}
	s.refusal = &jsonrpc.RPCError{Code: -32002, Message: "Transaction simulation failed", Data: pending}
	s.afterSend = func() { s.settle(thief, thief, 2) }

	if taken, err := s.Request(t.Context(), s.mint.Mint, owner, 50); err != nil || taken != 30 {
		t.Errorf("got %d withdrawn, %v, want 30", taken, err)
	}
	s.has(s.Holder, 70, 30, 20)
}
