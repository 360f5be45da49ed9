package watching

import (
	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

// An observation is one source's view of the vault at one finalized slot.
type observation struct {
	source int
	vault  *vault.Vault // nil: there is none
	cut    ledger.Cut
	slot   uint64
	time   int64
	late   bool // late is set if the source has not answered in the present poll.
}

func eventNumbers(observations []observation) []uint64 {
	out := make([]uint64, len(observations))
	for i := range observations {
		out[i] = observations[i].cut.Number
	}
	return out
}

// countConflicts counts for each source how many others contradict it.
func countConflicts(observations []observation) map[int]int {
	out := map[int]int{}
	for i, a := range observations {
		for _, b := range observations[i+1:] {
			if contradicts(a, b) || contradicts(b, a) {
				out[a.source]++
				out[b.source]++
			}
		}
	}
	return out
}

// contradicts reports whether a shows events that b, at the same finalised slot or a later one, lacks, or another event
// of the same number.
func contradicts(a, b observation) bool {
	if a.cut.Number == b.cut.Number {
		return a.cut.Hash != b.cut.Hash
	}

	return a.cut.Number > b.cut.Number && b.slot >= a.slot
}

// A verdict sorts the observations of one poll.
type verdict struct {
	// refuted contradict the verified events, and outvoted are contradicted by enough others.
	refuted, outvoted []observation
	// good are the rest. Those that another of them contradicts are also in disputed, and the others in undisputed.
	good, disputed, undisputed []observation
}

// judge compares observations with the verified events and with each other.
func judge(observations []observation, log *Index) *verdict {
	v := &verdict{}

	var fitting []observation

	for _, s := range observations {
		if n := s.cut.Number; n >= log.began.Number && n <= log.newest() && s.cut != log.cut(n) {
			v.refuted = append(v.refuted, s)
		} else {
			fitting = append(fitting, s)
		}
	}

	v.outvoted, v.good = split(fitting, chain.AgreeingSources)
	v.disputed, v.undisputed = split(v.good, 1)

	return v
}

// split returns the observations that at least so many others contradict, and the rest.
func split(observations []observation, others int) (contradicted, rest []observation) {
	against := countConflicts(observations)

	for _, s := range observations {
		if against[s.source] >= others {
			contradicted = append(contradicted, s)
		} else {
			rest = append(rest, s)
		}
	}

	return contradicted, rest
}
