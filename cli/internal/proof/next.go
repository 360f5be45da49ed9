package proof

import (
	"fmt"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// NextHeight returns the job of settling a node's answer, if the vault would take it as its next height.
func NextHeight(f *network.File, account *vault.Vault, answer *wire.Chunks) (settle.Job, error) {
	certificate, err := ledger.ParseCertificate(answer.Certificate)
	if err != nil {
		return settle.Job{}, err
	}

	members := make([]network.Member, len(account.Members))
	for i, m := range account.Members {
		members[i] = network.Member{Key: m.Key, Weight: m.Weight}
	}

	h, err := certificate.Verify(f.Hash(), members)
	if err != nil {
		return settle.Job{}, err
	}

	want := ledger.Instance{Epoch: account.Epoch, Height: account.Height + 1, Generation: account.Generation}
	if h.Instance != want {
		return settle.Job{}, fmt.Errorf("it is height %d of generation %d, and the vault is in generation %d",
			h.Height, h.Generation, want.Generation)
	}

	job := settle.Job{Header: h, Certificate: certificate}
	for _, chunk := range answer.Chunks {
		job.Chunks = append(job.Chunks, chunk)
	}

	if vault.Heads(job.Chunks)[0] != h.SettlementHead {
		return settle.Job{}, settle.ErrJob
	}
	return job, nil
}
