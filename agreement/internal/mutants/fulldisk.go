package main

// weakerOnAFullDisk remove what protects a node whose disk is full, and the rule on the lock of a member that rejoins.
func weakerOnAFullDisk() []windowMutant {
	const (
		engine  = "node/consensus/"
		voteLog = "node/records/votelog.go"
		persist = "e.VoteLog.Append(x.Instance, x.Record); err != nil {"
		ignored = persist + "\nif e.Store.CheckRoom() != nil {\nreturn nil, nil\n}"
		halt    = "l.halt.Store(parseHalt(why))\n\tl.haltIsPending = true"
		isFull  = "return storage.IsFull(err) && !c.EndsWhenFull"
	)

	votes := inEngine("TestAVoteThatAFullDiskRefusesNeverLeaves")
	halts := inEngine("TestAHaltThatAFullDiskRefusesStillHolds")

	return []windowMutant{
		votes.finds("full-disk-ends-the-node", engine+"pause.go", isFull, isFull+" && false"),
		votes.finds("unwritten-vote-is-sent", engine+"perform.go", persist, ignored),
		votes.finds("unwritten-vote-is-kept", engine+"engine.go",
			"e.volatileParts = newVolatileParts(&e.Config, e.settled)", ""),
		halts.finds("unwritten-halt-is-forgotten", voteLog, halt, "if l.store.Spare() > 0 {\n"+halt+"\n}"),
		halts.finds("unwritten-halt-stays-so", engine+"pause.go", "p.VoteLog.WritePending, ", ""),
		halts.finds("unwritten-evidence-halts-nothing", engine+"evidence.go",
			"fresh && e.Key != nil", "fresh && err == nil && e.Key != nil"),
		inEngine("TestOnlyAFullDiskLetsTheLoopGoOn").finds("broken-disk-pauses", engine+"pause.go",
			isFull, isFull+" || err != nil"),
		inEngine("TestAHaltBehindARefusedVoteHolds").finds("halt-behind-a-failure", engine+"perform.go",
			"effect.(height.Halt); ok", "effect.(height.Halt); ok && false"),
		inEngine("TestAPausedMemberFreesTheIntentsOfADroppedHeight").finds("pause-keeps-reservations", engine+"follow.go",
			"e.Pool.Release(now.Height)", ""),
		inEngine("TestAHeightIsNotMergedIfAFullDiskRefusesItsPins").finds("full-disk-loses-a-batch", engine+"pins.go",
			"if storage.IsFull(err) {", "if storage.IsFull(nil) {"),
		inEngine("TestAMemberRejoinsOnlyWithTheNewestLock").finds("rejoins-with-older-lock", "agreement/rejoin.go",
			"(lock == nil || lock.cert.View+1 < highest.Locked)", "lock == nil"),
	}
}

// finds returns a mutant that replaces one text of a file, and that w must find.
func (w witness) finds(name, file, old, weaker string) windowMutant {
	return windowMutant{mutant: mutant{name: name, file: file, old: old, new: weaker}, by: w}
}
