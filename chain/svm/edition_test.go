package svm

import (
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// Offsets of a mint's authorities.
const (
	mintAuthority   = 0
	freezeAuthority = 46
)

func setAuthority(at int, k solana.PublicKey) func([]byte) {
	return func(d []byte) { copy(d[at:], append([]byte{1, 0, 0, 0}, k[:]...)) }
}

// newNFT is newItem with the mint that Token Metadata leaves: its edition has both authorities.
func (w *world) newNFT(name, owner string) (mint intent.Key, from solana.PublicKey) {
	w.Helper()
	mint, from = w.newItem(name, owner)
	w.patch(solana.PublicKey(mint), setAuthority(mintAuthority, vault.Edition(mint)))
	w.patch(solana.PublicKey(mint), setAuthority(freezeAuthority, vault.Edition(mint)))
	return mint, from
}

func TestAnEditionsTokenIsAnItem(t *testing.T) {
	t.Parallel()
	w := founded(t, 4)
	ann := w.person("ann").PublicKey()
	mint, from := w.newNFT("ape", "ann")
	w.ok(w.DepositItem(ann, from, solana.TokenProgramID, mint, intent.Key(ann)))
	w.settle(w.moves("ann", "ben", mint))
	w.ok(w.RequestItem(w.person("ben").PublicKey(), mint))
	w.settle()

	take := w.withdrawItem("ben", mint)
	w.ok(take)
	equal(t, w.tokens(take.Accounts()[4].PublicKey), 1)
}

// The edition of another mint is an authority like any other, and so is a key beside the edition.
func TestOnlyItsOwnEditionMayRuleAnItem(t *testing.T) {
	t.Parallel()
	w := founded(t, 4)
	ann := w.person("ann").PublicKey()
	codes := map[int]vault.Code{mintAuthority: vault.ItemMintAuthority, freezeAuthority: vault.ItemFreezeAuthority}
	for at, code := range codes {
		for _, other := range []solana.PublicKey{ann, vault.Edition(w.mint)} {
			mint, from := w.newNFT("ape", "ann")
			w.patch(solana.PublicKey(mint), setAuthority(at, other))
			w.fails(code, w.DepositItem(ann, from, solana.TokenProgramID, mint, intent.Key(ann)))
		}
	}
}

// An edition's mint of Token-2022 may have a close authority. No other mint may, and it may have no
// other power.
func TestAnEditionOfToken2022(t *testing.T) {
	t.Parallel()
	w := founded(t, 4)
	ann := w.person("ann").PublicKey()
	deposit := func(edition bool, extensions ...string) solana.Instruction {
		w.mint = w.makeMint(extensions[0]+map[bool]string{true: " of an edition"}[edition], extensions...)
		w.Token2022 = map[intent.Key]bool{w.mint: true}
		mint, from := solana.PublicKey(w.mint), w.makeTokens("ann", 1)
		w.patch(mint, func(d []byte) { d[mintAuthority], d[44], d[freezeAuthority] = 0, 0, 0 })
		if edition {
			w.patch(mint, setAuthority(mintAuthority, vault.Edition(w.mint)))
		}
		return w.DepositItem(ann, from, solana.Token2022ProgramID, w.mint, intent.Key(ann))
	}

	metaplex := []string{"close-authority", "metadata-pointer"}
	w.fails(vault.ItemExtension, deposit(false, metaplex...))
	w.fails(vault.ItemExtension, deposit(true, slices.Concat([]string{"permanent-delegate"}, metaplex)...))

	ix := deposit(true, metaplex...)
	must(t, vault.LatestRevision.CheckItem(w.mint, w.account(solana.PublicKey(w.mint)).Data, nil))
	w.alone = true // the model of Token-2022 has no close authority
	w.ok(ix)
}
