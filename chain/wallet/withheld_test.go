package wallet_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// hashSlots is the life of a blockhash in these tests. It ends only when a test advances the cluster.
const hashSlots = 2000

// A heldDeposit is a deposit that a wallet has signed and its sponsor holds.
type heldDeposit struct {
	cluster *localnet.Server
	rpc     *rpc.Client
	node    *wallet.Client
	move    wallet.Move
	signed  []byte
}

func holdDeposit(t *testing.T) *heldDeposit {
	t.Parallel()

	ctx := t.Context()
	cluster, client := start(t)
	program := localnet.DefaultVaultProgram()
	at := vault.NewAddresses(intent.Key(program), founding().Hash(program))
	node := wallet.New(wallet.Config{RPC: client, Addresses: at})
	sponsor := key(sponsorKey)
	player := intent.Key(key(playerKey).PublicKey())
	mint := intent.Key(key(2).PublicKey())

	must(t, node.Airdrop(ctx, solana.LAMPORTS_PER_SOL, sponsor.PublicKey()))
	must(t, node.CreateMintBy(ctx, sponsor, key(2), 6))
	must(t, node.CreateVaultBy(ctx, sponsor, founding()))
	must(t, node.AddPurseBy(ctx, sponsor, mint))
	must(t, node.Mint(ctx, sponsor, mint, []wallet.Grant{{Owner: solana.PublicKey(player), Amount: 100}}))
	entries, err := node.OpenEntriesBy(ctx, sponsor, mint, []intent.Key{player})
	must(t, err)

	h := &heldDeposit{cluster: cluster, rpc: client, node: node, move: wallet.Move{
		Tag: vault.TagDeposit, Wallet: player, Mint: mint, Entry: entries[player], Amount: 5,
		FeePayer: intent.Key(sponsor.PublicKey()),
	}}
	h.nameWallet(t, 10) // These are older than the draft, so they are not searched.
	must(t, cluster.Advance(4))
	h.sign(t)

	return h
}

// sign has the node draft the deposit, and the wallet sign it.
func (h *heldDeposit) sign(t *testing.T) {
	draft, err := h.node.Unsigned(t.Context(), h.move)
	must(t, err)
	h.signed, err = wallet.Sign(draft.Bytes, key(playerKey))
	must(t, err)
}

// nameWallet lands so many transactions that name the wallet.
func (h *heldDeposit) nameWallet(t *testing.T, n uint64) {
	for i := range n {
		grants := []wallet.Grant{{Owner: solana.PublicKey(h.move.Wallet), Amount: 1 + i}}
		must(t, h.node.Mint(t.Context(), key(sponsorKey), h.move.Mint, grants))
	}
}

// sendSecretly has the sponsor sign the deposit and send it past the node.
func (h *heldDeposit) sendSecretly(t *testing.T) {
	raw, err := wallet.Sign(h.signed, key(sponsorKey))
	must(t, err)

	_, err = h.rpc.SendRawTransaction(t.Context(), raw)
	must(t, err)
	must(t, h.cluster.Advance(4))
}

// end returns what the node says of the deposit once its blockhash has expired.
func (h *heldDeposit) end(t *testing.T) (rpc.ConfirmationStatusType, error) {
	sig, err := h.node.Relay(t.Context(), h.signed)
	must(t, err)

	if state, err := h.node.TransactionState(t.Context(), sig); state != "" || err != nil {
		t.Fatalf("before it expires: got %q, %v, want no state", state, err)
	}

	must(t, h.cluster.Advance(hashSlots+10))

	return h.node.TransactionState(t.Context(), sig)
}

func TestADepositThatItsSponsorNeverSendsExpires(t *testing.T) {
	h := holdDeposit(t)
	h.nameWallet(t, 2)

	if state, err := h.end(t); !errors.Is(err, wallet.ErrExpired) {
		t.Errorf("got %q, %v, want %v", state, err, wallet.ErrExpired)
	}
}

func TestATransactionOfALaterVersionHidesNoExpiry(t *testing.T) {
	h := holdDeposit(t)
	proxy, err := rpctest.StartContext(t.Context(), h.cluster.URL())
	must(t, err)
	defer proxy.Close()

	program := localnet.DefaultVaultProgram()
	at := vault.NewAddresses(intent.Key(program), founding().Hash(program))
	h.node = wallet.New(wallet.Config{RPC: rpc.New(proxy.URL()), Addresses: at, Sent: func(sig solana.Signature) {
		proxy.Set(rpctest.Faults{Versions: map[solana.Signature]int{sig: 2}})
	}})
	h.sign(t)
	h.nameWallet(t, 1)

	if state, err := h.end(t); !errors.Is(err, wallet.ErrExpired) {
		t.Errorf("got %q, %v, want %v", state, err, wallet.ErrExpired)
	}
}

func TestADepositThatItsSponsorSendsSecretlyIsFound(t *testing.T) {
	h := holdDeposit(t)
	h.sendSecretly(t)
	h.nameWallet(t, 2)

	if state, err := h.end(t); state != rpc.ConfirmationStatusFinalized || err != nil {
		t.Errorf("got %q, %v, want it finalized", state, err)
	}
}

// A lenientCluster shows transactions whose first signature does not hold by this client's rule. A cluster
// with SIMD-0376 accepts such signatures, because it verifies with the cofactor.
type lenientCluster struct{ *rpc.Client }

func (c lenientCluster) GetTransaction(
	ctx context.Context, sig solana.Signature, opts *rpc.GetTransactionOpts,
) (*rpc.GetTransactionResult, error) {
	r, err := c.Client.GetTransaction(ctx, sig, opts)
	if err == nil {
		r.Transaction.GetBinary()[1] ^= 1
	}

	return r, err
}

func TestADepositIsFoundWhateverItsSponsorsSignature(t *testing.T) {
	h := holdDeposit(t)
	program := localnet.DefaultVaultProgram()
	at := vault.NewAddresses(intent.Key(program), founding().Hash(program))
	h.node = wallet.New(wallet.Config{RPC: lenientCluster{h.rpc}, Addresses: at})
	h.sign(t)
	h.sendSecretly(t)

	if state, err := h.end(t); state != rpc.ConfirmationStatusFinalized || err != nil {
		t.Errorf("got %q, %v, want it finalized", state, err)
	}
}

func TestADepositThatItsSponsorBuriesIsNotCalledExpired(t *testing.T) {
	h := holdDeposit(t)
	h.sendSecretly(t)
	h.nameWallet(t, 9)

	if state, err := h.end(t); state != "" || err != nil {
		t.Errorf("got %q, %v, want no state", state, err)
	}
}

func TestARelayedTransactionNeedsItsWalletsSignature(t *testing.T) {
	h := holdDeposit(t)
	both, err := wallet.Sign(h.signed, key(sponsorKey))
	must(t, err)

	for name, raw := range map[string][]byte{
		"only the sponsor's":    slices.Concat(both[:65], make([]byte, 64), both[129:]),
		"a wrong sponsor's one": slices.Concat(both[:1], both[65:129], both[65:]),
	} {
		if _, err := h.node.Relay(t.Context(), raw); !errors.Is(err, wallet.ErrForeign) {
			t.Errorf("%s: got %v, want %v", name, err, wallet.ErrForeign)
		}
	}
}
