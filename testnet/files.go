package testnet

import (
	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// The released network files, local.json and devnet.json, are templates, because a release cannot know the keys of a network's members. A node
// refuses templates with an error that explains what to do instead.

// DevnetGenesis is the genesis hash of Solana's devnet.
const DevnetGenesis = "EtWTRABZaYq6iMfeYKouRu166VU2xqa1wcaWoxPkrZBG"

// template is a network file without members.
func template(say string, f *network.File) []byte {
	f.Version, f.MaxAge = network.Version, intent.MaxAge{Default: 3600, Ask: 7 * 86400, Session: 30 * 86400}
	f.FeeBps, f.Members = feeBps, []network.Member{}
	return f.TemplateJSON(say)
}

func localFile() *network.File {
	return &network.File{Name: networkName, ProgramID: intent.Key(localnet.DefaultVaultProgram()), CodeHash: intent.Hash(localnet.CodeHash()),
		WithdrawDelay: network.LocalWithdrawDelay, DropTime: network.LocalDropTime, Gap: network.LocalGap, Mints: []intent.Mint{}, Params: network.LocalParams()}
}

// chainTemplate returns the template of a network file for a bare chain.
func chainTemplate(cluster intent.Hash, url string) []byte {
	f := localFile()
	f.Cluster, f.RPC = cluster, []string{url}
	return template("paradox network create --from makes a draft of it; docs/founding.md has the order", f)
}
