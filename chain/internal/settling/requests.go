package settling

import (
	"errors"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/ledger"
)

// An Endpoint is a handle that Config.Endpoints gives out, and that requests name.
type Endpoint any

// Via chooses who answers a request.
type Via struct {
	// Endpoint is the only one to ask. If it is nil the pool is asked, beginning at the endpoint of Turn.
	Endpoint Endpoint
	Turn     uint
}

// Route returns the Via of a request that embeds it.
func (v Via) Route() Via { return v }

// ReadVault asks for the vault. The answer is an [Account].
type ReadVault struct {
	Via

	Commitment rpc.CommitmentType
}

// An Account is the vault, or nil if there is none, with the moment at which it was read.
type Account struct {
	Vault *vault.Vault
	Clock vault.Clock
}

// AgreeOnStage asks for the stage on which the endpoints agree. Of returns the stage that one finalised vault shows.
type AgreeOnStage struct {
	Of func(*vault.Vault) lifecycle.Stage
}

// BlockHeight asks for the finalised block height, a uint64.
type BlockHeight struct{ Via }

// Blockhash asks for the blockhash of a new transaction, an *rpc.LatestBlockhashResult.
type Blockhash struct{ Via }

// Statuses asks what has become of transactions. The answer is an *rpc.GetSignatureStatusesResult.
type Statuses struct {
	Via

	Signatures []solana.Signature
}

// Prices asks what recent blocks took for writing some accounts. The answer is an []rpc.PriorizationFeeResult.
type Prices struct {
	Via

	Written solana.PublicKeySlice
}

// Payer asks for the fee payer's account, an *rpc.GetAccountInfoResult.
type Payer struct{ Via }

// Send asks to send a signed transaction.
type Send struct {
	Via

	Raw           []byte
	SkipPreflight bool
}

// Write asks for one atomic write to the journal. It fails with ErrForgotten if the job has been removed.
type Write struct {
	Job     *Job
	Changes []ledger.Change
}

// ErrForgotten is returned for a job that the node no longer needs.
var ErrForgotten = errors.New("the job was forgotten")
