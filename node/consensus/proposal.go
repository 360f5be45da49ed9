package consensus

import (
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/internal/height"
)

// executed returns a proposal of the machine as package batch knows it.
func executed(p *height.Proposal) *batch.Proposal { return (*batch.Proposal)(p) }
