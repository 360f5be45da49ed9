package main

// weakerOnAFullDisk remove what protects a node whose disk is full, and the rule on the lock of a member that rejoins.
func weakerOnAFullDisk() []windowMutant {
	const (
		engine  = "node/consensus/"
		voteLog = "node/records/votelog.go"
		persist = "e.VoteLog.Append(x.Instance, x.Record); err != nil {"
		ignored = persist + "\nif e.Store.CheckRoom() != nil {\nreturn nil, nil\n}"
		halt    = "l.halt.Store(parseHalt(why))\n\tl.haltIsPending = true"
		isFull  = "return storage.IsFull(e.failed) && !e.EndsWhenFull"
	)

	votes := inEngine("TestAVoteThatAFullDiskRefusesNeverLeaves")
	halts := inEngine("TestAHaltThatAFullDiskRefusesStillHolds")

	return []windowMutant{
		{mutant{"full-disk-ends-the-node", engine + "halt.go", isFull, isFull + " && e.paused"}, votes},
		{mutant{"broken-disk-pauses", engine + "halt.go", isFull, isFull + " || e.failed != nil"},
			inEngine("TestOnlyAFullDiskLetsTheLoopGoOn")},
		{mutant{"unwritten-vote-is-sent", engine + "perform.go", persist, ignored}, votes},
		{mutant{"unwritten-vote-is-kept", engine + "pause.go", "e.makeParts()", ""}, votes},
		{mutant{"unwritten-halt-is-forgotten", voteLog, halt, "if l.store.Spare() > 0 {\n" + halt + "\n}"}, halts},
		{mutant{"unwritten-halt-stays-so", engine + "pause.go", "e.VoteLog.WritePending, ", ""}, halts},
		{mutant{"unwritten-evidence-halts-nothing", engine + "evidence.go",
			"fresh && e.Key != nil", "fresh && err == nil && e.Key != nil"}, halts},
		{mutant{"halt-behind-a-failure", engine + "perform.go",
			"effect.(height.Halt); ok", "effect.(height.Halt); ok && false"},
			inEngine("TestAHaltBehindARefusedVoteHolds")},
		{mutant{"pause-keeps-reservations", engine + "follow.go", "e.releaseEntered(op.Instance())", ""},
			inEngine("TestAPausedMemberFreesTheIntentsOfADroppedHeight")},
		{mutant{"full-disk-loses-a-batch", engine + "pins.go", "if storage.IsFull(err) {", "if storage.IsFull(nil) {"},
			inEngine("TestAHeightIsNotMergedIfAFullDiskRefusesItsPins")},
		{mutant{"rejoins-with-older-lock", "agreement/rejoin.go",
			"(lock == nil || lock.cert.View+1 < highest.Locked)", "lock == nil"},
			inEngine("TestAMemberRejoinsOnlyWithTheNewestLock")},
	}
}
