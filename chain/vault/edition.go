package vault

import (
	"encoding/binary"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// TokenMetadataProgram returns the address of Metaplex Token Metadata.
func TokenMetadataProgram() solana.PublicKey { return solana.TokenMetadataProgramID }

// Edition returns the address of a mint's edition in Token Metadata, which is the mint authority
// and the freeze authority of that program's NFTs. Master editions and prints have the same seeds.
func Edition(mint intent.Key) solana.PublicKey {
	program := TokenMetadataProgram()
	key, _ := Addresses{Program: program}.find([]byte("metadata"), program[:], mint[:], []byte("edition"))
	return key
}

// closeAuthority is the extension that Token Metadata gives each of its mints of Token-2022.
const closeAuthority = 3

// CheckItem returns the code with which this revision refuses the mint at key and the token account
// that an item comes from, or nil if it takes the item. Revision 2 applies the rule of the function
// CheckItem to the mint without what Token Metadata has put there.
func (r Revision) CheckItem(key intent.Key, mint, source []byte) error {
	if r == Revision1 || len(mint) < mintSize {
		return CheckItem(mint, source)
	}

	plain, edition := slices.Clone(mint), Edition(key)
	for _, authority := range []int{0, mintFreezeAuthority} {
		if solana.PublicKey(mint[authority+4:][:32]) == edition {
			plain[authority] = 0
		}
	}

	le := binary.LittleEndian
	for at := extensionsAt; mint[0] != 0 && at+4 <= len(plain); at += 4 + int(le.Uint16(plain[at+2:])) {
		if le.Uint16(plain[at:]) == closeAuthority {
			le.PutUint16(plain[at:], metadataPointer)
		}
	}
	return CheckItem(plain, source)
}
