package chain

import (
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// Addresses derives the addresses of the network's vault.
func Addresses(f *network.File) vault.Addresses {
	a := vault.NewAddresses(f.ProgramID, f.Hash())
	a.Revision = vault.RevisionOf(f.CodeHash)
	a.Token2022 = map[intent.Key]bool{}
	for i := range f.Mints {
		a.Token2022[f.Mints[i].Mint] = f.Mints[i].Token2022
	}
	return a
}

// Founding returns the arguments of create vault for a network file.
func Founding(f *network.File) *vault.Founding {
	return &vault.Founding{
		Members: members(f.Members), Threshold: f.Threshold(), WithdrawDelay: f.WithdrawDelay, DropTime: f.DropTime,
		Gap: uint32(f.Gap), FeeOwner: f.FeeOwner, Rest: f.RestHash(),
	}
}

func members(ms []network.Member) []vault.Member {
	out := make([]vault.Member, len(ms))
	for i, m := range ms {
		out[i] = vault.Member{Key: m.Key, Weight: m.Weight}
	}
	return out
}
