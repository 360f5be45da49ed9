package enginesim

// The situations that Result.Reached counts beside acts and lies.
const (
	SettledHeight    = "settled height"
	EmptyHeight      = "empty height"
	FullHeight       = "full height"
	Confirmation     = "confirmed slice"
	FallBack         = "height that fell back to a free header"
	LaterView        = "decision in a later view"
	NewMembers       = "change of members"
	Withdrawal       = "acknowledged withdrawal"
	ForcedWithdrawal = "forced withdrawal"
	DroppedHeight    = "dropped height"
	UndoneHeight     = "undone decision"
	Void             = "reported void"
	VoidAfterCrash   = "void that was found after a crash"
	SettledAfterVoid = "void intent that settled later"
	DroppedIntent    = "dropped intent"
	SessionPayment   = "settled payment of a session key"
	Revocation       = "settled revoke"
	Cancellation     = "settled cancel"
	Sale             = "settled sale"
	CrashWithinStep  = "crash within a step"
	Silence          = "silent member"
	Rejoin           = "vote after a rejoin"
	CatchUp          = "height from a peer"
	FetchedSlice     = "slice from a peer"
	Evidence         = "evidence"

	StoppedByDisk        = "node that its disk has stopped"
	RoomAgain            = "engine that has gone on after a full disk"
	OnCue                = "fault at the moment of a vote"
	RejoinWithLock       = "rejoin with the lock of a witness"
	ExcusedContradiction = "contradiction of a lost vote"
	Resumed              = "member that its operator has resumed"
	OldHomeNoticed       = "old home that its node has noticed"
	Pruned               = "pruned height"
	NewerState           = "state from a peer"
	Replayed             = "replayed envelope"
	ForgedEvidence       = "forged evidence"
)

// RareSituations returns the keys of Result.Reached that a few hundred seeds may miss.
func RareSituations() []string { return []string{ExcusedContradiction, Resumed} }

// Situations returns the other keys of Result.Reached.
func Situations() []string {
	all := []string{
		SettledHeight, EmptyHeight, FullHeight, Confirmation, FallBack, LaterView, NewMembers, Withdrawal,
		ForcedWithdrawal, DroppedHeight, UndoneHeight, Void, VoidAfterCrash, SettledAfterVoid, DroppedIntent,
		SessionPayment, Revocation, Cancellation, Sale, CrashWithinStep, Silence, Rejoin, CatchUp, FetchedSlice,
		Evidence, StoppedByDisk, OnCue, RejoinWithLock, OldHomeNoticed, Pruned, NewerState, Replayed,
		ForgedEvidence, FullOfPages, RoomAgain, Adoption,
	}
	all = append(all, sessionSituations()...)

	for lie := Mute; lie < endOfLies; lie <<= 1 {
		all = append(all, lie.String())
	}

	for _, kind := range []ActKind{
		Pay, Burst, PayBriefly, PayOnward, Overdraw, PayTwice, Cancel, Open, PayByKey, Revoke, Issue, Sell, Deposit,
		Request, Crash, PowerCut, LoseMark, LoseDisk, Partition, Outage, Loss, Blind, Stale, Admit, Remove,
		Halt, SlowFinality, SlowClock, Crowd, Unpaid,
		Meddle, FailReads, FailWrites, StepClock, LeapClock, BackUp, OldDisk, OldHome, LoseSlices, Resume, Move,
		Improvise, Overload, FillDisk, CrowdDisk, Amend,
	} {
		all = append(all, string(kind))
	}
	return all
}
