package doctor

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// methods names each method for following and settling that all endpoints refuse. An endpoint that does not answer, or
// belongs to another cluster, has a finding of its own and does not count.
func (v *visit) methods(ctx context.Context) []Finding {
	if v.file == nil {
		return nil
	}

	var common map[string]error

	for _, url := range v.endpoints() {
		switch own := v.refusedAt(ctx, url); {
		case own == nil:
		case len(own) == 0:
			return nil
		case common == nil:
			common = own
		default:
			maps.DeleteFunc(common, func(method string, _ error) bool { return own[method] == nil })
		}
	}

	var found []Finding
	for _, method := range slices.Sorted(maps.Keys(common)) {
		found = append(found, warn("rpc methods", "Add an endpoint that serves it to chain.rpc, or upgrade Paradox.",
			"every endpoint refuses %s: %w", method, common[method]))
	}

	return found
}

// refusedAt returns the methods that an endpoint refuses, or nil if it cannot be used at all.
func (v *visit) refusedAt(ctx context.Context, url string) map[string]error {
	ctx, cancel := context.WithTimeout(ctx, rpcWait)
	defer cancel()

	// Refusals must not pause the endpoint, and a rate limit is not waited for.
	pool, err := endpoints.New(ctx, endpoints.Config{
		Endpoints: []string{url}, Genesis: solana.Hash(v.file.Cluster), Rest: time.Nanosecond, Patience: time.Second,
	})
	if err != nil {
		return nil
	}
	defer pool.Close()

	outcomes := tryMethods(ctx, pool.Endpoints()[0], chain.Addresses(v.file).Vault)
	maps.DeleteFunc(outcomes, func(_ string, err error) bool {
		return !endpoints.IsRefusal(err) && !errors.Is(err, endpoints.ErrAnswer)
	})

	return outcomes
}

// tryMethods calls each method once, with the options of a node, and returns the errors.
func tryMethods(ctx context.Context, c chain.Client, vault solana.PublicKey) map[string]error {
	errs := map[string]error{}

	_, _, errs["getMultipleAccounts"] = chain.ReadVault(ctx, c, vault, rpc.CommitmentProcessed)
	_, _, errs["getAccountInfo"] = chain.ReadAccount(ctx, c, vault, rpc.CommitmentProcessed)
	_, errs["getLatestBlockhash"] = chain.LatestBlockhash(ctx, c)
	_, errs["getBlockHeight"] = c.GetBlockHeight(ctx, rpc.CommitmentFinalized)
	_, errs["getSignatureStatuses"] = c.GetSignatureStatuses(ctx, true, solana.Signature{1})
	_, errs["getRecentPrioritizationFees"] = c.GetRecentPrioritizationFees(ctx, solana.PublicKeySlice{vault})

	// An endpoint that serves the method rejects these bytes, which are not a transaction.
	if _, err := c.SendRawTransactionWithOpts(ctx, []byte{0}, rpc.TransactionOpts{}); !endpoints.IsRejection(err) {
		errs["sendTransaction"] = err
	}

	const fewTransactions = 16

	page, _, err := chain.ListTransactions(ctx, c, vault, chain.Listing{Limit: fewTransactions})
	errs["getSignaturesForAddress"] = err

	if i := slices.IndexFunc(page, func(t chain.ListedTransaction) bool { return !t.Failed }); i >= 0 {
		_, errs["getTransaction"] = chain.FetchListed(ctx, c, page[i].ID)
	}

	return errs
}
