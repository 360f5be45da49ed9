package vault

import (
	"encoding/binary"
	"strings"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/intent"
)

// ItemSize is the size of an Item account.
const ItemSize = 160

// An Item is a token of supply one in the vault, and who owns it.
type Item struct {
	Vault     solana.PublicKey
	Mint      intent.Key
	Owner     intent.Key
	Requester intent.Key // who made the request; it counts only while the item is theirs
	Request   uint64     // event number of the request; 0: none
	Unlock    uint64     // unix seconds
	Bump      uint8
}

// Requested reports whether the owner has asked for the item.
func (i *Item) Requested() bool { return i.Request != 0 && i.Requester == i.Owner }

// Encode is the account's data.
func (i *Item) Encode() []byte {
	d := make([]byte, ItemSize)
	disc := Discriminator("Item")
	copy(d, disc[:])
	copy(d[8:], i.Vault[:])
	copy(d[40:], i.Mint[:])
	copy(d[72:], i.Owner[:])
	copy(d[104:], i.Requester[:])
	binary.LittleEndian.PutUint64(d[136:], i.Request)
	binary.LittleEndian.PutUint64(d[144:], i.Unlock)
	d[152] = i.Bump
	return d
}

// DecodeItem reads an Item account's data.
func DecodeItem(d []byte) (*Item, error) {
	if err := checkLayout(d, "Item", ItemSize); err != nil {
		return nil, err
	}
	return &Item{
		Vault: solana.PublicKey(d[8:40]), Mint: intent.Key(d[40:72]), Owner: intent.Key(d[72:104]), Requester: intent.Key(d[104:136]),
		Request: binary.LittleEndian.Uint64(d[136:]), Unlock: binary.LittleEndian.Uint64(d[144:]), Bump: d[152],
	}, nil
}

// The layout of a mint and of a token account, as far as it decides about an item.
const (
	mintSize            = 82
	mintSupply          = 36
	mintDecimals        = 44
	mintFreezeAuthority = 46
	tokenState          = 108
	tokenFrozen         = 2
	extensionsAt        = 166 // behind the size of a token account and a byte for the kind
	metadataPointer     = 18  // the first of the extensions of metadata and groups
	groupMember         = 23  // the last of them
)

// CheckItem returns the code with which the vault refuses a mint and the token account that an item comes from, nil if it takes the item.
// The mint must be one of the two token programs.
func CheckItem(mint, source []byte) error {
	switch {
	case len(mint) < mintSize:
		return BadMint
	case mint[mintDecimals] != 0:
		return ItemDecimals
	case binary.LittleEndian.Uint64(mint[mintSupply:]) != 1:
		return ItemSupply
	case mint[0] != 0:
		return ItemMintAuthority
	case mint[mintFreezeAuthority] != 0:
		return ItemFreezeAuthority
	}

	for rest := mint[min(extensionsAt, len(mint)):]; len(rest) >= 4; {
		kind, size := binary.LittleEndian.Uint16(rest), int(binary.LittleEndian.Uint16(rest[2:]))
		if kind == 0 {
			break // room without an extension
		}
		if kind < metadataPointer || kind > groupMember {
			return ItemExtension
		}
		rest = rest[min(4+size, len(rest)):]
	}

	if len(source) > tokenState && source[tokenState] == tokenFrozen {
		return ItemFrozen
	}
	return nil
}

// tokenMetadata is the extension of Token-2022 that has the name of a token.
const tokenMetadata = 19

// ItemName returns the name that a mint's own metadata gives its token, "" if it has none. Anyone can give any name to a token of their own.
func ItemName(mint []byte) string {
	const name = 32 + 32 + 4 // behind the update authority, the mint, and the length of the name

	value := Extension(mint, tokenMetadata)
	if len(value) < name {
		return ""
	}
	length := min(uint64(binary.LittleEndian.Uint32(value[name-4:])), uint64(len(value)-name), maxItemName)
	return strings.ToValidUTF8(string(value[name:name+length]), "")
}

// Extension returns the value of an extension in a mint or token account of Token-2022, or nil if
// the account has none of this type.
func Extension(account []byte, extension uint16) []byte {
	for rest := account[min(extensionsAt, len(account)):]; len(rest) >= 4; {
		kind, size := binary.LittleEndian.Uint16(rest), int(binary.LittleEndian.Uint16(rest[2:]))
		value := rest[4:min(4+size, len(rest))]
		switch kind {
		case 0:
			return nil
		case extension:
			return value
		}
		rest = rest[4+len(value):]
	}
	return nil
}

// maxItemName is how many bytes of a name are returned: more than anyone reads.
const maxItemName = 64

// Item is the account of an item, and its bump. Its token account is Tokens of it.
func (a Addresses) Item(mint intent.Key) (solana.PublicKey, uint8) {
	return a.find([]byte("item"), a.Vault[:], mint[:])
}

// DepositItem moves an item from a token account into the vault, for an owner. The authority of the token account pays the rent. Token is the
// mint's program, for an item's mint is in no network file.
func (a Addresses) DepositItem(authority, source, token solana.PublicKey, mint, owner intent.Key) solana.Instruction {
	item, _ := a.Item(mint)
	tokens, _ := a.Tokens(item)
	return a.build(TagDepositItem, owner[:], signerW(authority), w(a.Vault), r(solana.PublicKey(mint)), w(item), w(tokens), w(source), r(token),
		r(solana.SystemProgramID))
}

// RequestItem asks for an item.
func (a Addresses) RequestItem(owner solana.PublicKey, mint intent.Key) solana.Instruction {
	item, _ := a.Item(mint)
	return a.build(TagRequestItem, nil, s(owner), w(a.Vault), w(item))
}

// CancelItem takes the request for an item back.
func (a Addresses) CancelItem(owner solana.PublicKey, mint intent.Key) solana.Instruction {
	item, _ := a.Item(mint)
	return a.build(TagCancelItem, nil, s(owner), w(a.Vault), w(item))
}

// WithdrawItem moves a requested item to a token account. The owner gets the rent back.
func (a Addresses) WithdrawItem(owner, destination, token solana.PublicKey, mint intent.Key) solana.Instruction {
	item, _ := a.Item(mint)
	tokens, _ := a.Tokens(item)
	return a.build(TagWithdrawItem, nil, signerW(owner), w(a.Vault), w(item), w(tokens), w(destination), r(solana.PublicKey(mint)), r(token))
}
