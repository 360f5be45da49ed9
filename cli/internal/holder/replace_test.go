package holder_test

import (
	"context"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
)

func TestHowARequestOf90IsReplaced(t *testing.T) {
	for name, c := range map[string]struct {
		holds, amount uint64
		acknowledged  bool
		want          holder.Replacement
	}{
		"by the same":          {90, 90, true, holder.Replacement{}},
		"before it protects":   {90, 100, false, holder.Replacement{Request: 100}},
		"in an empty entry":    {0, 50, true, holder.Replacement{Request: 50}},
		"by more":              {90, 100, true, holder.Replacement{Take: 90, Request: 10}},
		"by more than is left": {40, 100, true, holder.Replacement{Take: 40, Request: 10}},
		"by everything":        {90, vault.Everything, true, holder.Replacement{Take: 90, Request: vault.Everything}},
		"by less":              {90, 50, true, holder.Replacement{Request: 50, Exposes: true}},
	} {
		s := holder.Status{WithdrawalStatus: wallet.WithdrawalStatus{Amount: c.holds, Acknowledged: c.acknowledged}}
		if got := holder.Replace(vault.Entry{Requested: 90, Available: c.holds}, s, c.amount); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// refusing is an endpoint that drops the first transaction, and says that it met a pending height.
type refusing struct {
	*siege
	meanwhile func() // meanwhile runs before the refusal, and is nil afterwards.
}

func (e *refusing) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	if e.meanwhile == nil {
		return e.siege.SendRawTransactionWithOpts(ctx, raw, o)
	}
	e.meanwhile()
	e.meanwhile = nil

	pending := map[string]any{"InstructionError": []any{0.0, map[string]any{"Custom": float64(vault.HeightPending)}}}
	return solana.Signature{}, &jsonrpc.RPCError{Code: -32002, Message: "Transaction simulation failed", Data: pending}
}

// The entry gets another request of 30, which looks as if the refused transaction had landed.
func TestARequestThatChangesMeanwhileIsNotExposed(t *testing.T) {
	s := newSiege(t)
	s.protect(30)
	endpoint := &refusing{s, func() {
		again := []wallet.EntryAmount{{Owner: key('o'), Entry: owner, Amount: 30}}
		must(t, s.member.Request(t.Context(), key('q'), s.mint.Mint, again))
		s.settle(thief, thief, 2)
	}}
	s.Vault = wallet.New(wallet.Config{RPC: endpoint, Addresses: s.at})

	taken, err := s.Request(t.Context(), s.mint.Mint, owner, 50)
	if err == nil || !strings.Contains(err.Error(), "disagree about the entry's request") || taken != 0 {
		t.Errorf("got %d withdrawn, %v, want none, and the contradiction named", taken, err)
	}
	s.has(s.Holder, 100, 0, 30)
}

// misled is an honest endpoint whose witness is not.
type misled struct {
	*siege
	witness chain.Client
}

func (e misled) Witnesses() []endpoints.Endpoint {
	liar := endpoints.Endpoint{Client: e.witness.(*rpc.Client), Name: "liar"}
	return []endpoints.Endpoint{liar, liar}
}

// The witness is another cluster with the same vault, on which the request was made.
func TestOneEndpointOfTwoCannotPretendThatARequestIsMade(t *testing.T) {
	s, other := newSiege(t), startSiege(t)
	other.protect(90)
	s.Vault = wallet.New(wallet.Config{RPC: misled{s, other.Client}, Addresses: s.at})

	_, err := s.Request(t.Context(), s.mint.Mint, owner, 90)
	must(t, err)
	s.has(s.Holder, 100, 0, 90)
}

// The witness shows a request of 10 that one of 50 has replaced, until the holder has polled twice.
func TestNothingIsWithdrawnForARequestThatOnlyALaggingEndpointShows(t *testing.T) {
	s, past := newSiege(t), startSiege(t)
	past.protect(10)
	s.protect(10)
	s.protect(60)

	endpoint := &misled{s, past.Client}
	polls := 0
	s.Vault = wallet.New(wallet.Config{RPC: endpoint, Addresses: s.at})
	s.beforePoll = func() {
		if polls++; polls == 2 {
			endpoint.witness = s.Client
		}
	}

	if taken, err := s.Request(t.Context(), s.mint.Mint, owner, 30); err != nil || taken != 0 {
		t.Errorf("got %d withdrawn, %v, want 0", taken, err)
	}

	s.has(s.Holder, 90, 10, 30)
}
