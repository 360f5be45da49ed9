package consensus

import (
	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// ParserOf returns the function that reads the bodies of an instance's proposals.
func ParserOf(inst ledger.Instance) func(body []byte) (agreement.HeaderView, error) {
	return height.ParserOf(inst)
}
