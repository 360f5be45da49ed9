package agreement_test

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	at "github.com/phantom-paradox/paradox/agreement/agreementtest"
	"github.com/phantom-paradox/paradox/intent"
)

// withLock returns a copy of a vote with a lock. The signature still fits, unless the vote is a round change.
func withLock(v agreement.Vote) *agreement.Vote {
	v.Locked = true
	v.LockView = 3
	return &v
}

func TestOneSignatureIsNoEvidence(t *testing.T) {
	member := at.Signers(at.Members(1))[0]
	for _, kind := range []agreement.Kind{agreement.Propose, agreement.Prepare, agreement.Commit} {
		vote := member.Vote(kind, 0, intent.Hash{1}).Vote
		forged := agreement.NewEvidence(&vote, withLock(vote))

		if err := forged.Verify(at.Network(), at.Verify); err == nil {
			t.Errorf("a %v and its copy with a lock: got valid evidence, want a refusal", kind)
		}
		if _, err := agreement.DecodeEvidence(forged.Encode()); !errors.Is(err, agreement.ErrUnsignedLock) {
			t.Errorf("decoding a %v and its copy with a lock: got %v, want ErrUnsignedLock", kind, err)
		}
	}
}

func TestTheDecoderRefusesFieldsOfAnotherKind(t *testing.T) {
	again := samples()["propose again"]
	add := map[string]func(*agreement.Message){
		"a lock":        func(m *agreement.Message) { m.Locked = true },
		"a body":        func(m *agreement.Message) { m.Body = again.Body },
		"prepares":      func(m *agreement.Message) { m.Prepared = again.Prepared },
		"round changes": func(m *agreement.Message) { m.Changes = again.Changes },
	}

	for sample, fields := range map[string][]string{
		"propose":              {"a lock"},
		"prepare":              {"a lock", "a body", "prepares", "round changes"},
		"commit, repeated":     {"a lock", "a body", "prepares", "round changes"},
		"round change":         {"a body", "prepares", "round changes"},
		"round change, locked": {"round changes"},
		"decided":              {"a lock", "prepares"},
	} {
		for _, field := range fields {
			m := samples()[sample]
			add[field](m)
			if _, err := agreement.DecodeMessage(m.Encode()); !errors.Is(err, agreement.ErrEncoding) {
				t.Errorf("%s with %s: got %v, want ErrEncoding", sample, field, err)
			}
		}
	}
}
