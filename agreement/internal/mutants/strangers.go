package main

// strangerMutants let a peer without a key stop a member. A seed of package consensus must find each.
func strangerMutants() []trial {
	// One vote and its copy with an unsigned field pass as a contradiction. Either check alone prevents that.
	compared := mutant{
		"forged-evidence", "agreement/evidence.go",
		"return bytes.Equal(a.Sign", "return a.Locked == b.Locked && bytes.Equal(a.Sign",
	}
	decoded := mutant{
		"forged-evidence", "agreement/codec.go", "case m.hasUnsignedLock():", "case m.hasUnsignedLock() && false:",
	}

	// The signatures in a peer's evidence are believed.
	unsigned := mutant{
		"evidence-unsigned", "node/gossip/filter.go", "ev.Verify(f.Network, intent.VerifySignature)",
		"ev.Verify(f.Network, func(intent.Key, []byte, intent.Signature) bool { return true })",
	}

	return []trial{
		{mutant: compared, also: []mutant{decoded}, find: aSeed().find},
		{mutant: unsigned, find: aSeed().find},
	}
}
