package txform

import (
	"encoding/json"

	"github.com/gagliardetto/solana-go"
)

// lastSignedVersion is the newest version whose id is known to be its first signature (SIMD-0385).
const lastSignedVersion = 1

// Parts is the answer to getTransaction in the encoding "json".
type Parts struct {
	Slot        uint64
	Version     json.RawMessage
	Transaction struct {
		Signatures json.RawMessage
		Message    struct {
			AccountKeys  []Address
			Instructions []Instruction
		}
	}
	Meta *struct {
		Err               any
		LoadedAddresses   struct{ Writable, ReadOnly []Address }
		InnerInstructions []struct {
			Index        uint16
			Instructions []Instruction
		}
	}
}

// An Instruction names its program and its accounts by their indexes.
type Instruction struct {
	ProgramIDIndex uint16
	Accounts       []uint16
	Data           solana.Base58
}

// An Address is that of an account. It is zero if it has an unknown form, as that of a new kind of signer may. If an
// event depends on it, the vault's hash refuses the event.
type Address solana.PublicKey

// UnmarshalJSON reads base58, alone or as the field "pubkey" of an object. It never fails.
func (a *Address) UnmarshalJSON(text []byte) error {
	const longest = 44 // 32 bytes in base58

	var shown struct{ Pubkey string }
	if json.Unmarshal(text, &shown.Pubkey) != nil {
		_ = json.Unmarshal(text, &shown) // Anything else leaves it empty.
	}

	if key, err := solana.PublicKeyFromBase58(shown.Pubkey[:min(len(shown.Pubkey), longest+1)]); err == nil {
		*a = Address(key)
	}

	return nil
}

// Contradicts reports whether the transaction is of a version whose id is its first signature, and has another.
func (p *Parts) Contradicts(id solana.Signature) bool {
	version, isNumber := wholeNumber(p.Version)
	if string(p.Version) != `"legacy"` && (!isNumber || version > lastSignedVersion) {
		return false
	}

	var first [1]string

	return json.Unmarshal(p.Transaction.Signatures, &first) != nil || first[0] != id.String()
}
