package pages

import (
	"context"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/wire"
)

// allPeers is more than the connections that a node keeps.
const allPeers = 1 << 16

// An attendance says which members a node misses, by its links and, if it is a member, by its roll call. The status
// page, Health and Members all show this one.
type attendance struct {
	Absent, Unlinked []string // These are names. No member is in both.
	Quorum           bool
	Margin           int
}

// attendanceOf returns nil if the node has not reported its members or its links.
func (s *Site) attendanceOf(ctx context.Context, l *leaf) *attendance {
	peers, err := s.Source.Peers(ctx, wire.Page{Limit: allPeers})
	if err != nil || l.Status == nil || len(l.network.Members) == 0 {
		return nil
	}

	linked := map[string]bool{l.Status.Member: true}
	for _, p := range peers.Peers {
		linked[p.Member] = true
	}

	var members []network.Member

	a := new(attendance)
	counts := map[intent.Key]bool{}

	for _, m := range l.network.Members {
		members = append(members, network.Member{Key: m.Key, Weight: m.Weight})

		switch {
		case l.Absence(m.Name) != nil:
			a.Absent = append(a.Absent, m.Name)
		case !linked[m.Name]:
			a.Unlinked = append(a.Unlinked, m.Name)
		default:
			counts[m.Key] = true
		}
	}

	report := liveness.Unchecked(members).Within(func(key intent.Key) bool { return counts[key] })
	a.Quorum = report.Quorum
	a.Margin = report.Margin

	return a
}

// IsLinked reports whether the node is a member, or is connected to it.
func (a *attendance) IsLinked(name string) bool {
	return a != nil && !slices.Contains(a.Unlinked, name)
}

// MarginText says how many more members can fail, if there is a quorum.
func (a *attendance) MarginText() string {
	switch {
	case a == nil || !a.Quorum:
		return ""
	case a.Margin == 0:
		return "One more failure can stop the network."
	}

	return "The network keeps running even if it loses " + countOf(a.Margin, "more member") + "."
}

// Warning names the missing members, with the margin. It is empty if none is missing.
func (a *attendance) Warning() string {
	if a == nil || len(a.Absent)+len(a.Unlinked) == 0 {
		return ""
	}

	var text string

	if len(a.Absent) > 0 {
		text += "Absent: " + strings.Join(a.Absent, ", ") + ". "
	}

	if len(a.Unlinked) > 0 {
		text += "This node has no link to " + strings.Join(a.Unlinked, ", ") + ". "
	}

	return strings.TrimSpace(text + a.MarginText())
}

// isAtRisk reports whether so many members are missing that the next failure stops the network.
func (a *attendance) isAtRisk() bool { return a.Warning() != "" && a.Quorum && a.Margin == 0 }

// Absence returns the absence of the member with a name, or nil.
func (l *leaf) Absence(name string) *wire.Absence {
	if roll := l.network.Roll; roll != nil {
		for _, a := range roll.Absent {
			if a.Name == name {
				return &a
			}
		}
	}

	return nil
}
