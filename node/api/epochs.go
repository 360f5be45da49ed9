package api

import (
	"strconv"

	"github.com/phantom-paradox/paradox/node/api/problem"
	"github.com/phantom-paradox/paradox/wire"
)

// EpochsIn has the parameter of a request whose answer can have proofs.
type EpochsIn struct {
	KnownEpochs string `query:"known_epochs" pattern:"^[0-9]{1,9}$"`
}

// knownEpochs is the number of changes of members that a client has. Its methods return copies without those, because
// a backend may keep what it returns.
type knownEpochs int

func (in EpochsIn) known() (knownEpochs, error) {
	if in.KnownEpochs == "" {
		return 0, nil
	}

	n, err := strconv.ParseUint(in.KnownEpochs, 10, 31)
	if err != nil {
		return 0, problem.BadParameter("known_epochs", "known_epochs must be a number of changes of members",
			"Leave it out for complete proofs.")
	}

	return knownEpochs(n), nil
}

func (n knownEpochs) abridgeProof(p *wire.Proof) *wire.Proof {
	if p == nil || n == 0 {
		return p
	}

	short := *p
	short.EpochsOmitted = min(int(n), len(p.Epochs))
	short.Epochs = p.Epochs[short.EpochsOmitted:]

	return &short
}

func (n knownEpochs) abridgeConfirmation(c *wire.Confirmation) *wire.Confirmation {
	if c == nil || n == 0 {
		return c
	}

	short := *c
	short.EpochsOmitted = min(int(n), len(c.Epochs))
	short.Epochs = c.Epochs[short.EpochsOmitted:]

	return &short
}

func (n knownEpochs) abridgeStatus(s *wire.IntentStatus) *wire.IntentStatus {
	if s == nil || n == 0 {
		return s
	}

	short := *s
	short.Confirmed = n.abridgeConfirmation(s.Confirmed)

	if s.Accepted != nil {
		short.Accepted = new(*s.Accepted)
		short.Accepted.Proof = n.abridgeProof(s.Accepted.Proof)
	}

	return &short
}
