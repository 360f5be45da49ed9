// Package lifecycle names the states of an intent and the stages of a settlement. They are here so
// that the node, the settler and the API share them without importing each other.
package lifecycle

// A State is the state of an intent, as the API shows it and the records store it.
type State string

// The states of an intent.
const (
	Pending  State = "pending"  // in the pool, not accepted by a height yet
	Accepted State = "accepted" // accepted by a decided height, which the chain may still undo
	Settled  State = "settled"  // accepted by a settled height
	Dropped  State = "dropped"  // no height can accept it any more
)

// A Stage is how far the settlement of a height has come.
type Stage string

// The stages of a settlement.
const (
	StageWaiting    Stage = "waiting"    // for its turn, or for the vault to come to its height
	StageCertifying Stage = "certifying" // the certificate is being sent
	StageApplying   Stage = "applying"   // the height is pending, chunks are being applied
	StageUndoing    Stage = "undoing"    // its drop time has passed and a chunk cannot be applied: chunks are taken back
	StageSettled    Stage = "settled"    // finalised
	StageDropped    Stage = "dropped"    // the vault's generation or epoch moved on without it
	StagePassed     Stage = "passed"     // the vault is past the height, and it is not known here by which header
)
