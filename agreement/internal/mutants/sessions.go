package main

const (
	promptRules = "ledger/prompt.go"
	sessionGate = "node/consensus/sessiongate.go"
)

// weakerSessions weaken the rules of prompt sessions in docs/spec/slices.md.
func weakerSessions() []windowMutant {
	const (
		opened  = "out[at] = append(out[at], SessionOf(i))"
		pending = "if !ok || (i.Kind == intent.Revoke && len(g.pool.PendingSessions(i.From, key)) > 0) {"
		refused = "if i.Kind == intent.Revoke && key != i.From {\nreturn g.Opening.AdmitCheap(i)\n}\nif !ok {"
	)

	return []windowMutant{
		{mutant{"prompt-any-volume", promptRules, opened, opened + "\nout[at][0].Max *= 2"}, aSeed()},
		{mutant{"prompt-revoked-in-its-batch", "ledger/checker.go",
			"!c.o.under.prompt.has(i.From, *i.To)", "!c.prompt.has(i.From, *i.To)"},
			aSeed()},
		{mutant{"prompt-revoke-refused", sessionGate, pending, refused}, aSeed()},
		{mutant{"prompt-revoked-key-pays", unionTop, "|| c.revoking[key])", "|| c.revoking[key] && !c.signsPromptly(i))"},
			aSeed()},
		{mutant{"prompt-early-gossip-lost", sessionGate, "Anticipating(i, pending)", "Anticipating(i, pending[:0])"},
			aSeed()},
		{mutant{"prompt-closes-the-height", unionTop, "e.lateSession || !prompt", "prompt || !prompt"}, aSeed()},
		{mutant{"prompt-survives-its-revoke", unionTop, " || c.followsSession(i)", ""},
			witness{"ledger", "TestARevokeEndsASessionOfAnotherMintThatWasSignedBeforeIt"}},
	}
}
