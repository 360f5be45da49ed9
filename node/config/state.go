package config

import (
	"math"
)

// leastStateMemory is the least bound in bytes. A smaller one is likely to be a number whose unit is missing.
const leastStateMemory = 1 << 20

// State has the settings of the settled state.
type State struct {
	//nolint:lll // A tag cannot be wrapped.
	Memory string `koanf:"memory" default:"256MiB" help:"Memory for balances, nonces, sessions and items. A wallet with one mint takes 166 bytes; what does not fit is read from the disk." placeholder:"SIZE"`
}

// Bytes returns the bound in bytes, or 0 if it is not set. Check has found the setting good.
func (s *State) Bytes() int {
	n, _ := parseSize(s.Memory)

	return int(min(n, math.MaxInt))
}

func (s *State) check() error {
	if s.Memory == "" || s.Bytes() >= leastStateMemory {
		return nil
	}

	return &Error{
		Field: "state.memory", Value: s.Memory, Problem: "is not a valid size of at least 1 MiB",
		Remedy: "Use for example 256MiB or 1.5GiB.",
	}
}
