package client

import "github.com/phantom-paradox/paradox/wire"

// Step is how far an intent has come.
type Step = wire.Step

// The steps of an intent, in order. A dropped intent can have been at any of them but the last two.
const (
	StepHeld     = wire.StepHeld     // in the pool of the node
	StepProposed = wire.StepProposed // in a batch that the committee votes on
	StepDecided  = wire.StepDecided  // in a decided height, which the chain may still undo
	StepOnChain  = wire.StepOnChain  // applied by the vault, and not finalised yet
	StepFinal    = wire.StepFinal
	StepDropped  = wire.StepDropped
)

// Progress is how far an intent has come, as a node tells it.
type Progress = wire.Progress

// Shortfall compares the amount that an intent needs with the amount that its wallet can spend, in base units.
type Shortfall = wire.Shortfall

// Holders counts the members that have an intent, those that answered, and all.
type Holders = wire.Holders
