package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/proof"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type vaultSettleCmd struct {
	vaultFlags   `embed:""`
	keyFileFlags `embed:""`
	Node         string `help:"A node that has decided the height; default: that of the home." placeholder:"URL"`
	Yes          bool   `short:"y" help:"Do not ask for confirmation."`

	Price uint64 `help:"Priority price in micro-lamports per compute unit; default: as members bid." placeholder:"N"`
}

func (vaultSettleCmd) Help() string {
	return `Anyone can settle the height that the committee has decided, or complete one that is pending, and pays the
fees. The certificate and the chunks come from a node, which need not be trusted. Use it when no member can pay, or
with --price to outbid transactions that crowd the vault. The command can be repeated.`
}

// settleCost is a balance, in lamports, that pays for a few transactions and leaves the payer its rent.
const settleCost = 2_000_000

func (v vaultSettleCmd) Run(ctx context.Context, a *app) error {
	return v.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {
		key, err := v.load(ctx, a, t.config)
		if err != nil {
			return err
		}
		t.payer = solana.PrivateKey(key)

		account, err := t.settleable(ctx)
		if err != nil {
			return err
		}

		job, err := v.nextJob(ctx, t, account)
		if errors.Is(err, client.ErrUnknown) && account.Pending == nil {
			return t.printHeight(account.Height, 0, "the node has decided no later one")
		}
		if err != nil {
			return err
		}
		if err := v.approve(ctx, t, job); err != nil {
			return err
		}

		status, err := settle.Once(ctx, settle.Config{
			File: t.file, RPC: t.pool, Payer: solana.PrivateKey(key),
			MinPrice: v.Price, MaxPrice: v.Price, RescuePrice: 1, // the price that was approved never rises
		}, job)
		if err != nil && advice.LacksSOL(err.Error()) {
			return fmt.Errorf("height %d is not settled yet: %w", job.Header.Height,
				&wallet.FailedError{Detail: wallet.ErrNoSOL.Error(), NoSOL: true})
		}
		if err != nil {
			return fmt.Errorf("height %d is not settled yet; run this again, perhaps with a higher --price: %w",
				job.Header.Height, err)
		}
		return t.printSettled(status)
	})
}

// settleable returns the vault's account, unless its next height is being taken back.
func (t *vaultClient) settleable(ctx context.Context) (*vault.Vault, error) {
	account, _, err := chain.ReadVault(ctx, t.pool, chain.Addresses(t.file).Vault, rpc.CommitmentConfirmed)
	switch {
	case err != nil:
		return nil, err
	case account == nil:
		return nil, wallet.ErrNoVault
	case account.Pending != nil && account.Pending.Reversing:
		return nil, fmt.Errorf("%w: height %d is being taken back, and can no longer settle", errRefused, account.Height+1)
	}
	return account, nil
}

// nextJob gets the height after the vault's from the node, and verifies it. The error is client.ErrUnknown if the node
// has not decided that height.
func (v vaultSettleCmd) nextJob(ctx context.Context, t *vaultClient, account *vault.Vault) (job settle.Job, err error) {
	address, height := nodeAddress{Home: v.Home, Node: v.Node}, account.Height+1
	node, err := address.connect(ctx, t.a)
	if err != nil {
		return job, err
	}
	defer node.Close()

	if _, err := node.Round(ctx, height); err != nil {
		return job, fmt.Errorf("asking the node for height %d: %w", height, address.explainUnreachable(err))
	}
	answer, err := node.Chunks(ctx, height)
	if err != nil {
		return job, address.explainUnreachable(err)
	}

	job, err = proof.NextHeight(t.file, account, answer)
	if err != nil {
		return job, fmt.Errorf("%w: the node's height %d: %w; ask another node with --node", errMismatch, height, err)
	}
	return job, nil
}

// approve shows what settling can cost, and asks.
func (v vaultSettleCmd) approve(ctx context.Context, t *vaultClient, job settle.Job) error {
	const mostUnits = 1_400_000 // of one transaction
	most := chain.UsualFee + cmp.Or(v.Price, settle.DefaultMaxPrice)*mostUnits/1_000_000

	t.expectCost(most*uint64(len(job.Chunks)+usualTransactions), 0)
	if err := t.canPay(ctx, settleCost); err != nil {
		return err
	}

	return t.a.confirm(ctx, v.Yes, func(w io.Writer) {
		fmt.Fprintf(w, "settle   height %d of %s: %s in %s\ncosts    up to about %s for each transaction, paid by %s\n",
			job.Header.Height, t.file.Name, count(job.Header.Count, "intent"), count(len(job.Chunks), "chunk"),
			formatSOL(most), signerAddress(t.payer))
	})
}

// printSettled reports how a job has ended.
func (t *vaultClient) printSettled(status settle.Status) error {
	if status.Stage != settle.StageSettled {
		return usererr.Advise(
			fmt.Errorf("%w: the vault has gone on without this header of height %d", errMismatch, status.Height),
			usererr.Command("see its current height", "vault", "status"))
	}
	sent := status.Transactions
	return t.printHeight(status.Height, sent, "this command sent "+count(sent, "transaction"))
}

func (t *vaultClient) printHeight(height uint64, sent int, remark string) error {
	return t.a.print(map[string]any{"height": height, "sent": sent}, func(w io.Writer) {
		fmt.Fprintf(w, "the vault has settled height %d; %s\n", height, remark)
	})
}
