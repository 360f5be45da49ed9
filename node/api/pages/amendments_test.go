package pages

import (
	"testing"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAProposalIsInWords(t *testing.T) {
	l := &leaf{file: &network.File{FeeBps: 10, Params: network.DefaultParams()}}

	for want, a := range map[string]network.Amendment{
		"Raise the fee from 0.1 % to 0.2 %. The old rate is valid for 7 days after the adoption.": {
			FeeBps: new(uint64(20)), Notice: 7 * 86400},
		"Lower the fee from 0.1 % to 0 %.":                      {FeeBps: new(uint64(0))},
		"Raise the members' part of the fees from 0 % to 25 %.": {SettlerBps: 2500},
	} {
		if got := l.Proposed(a); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestApprovalsAreCountedIfAllWeighTheSame(t *testing.T) {
	for _, c := range []struct {
		members           []wire.Member
		weight, threshold uint32
		want              string
	}{
		{[]wire.Member{{Weight: 1}, {Weight: 1}, {Weight: 1}, {Weight: 1}}, 2, 2, "It has 2 of the 3 approvals needed"},
		{[]wire.Member{{Weight: 5}, {Weight: 5}, {Weight: 5}, {Weight: 5}}, 10, 13, "It has 2 of the 3 approvals needed"},
		{[]wire.Member{{Weight: 5}, {Weight: 1}, {Weight: 1}}, 2, 4, "It has 2 of the 5 votes needed"},
		{[]wire.Member{{Weight: 5}, {Weight: 1}, {Weight: 1}}, 5, 4, "It has enough approvals"},
	} {
		l := &leaf{network: &wire.Network{Members: c.members}}
		if got := l.Approvals(c.weight, c.threshold); got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
