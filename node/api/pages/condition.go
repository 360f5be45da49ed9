package pages

import (
	"cmp"
	"slices"

	"github.com/phantom-paradox/paradox/wire"
)

// An outlook is what a finding means for payments. A greater one is worse.
type outlook int

const (
	paymentsWork outlook = iota
	paymentsSlow
	nodeUnreliable
	mayNotSettle
	notSettling
)

func (o outlook) String() string {
	return [...]string{
		paymentsWork:   "payments still work",
		paymentsSlow:   "payments can take longer",
		nodeUnreliable: "payments through this node can fail",
		mayNotSettle:   "payments may not settle",
		notSettling:    "payments are not settling",
	}[o]
}

// A finding is a fault as a visitor reads it.
type finding struct {
	outlook outlook
	reason  string
}

// findingOf explains a check that is not healthy. The check itself has the details for the operator.
func findingOf(c wire.Check) finding {
	isUnhealthy := c.Status == wire.Unhealthy
	if isUnhealthy && c.Name == "rounds" {
		return finding{outlook: notSettling, reason: "This node sees no height being decided."}
	}

	f := finding{outlook: paymentsWork, reason: reasonOfCheck(c.Name)}

	switch c.Name {
	case "chain", "confirming", "settler":
		f.outlook = paymentsSlow
	case "rounds", "sync":
		f.outlook = nodeUnreliable
	case "payers":
		f.outlook = mayNotSettle
	}

	if isUnhealthy {
		f.outlook = max(f.outlook, nodeUnreliable)
	}

	return f
}

func reasonOfCheck(name string) string {
	const behind = "This node is behind the network, so what it shows can be old."

	return cmp.Or(map[string]string{
		"chain":      "This node has trouble reading Solana.",
		"clock":      "The clocks of this node and the network disagree.",
		"committee":  "A member is absent, so the network tolerates fewer failures.",
		"confirming": "This node confirms no payments before they settle.",
		"disk":       "This node is short of disk space.",
		"evidence":   "A member's key has signed twice, or runs twice.",
		"payers":     "No member that this node reaches can pay Solana's fees.",
		"peers":      "This node has few connections.",
		"rounds":     behind,
		"settler":    "This member has trouble sending settlements to Solana.",
		"spread":     "The failure of one provider could stop the network.",
		"sync":       behind,
		"versions":   "The members run different releases.",
		"voids":      "Some recent confirmations became void, so check that those payments have settled.",
		"voting":     "This member does not vote, so the network tolerates fewer failures.",
	}[name], "This node needs its operator's attention.")
}

// A condition is the banner of the status page and of Health.
type condition struct {
	Mood            wire.HealthState
	Verdict, Reason string
}

// Condition returns the worst of the node's findings, and whether payments still work.
func (l *leaf) Condition() condition {
	if l.Health == nil {
		return condition{Mood: wire.Unhealthy, Verdict: "the node did not report its health"}
	}

	var findings []finding

	if !l.HasQuorum() {
		findings = append(findings, finding{outlook: mayNotSettle,
			reason: "Nothing can settle without a quorum of the members, and this node finds none."})
	}

	for _, c := range l.Failing() {
		findings = append(findings, findingOf(c))
	}

	if l.Attendance.isAtRisk() {
		findings = append(findings, finding{outlook: paymentsWork}) // The banner has the attendance's warning.
	}

	if len(findings) == 0 {
		return condition{Mood: l.Health.Status, Verdict: string(l.Health.Status)}
	}

	mood := wire.Degraded // The checks can be a second older than the links.
	if l.Health.Status == wire.Unhealthy {
		mood = wire.Unhealthy
	}

	worst := slices.MaxFunc(findings, func(a, b finding) int { return cmp.Compare(a.outlook, b.outlook) })

	return condition{Mood: mood, Verdict: string(mood) + ": " + worst.outlook.String(), Reason: worst.reason}
}

// HasQuorum reports whether neither the node's links nor its roll call lack a quorum.
func (l *leaf) HasQuorum() bool {
	roll := l.network.Roll

	return (l.Status == nil || l.Status.Quorum == nil || *l.Status.Quorum) && (roll == nil || roll.Quorum)
}

// Failing returns the checks that are not healthy, the unhealthy ones first.
func (l *leaf) Failing() []wire.Check {
	return slices.Concat(l.ChecksThatAre(wire.Unhealthy), l.ChecksThatAre(wire.Degraded))
}

// ChecksThatAre returns the checks of one state.
func (l *leaf) ChecksThatAre(state wire.HealthState) []wire.Check {
	return slices.DeleteFunc(slices.Clone(l.Health.Checks), func(c wire.Check) bool { return c.Status != state })
}
