package health

import (
	"fmt"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// resumeRemedy is for a member whose lost votes nothing accounts for.
const resumeRemedy = "run `paradox resume`, which states its risk."

// noQuorum describes the silent weight if the rest is not a quorum, and returns "" otherwise.
func noQuorum(t consensus.Turnout, members []network.Member) string {
	var total uint32
	for _, m := range members {
		total += uint32(m.Weight)
	}
	if t.Silent == 0 || network.IsQuorum(total-min(t.Silent, total), members) {
		return ""
	}
	return fmt.Sprintf("nothing can be decided: a weight of %d of %d is silent, which leaves no quorum", t.Silent, total)
}

// silenceCheck is the check of a member that is silent because its vote log is incomplete.
func silenceCheck(name string, s *consensus.Status, members []network.Member) wire.Check {
	detail := "this member is silent until a height settles that began after its start: its vote log is new"
	if s.SilentUntil > 0 {
		detail = fmt.Sprintf("this member is silent until height %d is settled: its vote log is new", s.SilentUntil)
	}
	if s.Turnout.Obstacle != nil {
		detail += "; it cannot vote sooner, since " + s.Turnout.Obstacle.Error()
	}

	if stalled := noQuorum(s.Turnout, members); stalled != "" {
		return check(name, wire.Unhealthy, stalled+"; "+detail, "It votes by itself once all members run and their vote "+
			"logs prove that safe. If this lasts for minutes, "+resumeRemedy)
	}
	if s.Turnout.Obstacle != nil {
		return check(name, wire.Degraded, detail, "Wait; it votes by itself then. If no height settles because other "+
			"members stay away, "+resumeRemedy)
	}
	return check(name, wire.Degraded, detail, "Wait; it votes by itself then.")
}
