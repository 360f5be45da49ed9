package consensus

import (
	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/internal/height"
)

// ParseHeader returns what agreement needs of a header body.
func ParseHeader(body []byte) (agreement.HeaderView, error) { return height.ParseHeader(body) }

// ParserOf returns the function that reads the bodies of an instance's proposals.
func ParserOf(inst ledger.Instance) func(body []byte) (agreement.HeaderView, error) {
	return height.ParserOf(inst)
}
