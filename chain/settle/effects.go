package settle

import (
	"context"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/drive"
	"github.com/phantom-paradox/paradox/chain/internal/settling"
	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/ledger"
)

// drive runs the machine, which has been started, until it is done.
func (s *Settler) drive(ctx context.Context) {
	s.cfg.Driver.Drive(ctx, drive.Program{
		Step: s.step, Perform: s.perform, Signals: [2]<-chan struct{}{s.cfg.Wake, s.kick},
	})
}

// step steps the machine, and publishes the statuses of its jobs.
func (s *Settler) step(in routine.Input) routine.Output {
	out := s.machine.Step(in)

	s.mu.Lock()
	defer s.mu.Unlock()

	for _, e := range s.jobs {
		e.status = e.job.Status()
	}

	return out
}

func (s *Settler) allJobs() []*settling.Job {
	s.mu.Lock()
	defer s.mu.Unlock()

	jobs := make([]*settling.Job, 0, len(s.jobs))
	for _, e := range s.jobs {
		jobs = append(jobs, e.job)
	}

	return jobs
}

// endpoints returns the clients behind the pool.
func (s *Settler) endpoints() []settling.Endpoint {
	var out []settling.Endpoint
	for _, source := range chain.SourcesOf(s.cfg.RPC) {
		out = append(out, source.RPC)
	}

	return out
}

// perform answers a request of the machine.
func (s *Settler) perform(ctx context.Context, what any, _ func(any) error) (any, error) {
	switch r := what.(type) {
	case settling.Write:
		return nil, s.write(r.Job, r.Changes)
	case settling.AgreeOnStage:
		return chain.Agreed(s.cfg.RPC, func(at chain.Client) (Stage, error) {
			v, _, err := chain.ReadVault(ctx, at, s.addr.Vault, rpc.CommitmentFinalized)

			return r.Of(v), err
		})
	case interface{ Route() settling.Via }:
		if at, ok := r.Route().Endpoint.(chain.Client); ok {
			return s.ask(ctx, at, what)
		}

		return s.ask(endpoints.Turn(ctx, r.Route().Turn), s.cfg.RPC, what)
	default:
		return nil, fmt.Errorf("settler: unknown request %T", what)
	}
}

// ask passes a request to an endpoint or a pool.
func (s *Settler) ask(ctx context.Context, at chain.Client, what any) (any, error) {
	switch r := what.(type) {
	case settling.ReadVault:
		v, clock, err := chain.ReadVault(ctx, at, s.addr.Vault, r.Commitment)

		return settling.Account{Vault: v, Clock: clock}, err
	case settling.BlockHeight:
		return at.GetBlockHeight(ctx, rpc.CommitmentFinalized)
	case settling.Blockhash:
		return chain.LatestBlockhash(ctx, at)
	case settling.Statuses:
		return at.GetSignatureStatuses(ctx, true, r.Signatures...)
	case settling.Prices:
		return at.GetRecentPrioritizationFees(ctx, r.Written)
	case settling.Payer:
		options := &rpc.GetAccountInfoOpts{Commitment: rpc.CommitmentProcessed}

		return at.GetAccountInfoWithOpts(ctx, s.cfg.Payer.PublicKey(), options)
	case settling.Send:
		s.noteSent(r.Raw)

		options := rpc.TransactionOpts{PreflightCommitment: rpc.CommitmentProcessed, SkipPreflight: r.SkipPreflight}

		return at.SendRawTransactionWithOpts(ctx, r.Raw, options)
	default:
		return nil, fmt.Errorf("settler: unknown request %T", what)
	}
}

// noteSent passes a transaction to Config.Sent, with the fee that it pays if Solana executes it.
func (s *Settler) noteSent(raw []byte) {
	if s.cfg.Sent == nil {
		return
	}

	tx, err := solana.TransactionFromBytes(raw)
	if err != nil || len(tx.Signatures) == 0 {
		return // Solana executes no such transaction.
	}

	fee := chain.UsualFee * uint64(len(tx.Signatures))
	if priority := tx.Message.TransactionConfig.PriorityFee; priority != nil {
		fee += *priority
	}

	s.cfg.Sent(tx.Signatures[0], fee)
}

// write journals what belongs to a job, unless it was forgotten meanwhile: the record would never be read again.
func (s *Settler) write(j *settling.Job, changes []ledger.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	if e := s.jobs[j.Key()]; e == nil || e.job != j {
		return settling.ErrForgotten
	}
	return s.cfg.Store.Write(changes)
}
