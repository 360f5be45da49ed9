// Command vault changes the vault of a testnet of one member, in its first mint. The member pays.
//
//	vault NETWORK KEY open COUNT      opens entries for strangers
//	vault NETWORK KEY abandon ENTRY   certifies a height, applies its debit of all that an entry holds, and stops
package main

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

type member struct {
	file   *network.File
	key    solana.PrivateKey
	client *wallet.Client
}

func main() {
	file := must(network.ParseAny(must(os.ReadFile(os.Args[1]))))
	m := member{
		file:   file,
		key:    must(solana.PrivateKeyFromSolanaKeygenFile(os.Args[2])),
		client: wallet.New(wallet.Config{RPC: rpc.New(file.RPC[0]), Addresses: chain.Addresses(file)}),
	}

	steps := map[string]func(context.Context, uint32){"open": m.open, "abandon": m.abandon}
	steps[os.Args[3]](context.Background(), uint32(must(strconv.Atoi(os.Args[4]))))
}

func (m member) open(ctx context.Context, count uint32) {
	owners := make([]intent.Key, count)
	for i := range owners {
		copy(owners[i][:], fmt.Sprintf("stranger %d of %d", i, count))
	}

	must(m.client.OpenEntriesBy(ctx, m.key, m.file.Mints[0].Mint, owners))
}

func (m member) abandon(ctx context.Context, entry uint32) {
	mint := m.file.Mints[0].Mint
	all := must(m.client.EntryAt(ctx, mint, entry)).Available
	debits := vault.Chunk{Kind: vault.ChunkDebits, Mint: mint, Pairs: []vault.Pair{{Entry: entry, Amount: all}}}
	credits := vault.Chunk{Kind: vault.ChunkCredits, Mint: mint, Pairs: []vault.Pair{{Entry: 0, Amount: all}}}
	heads := vault.Heads([][]byte{debits.Encode(), credits.Encode()})

	v, _, err := m.client.Vault(ctx)
	check(err)

	next := ledger.Instance{Epoch: v.Epoch, Height: v.Height + 1, Generation: v.Generation}
	certificate := &vault.Certificate{Instance: next, Cut: v.EventNumber, Head: heads[0]}
	signature := ed25519.Sign(ed25519.PrivateKey(m.key), certificate.Message(m.file.Hash()))
	certificate.Signed = []vault.MemberSignature{{Signature: intent.Signature(signature)}}

	at := chain.Addresses(m.file)
	check(m.client.SendSigned(ctx, m.key, nil, at.Certify(certificate)))
	check(m.client.SendSigned(ctx, m.key, nil, must(at.Apply(debits.Encode(), heads[1]))))
}

func must[T any](value T, err error) T {
	check(err)

	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
