package liveness

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// absentAfter is the number of missed calls that make an absence. A restart can miss one.
const absentAfter = 2

// An Absence is a member that has missed several calls in a row.
type Absence struct {
	Count

	Name string
	// Answers is set if its node runs, but does not vote.
	Answers bool
}

// A Report is the result of the calls so far.
type Report struct {
	// Absent is in the order of the members.
	Absent []Absence
	// Quorum reports whether the others are a quorum, and Margin how many of them can still fail, the heaviest first.
	Quorum bool
	Margin int
	// Unlinked has the names of those that Quorum and Margin leave out although they are not absent.
	Unlinked []string

	// members is the whole committee, and present those of it that are not absent.
	members, present []network.Member
}

// Report returns who is absent. It is nil on an observer, which makes no calls.
func (r *Roll) Report() *Report {
	if !r.isMember(r.self) {
		return nil
	}

	out := Report{members: r.facts.Members}

	for _, m := range r.facts.Members {
		if s := r.seats[m.Key]; s.Missed >= absentAfter*r.every {
			out.Absent = append(out.Absent, Absence{Count: s.Count, Name: m.Name, Answers: s.reply.answers})
		} else {
			out.present = append(out.present, m)
		}
	}

	return out.Within(func(intent.Key) bool { return true })
}

// Unchecked returns the report of a node that calls no roll, for which every member is present. It is for
// [Report.Within].
func Unchecked(members []network.Member) *Report { return &Report{members: members, present: members} }

// Within returns a copy of the report whose quorum and margin count only the linked members. It returns nil for nil.
func (r *Report) Within(isLinked func(intent.Key) bool) *Report {
	if r == nil {
		return nil
	}

	out := Report{Absent: r.Absent, members: r.members, present: r.present}

	var counted []network.Member

	for _, m := range r.present {
		if isLinked(m.Key) {
			counted = append(counted, m)
		} else {
			out.Unlinked = append(out.Unlinked, m.Name)
		}
	}

	slices.SortFunc(counted, func(a, b network.Member) int { return int(b.Weight) - int(a.Weight) })

	out.Quorum = network.IsQuorum(network.Total(counted), r.members)
	for out.Quorum && network.IsQuorum(network.Total(counted[out.Margin+1:]), r.members) {
		out.Margin++
	}

	return &out
}

// Counts returns the counts that are not zero, in the order of the members.
func (r *Roll) Counts() (counts []Count) {
	for _, m := range r.facts.Members {
		if s := r.seats[m.Key]; s.Missed > 0 {
			counts = append(counts, s.Count)
		}
	}

	return counts
}

// Missing returns the members and candidates that a change cannot count on. That is an inquiry's finding while a change
// is wanted, and otherwise a member's forecast from the calls and links.
func (r *Roll) Missing() map[intent.Key]bool {
	missing := map[intent.Key]bool{}

	for key, s := range r.seats {
		if len(r.facts.Wanted) > 0 {
			missing[key] = !r.isReady(key)
		} else if r.isMember(r.self) {
			missing[key] = s.Missed > 0 || (!s.linked && !s.indirect)
		}
	}

	return missing
}
