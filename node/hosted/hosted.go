// Package hosted recognises the network file of a testnet whose chain is the model of Solana, run by one host.
package hosted

import (
	"net/url"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/vault/model"
	"github.com/phantom-paradox/paradox/network"
)

// OnModel reports whether a network settles on the model of Solana, and so holds only play money. The network's
// hash covers that.
func OnModel(f *network.File) bool {
	for r := vault.Revision(1); r <= vault.LatestRevision; r++ {
		if f.CodeHash == model.CodeHashOf(r) {
			return true
		}
	}
	return false
}

// Host returns the address of the public testnet that has served a network file, and "" for any other file.
func Host(f *network.File) string {
	if !OnModel(f) || len(f.RPC) != 1 {
		return ""
	}

	u, err := url.Parse(f.RPC[0])
	if err != nil || f.RPC[0] != u.Scheme+"://"+u.Host+"/rpc" {
		return ""
	}
	return u.Scheme + "://" + u.Host
}

// Silence explains why a public testnet does not answer. Only its host's new line tells a move from a reset.
func Silence(f *network.File) string {
	return "testnet at " + Host(f) + " is stopped or has moved, or it has been reset at another address: " +
		"if its host has a new line, run that in this home"
}

// StandIn is the name of the member that package testnet runs during an admission.
const StandIn = "host-stand-in"
