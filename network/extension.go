package network

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// An Extension is the type of an extension in the account of a Token-2022 mint.
type Extension uint16

// An effect classifies how an extension affects the holders of the mint's tokens.
type effect uint8

const (
	harmless    effect = iota // names and groups: no amount and no power depends on it
	changes                   // amounts: other ones arrive, or are shown, than were sent
	gives                     // power over the tokens of others
	impossible                // the vault cannot hold such tokens at all
	ofAnAccount               // stands in token accounts, and never in a mint
)

// An extensionRule describes an extension for a network's founders.
type extensionRule struct {
	name   string
	effect effect
	means  string // what can happen to the vault's tokens
}

// rule returns the rule of an extension. It knows all that Token-2022 had in December 2026.
func (e Extension) rule() (extensionRule, bool) {
	r, ok := map[Extension]extensionRule{
		1:  {"transfer-fee", changes, "its issuer can take a fee out of every transfer; a deposit is refused while there is one, and withdrawals pay it"},
		2:  {"transfer-fee-amount", ofAnAccount, ""},
		3:  {"close-authority", gives, "its issuer can close the mint once it has no supply, and make it anew with any other extension"},
		4:  {"confidential-transfer", changes, "its holders can hide amounts, which the vault and its reserves cannot show"},
		5:  {"confidential-transfer-account", ofAnAccount, ""},
		6:  {"default-state", gives, "its issuer can let new accounts begin frozen, and the vault's with them"},
		7:  {"immutable-owner", ofAnAccount, ""},
		8:  {"memo-transfer", ofAnAccount, ""},
		9:  {"non-transferable", impossible, "its tokens cannot be moved, and so not be deposited"},
		10: {"interest-bearing", changes, "wallets show other amounts than the network, which counts base units"},
		11: {"cpi-guard", ofAnAccount, ""},
		12: {"permanent-delegate", gives, "its issuer can take the vault's tokens or burn them, at any time"},
		13: {"non-transferable-account", ofAnAccount, ""},
		14: {"transfer-hook", gives, "its issuer can have a program of its choice refuse any transfer, of deposits and withdrawals too"},
		15: {"transfer-hook-account", ofAnAccount, ""},
		16: {"confidential-transfer-fee", changes, "its issuer can take a fee out of hidden transfers"},
		17: {"confidential-transfer-fee-amount", ofAnAccount, ""},
		18: {"metadata-pointer", harmless, ""},
		19: {"metadata", harmless, ""},
		20: {"group-pointer", harmless, ""},
		21: {"group", harmless, ""},
		22: {"group-member-pointer", harmless, ""},
		23: {"group-member", harmless, ""},
		24: {"confidential-mint-burn", changes, "its supply is hidden"},
		25: {"scaled-ui-amount", changes, "wallets show other amounts than the network, which counts base units"},
		26: {"pausable", gives, "its issuer can stop all transfers, of deposits and withdrawals too"},
		27: {"pausable-account", ofAnAccount, ""},
		28: {"permissioned-burn", gives, "its tokens are burnt only with its issuer's leave, so that holders may not be able to redeem them"},
	}[e]
	return r, ok
}

func (e Extension) String() string {
	if r, ok := e.rule(); ok {
		return r.name
	}
	return fmt.Sprintf("extension %d", uint16(e))
}

// Harmless reports whether an extension changes no amount and gives no one power over the tokens of others.
func (e Extension) Harmless() bool {
	r, ok := e.rule()
	return ok && r.effect == harmless
}

// acceptable returns the names of the extensions that founders can accept, in the order of their types.
func acceptable() []string {
	var out []string
	for e := range Extension(maxExtension + 1) {
		if r, ok := e.rule(); ok && (r.effect == changes || r.effect == gives) {
			out = append(out, r.name)
		}
	}
	return out
}

// maxExtension is the highest type that has a rule.
const maxExtension = 28

// Meaning returns what an accepted extension lets happen to the vault's tokens; "" if no extension has the name.
func Meaning(name string) string {
	for e := range Extension(maxExtension + 1) {
		if r, ok := e.rule(); ok && r.name == name {
			return r.means
		}
	}
	return ""
}

func validateAccepts(at string, m *intent.Mint) *Error {
	if len(m.Accepts) > 0 && !m.Token2022 {
		return &Error{at + "accepts", "is there, but the mint is a classic one", "set " + at + "token_2022 to true, or remove it"}
	}
	names := acceptable()
	for i, name := range m.Accepts {
		field := fmt.Sprintf("%saccepts[%d]", at, i)
		if !slices.Contains(names, name) {
			return &Error{field, fmt.Sprintf("is %q", truncate(name)), "name one of " + strings.Join(names, ", ")}
		}
		if slices.Contains(m.Accepts[:i], name) {
			return &Error{field, fmt.Sprintf("is %q again", name), "name each extension once"}
		}
	}
	return nil
}

// The layout of a mint's account. With extensions, its kind stands behind the bytes of a token account, and then each extension: type u16,
// length u16, value.
const (
	mintBytes       = 82
	mintDecimals    = 44
	mintInitialized = 45
	mintKindAt      = 165
	mintKind        = 1
	extensionHead   = 4
)

// errNoMint is returned for bytes that no mint has.
var errNoMint = errors.New("is not a mint")

// MintExtensions returns the extensions in the account of a mint, in their order. A classic mint has none.
func MintExtensions(data []byte) ([]Extension, error) {
	if len(data) < mintBytes || data[mintInitialized] != 1 {
		return nil, errNoMint
	}
	if len(data) == mintBytes {
		return nil, nil
	}
	if len(data) <= mintKindAt || data[mintKindAt] != mintKind {
		return nil, errNoMint
	}

	var out []Extension
	for b := data[mintKindAt+1:]; len(b) >= 2; {
		e := Extension(binary.LittleEndian.Uint16(b))
		if e == 0 { // room that is not used yet
			return out, nil
		}
		if len(b) < extensionHead {
			return nil, fmt.Errorf("%w: %s has no length", errNoMint, e)
		}

		size := extensionHead + int(binary.LittleEndian.Uint16(b[2:]))
		if len(b) < size {
			return nil, fmt.Errorf("%w: %s is longer than the account", errNoMint, e)
		}
		out, b = append(out, e), b[size:]
	}
	return out, nil
}

// CheckMint compares a mint of the network file with its account: token2022 tells which of the two programs owns it. The error has a line for
// each extension that the founders have not accepted, and for each other difference.
func CheckMint(m *intent.Mint, token2022 bool, data []byte) error {
	extensions, err := MintExtensions(data)
	if err != nil {
		return fmt.Errorf("mint %s: the account %s %w; name the address of a mint", m.Symbol, m.Mint, err)
	}

	var errs []error
	if token2022 != m.Token2022 {
		is := "a classic mint: remove token_2022 from it in the network file"
		if token2022 {
			is = "a mint of Token-2022: set token_2022 to true for it in the network file"
		}
		errs = append(errs, fmt.Errorf("mint %s is %s", m.Symbol, is))
	}
	if got := data[mintDecimals]; got != m.Decimals {
		errs = append(errs, fmt.Errorf("mint %s has %d decimals, not %d: correct them in the network file", m.Symbol, got, m.Decimals))
	}
	for _, e := range extensions {
		errs = append(errs, e.check(m))
	}
	return errors.Join(errs...)
}

// check returns the reason for which a mint with this extension is refused, nil if it is not.
func (e Extension) check(m *intent.Mint) error {
	r, ok := e.rule()
	switch {
	case !ok:
		return fmt.Errorf("mint %s has an unknown extension of Token-2022, %d: choose another mint, or use a release that knows it", m.Symbol, uint16(e))
	case r.effect == harmless || slices.Contains(m.Accepts, r.name):
		return nil
	case r.effect == ofAnAccount:
		return fmt.Errorf("mint %s has the extension %s, which only token accounts have: name the address of a mint", m.Symbol, r.name)
	case r.effect == impossible:
		return fmt.Errorf("mint %s has the extension %s: %s; choose another mint", m.Symbol, r.name, r.means)
	}
	return fmt.Errorf("mint %s has the extension %s: %s; choose another mint, or accept it knowingly with %q in the mint's accepts", m.Symbol, r.name, r.means, r.name)
}
