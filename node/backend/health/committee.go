package health

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	committeeName = "committee"
	// longAbsence is more than a night, an upgrade or a move takes.
	longAbsence = 24 * time.Hour
)

// committeeChecks reports a member's roll call, and tells a removed node how to return. Other nodes have no such check.
func (hm *Monitor) committeeChecks() []wire.Check {
	if report := hm.Roll.Report(); report != nil {
		return []wire.Check{committeeCheck(report, hm.Settings.Committee.RemoveAfter)}
	}

	if was := hm.Removed(); was != "" {
		return []wire.Check{check(committeeName, wire.Healthy, was, fmt.Sprintf(
			"To return, keep this node running, and send the members' operators what `paradox network join --name %s` "+
				"prints. They approve it with `paradox network admit`.", hm.NameOf(hm.Self)))}
	}

	return nil
}

// committeeCheck is never unhealthy, because a restart of this node brings nobody back.
func committeeCheck(r *liveness.Report, removeAfter string) wire.Check {
	if len(r.Absent) == 0 && len(r.Unlinked) == 0 {
		return check(committeeName, wire.Healthy, "no member is absent; "+marginText(r), "")
	}

	var findings []string

	for _, a := range r.Absent {
		text := a.Name + " has been absent since " + time.Unix(a.Since, 0).UTC().Format("2006-01-02 15:04 MST")
		if a.Answers {
			text += " (it answers, but does not vote)"
		}

		findings = append(findings, text)
	}

	if len(r.Unlinked) > 0 {
		findings = append(findings, "there is no link to "+strings.Join(r.Unlinked, ", "))
	}

	detail := strings.Join(append(findings, marginText(r)), "; ")
	if removeAfter != "" {
		detail += "; committee.remove_after is " + removeAfter
	}

	switch {
	case !r.Quorum:
		return check(committeeName, wire.Degraded, detail, "If the check `peers` shows no fault of this node, ask their "+
			"operators to bring those nodes back. Without a quorum the members cannot change.")
	case len(r.Absent) == 0: // A restart, or a member that is heard through others, needs nobody's action.
	case r.Margin == 0, slices.ContainsFunc(r.Absent, func(a liveness.Absence) bool { return a.Missed >= longAbsence }):
		return check(committeeName, wire.Degraded, detail, "Ask each absent member's operator to bring its node back. "+
			"If one is gone for good, act while there is a quorum: every operator runs `paradox network remove NAME`, "+
			"and `paradox network admit` for a replacement.")
	}

	return check(committeeName, wire.Healthy, detail, "")
}

func marginText(r *liveness.Report) string {
	switch {
	case !r.Quorum:
		return "the others are not a quorum"
	case r.Margin == 0:
		return "one more failure can stop the network"
	}

	return "the network keeps running without " + plural.Count(r.Margin, "more member")
}
