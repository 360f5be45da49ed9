package svm_test

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/ledger"
)

// Token standards of Metaplex Token Metadata.
const nonFungible, programmableNonFungible = 0, 4

// mintNFT gives ann an NFT whose accounts are as github.com/metaplex-foundation/mpl-token-metadata
// leaves them (programs/token-metadata/program/src at c314930: pda.rs, state/metadata.rs, and
// transfer_mint_authority in utils). A programmable NFT's token account is frozen.
func (d *desk) mintNFT(n uint64, name string, standard byte) {
	le, mint := binary.LittleEndian, pubKey(n)
	program := solana.MustPublicKeyFromBase58("metaqbxxUerdq28cj1RbAWkYQm3ybzjb6a8bt518x1s")
	metadata, _, err := solana.FindTokenMetadataAddress(mint)
	must(d.t, err)
	edition, bump, err := solana.FindProgramAddress(
		[][]byte{[]byte("metadata"), program[:], mint[:], []byte("edition")}, program)
	must(d.t, err)

	authority := append([]byte{1, 0, 0, 0}, edition[:]...)
	d.put(mint, solana.TokenProgramID, slices.Concat(authority, le.AppendUint64(nil, 1), []byte{0, 1}, authority))
	tokens := slices.Concat(mint[:], pubKey(annKey).Bytes(), le.AppendUint64(nil, 1), make([]byte, 165-72))
	tokens[108] = 1 + standard/programmableNonFungible
	d.put(d.at.Associated(pubKey(annKey), pub(n)), solana.TokenProgramID, tokens)

	padded := func(s string, size int) []byte {
		return slices.Concat(le.AppendUint32(nil, uint32(size)), []byte(s), make([]byte, size-len(s)))
	}
	creator := append(pubKey(payerKey).Bytes(), 1, 100)
	data := slices.Concat([]byte{4}, pubKey(payerKey).Bytes(), mint[:],
		padded(name, 32), padded("SYM", 10), padded("https://example.org/1.json", 200), le.AppendUint16(nil, 500),
		[]byte{1, 2, 0, 0, 0}, creator, creator, []byte{0, 1, 1, bump, 1, standard})
	d.put(metadata, program, append(data, make([]byte, 607-len(data))...))
}

func TestAMetaplexNFTFromDepositThroughSaleToWithdrawal(t *testing.T) {
	onBothRevisions(t, func(t *testing.T, d *desk) {
		must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, pubKey(annKey), pubKey(benKey)))
		d.mintNFT(itemKey, "Sword #7", nonFungible)
		d.await("the NFT is shown", func(*vault.Vault, vault.Clock) bool {
			i, err := d.wallet.Item(d.ctx, pub(annKey), pub(itemKey))
			return err == nil && i.Name() == "Sword #7"
		})
		if err := d.item(annKey).Check(); d.at.Revision == vault.Revision1 {
			if !errors.Is(err, vault.ItemMintAuthority) || !strings.Contains(err.Error(), "Metaplex NFT") {
				t.Errorf("got %v, want %v with the kind named", err, vault.ItemMintAuthority)
			}
			return
		}

		listed, err := d.wallet.Items(d.ctx, pub(annKey), nil)
		if err != nil || len(listed) != 1 || listed[0].Name() != "Sword #7" {
			t.Fatalf("got the items %+v, %v, want the NFT with its name", listed, err)
		}
		must(t, d.relayed(d.wallet, key(annKey), wallet.Move{Tag: vault.TagDepositItem, Mint: pub(itemKey)}))

		s, err := settle.New(settle.Config{
			File: d.file, RPC: d.client, Store: &memStore{}, Payer: key(payerKey), Poll: slotTime,
		})
		must(t, err)
		d.work.Go(func() { _ = s.Run(d.ctx) })
		sale := vault.Chunk{
			Kind: vault.ChunkItems, Items: []vault.ItemMove{{Mint: pub(itemKey), Before: pub(annKey), After: pub(benKey)}},
		}
		v, _ := d.vaultNow()
		must(t, s.Submit(d.certify(1, v.LastDigest, ledger.Cut{Number: v.EventNumber}, sale.Encode())))
		d.await("the sale is settled", func(v *vault.Vault, _ vault.Clock) bool { return v.Height == 1 })

		must(t, d.wallet.RequestItemBy(d.ctx, nil, key(benKey), pub(itemKey)))
		must(t, d.wallet.WithdrawItemBy(d.ctx, nil, key(benKey), d.item(benKey)))
		d.wantTokens(benKey, pub(itemKey), 1)
	})
}

func TestOtherKindsOfNFTAreNamed(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	d.mintNFT(itemKey, "Shield", programmableNonFungible)
	d.put(pubKey(61), solana.MustPublicKeyFromBase58("CoREENxT6tW1HoK8ypY1SxRMZTcVPm7R94rH4PZNhX7d"), []byte{1})
	must(t, d.wallet.Airdrop(d.ctx, solana.LAMPORTS_PER_SOL, pubKey(annKey))) // once it is confirmed, so are they
	if err := d.item(annKey).Check(); !errors.Is(err, wallet.ErrProgrammableNFT) {
		t.Errorf("got %v, want %v", err, wallet.ErrProgrammableNFT)
	}
	if err := d.wallet.DepositItemBy(d.ctx, nil, key(annKey), d.item(annKey)); err == nil {
		t.Errorf("got a programmable NFT deposited, want %v", vault.ItemFrozen)
	}

	leaf, _, err := solana.FindProgramAddress([][]byte{[]byte("asset"), pubKey(62).Bytes(), make([]byte, 8)},
		solana.MustPublicKeyFromBase58("BGUMAp9Gq7iTEuizy4pqaxsTyUCBK68MDfK752saRPUY"))
	must(t, err)
	for address, want := range map[solana.PublicKey]error{pubKey(61): wallet.ErrCoreNFT, leaf: wallet.ErrCompressedNFT} {
		_, err := d.wallet.Item(d.ctx, pub(annKey), [32]byte(address))
		if !errors.Is(err, want) || !errors.Is(err, wallet.ErrNoMint) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}
