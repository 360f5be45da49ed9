package retention

import (
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/node/config"
)

// Limits are the operator's bounds of the history. The tightest one counts; a zero is no bound.
type Limits struct {
	Bytes   uint64        // of the whole data directory
	Heights uint64        // settled heights
	Age     time.Duration // of a height, by its header's time

	// MayGrow is set if the data directory may exceed Bytes while a fifth of the volume is free.
	MayGrow bool
}

// LimitsOf returns the bounds of the settings. An archive has none.
func LimitsOf(h *config.History) Limits {
	if h.Archive {
		return Limits{}
	}
	return Limits{
		Bytes: h.Bytes(), MayGrow: h.IsAuto(), Heights: uint64(h.Heights), Age: time.Duration(h.Days) * 24 * time.Hour,
	}
}

// None reports whether nothing is bounded, so that the node is an archive.
func (l Limits) None() bool { return l == Limits{} }

// String returns the bounds for people.
func (l Limits) String() string {
	var words []string
	if l.MayGrow {
		words = append(words, humanize.IBytes(l.Bytes)+" or more while a fifth of the volume is free")
	} else if l.Bytes > 0 {
		words = append(words, humanize.IBytes(l.Bytes))
	}
	if l.Heights > 0 {
		words = append(words, plural.Count(l.Heights, "height"))
	}
	if l.Age > 0 {
		words = append(words, plural.Count(int64(l.Age/(24*time.Hour)), "day"))
	}
	if len(words) == 0 {
		return "all"
	}
	return strings.Join(words, ", ")
}
