package network

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ParseMember reads a member in the form NAME:KEY:VRF:WEIGHT.
func ParseMember(s string) (Member, error) {
	parts := strings.Split(s, ":")
	if len(parts) != 4 {
		return Member{}, usererr.Remedy(fmt.Errorf("%q is not NAME:KEY:VRF:WEIGHT", truncate(s)),
			"`paradox keys show` prints a node's keys")
	}
	m := Member{Name: parts[0]}
	if err := m.Key.UnmarshalText([]byte(parts[1])); err != nil {
		return m, fmt.Errorf("key of %q: %w", truncate(parts[0]), err)
	}

	if err := m.VRF.UnmarshalText([]byte(parts[2])); err != nil {
		return m, fmt.Errorf("VRF key of %q: %w", truncate(parts[0]), err)
	}
	w, err := strconv.ParseUint(parts[3], 10, 16)
	if err != nil {
		return m, fmt.Errorf("weight of %q: is not 1 to 65535", truncate(parts[0]))
	}
	m.Weight = uint16(w)
	return m, nil
}

// ParseMint reads a mint in the form SYMBOL:MINT:DECIMALS, which token-2022 follows for a mint of that program, and the extensions of it that
// are accepted: SYMBOL:MINT:DECIMALS:token-2022,permanent-delegate.
func ParseMint(s string) (intent.Mint, error) {
	parts := strings.Split(s, ":")
	if len(parts) != 3 && len(parts) != 4 {
		return intent.Mint{}, fmt.Errorf("%q is not SYMBOL:MINT:DECIMALS or SYMBOL:MINT:DECIMALS:token-2022", truncate(s))
	}
	m := intent.Mint{Symbol: parts[0]}
	if err := m.Mint.UnmarshalText([]byte(parts[1])); err != nil {
		return m, fmt.Errorf("mint of %q: %w", truncate(parts[0]), err)
	}
	d, err := strconv.ParseUint(parts[2], 10, 8)
	if err != nil {
		return m, fmt.Errorf("decimals of %q: are not 0 to 18", truncate(parts[0]))
	}
	m.Decimals = uint8(d)

	if len(parts) == 4 {
		program, accepts, some := strings.Cut(parts[3], ",")
		if program != "token-2022" {
			return m, fmt.Errorf("program of %q is %q; name token-2022, or leave it out for a classic mint", truncate(parts[0]), truncate(program))
		}
		m.Token2022 = true
		if some {
			m.Accepts = strings.Split(accepts, ",")
		}
	}
	return m, nil
}
