package akash

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Bounds of an inspection.
const (
	healthTimeout = 10 * time.Second // for the node's answer through the provider's ingress
	logTimeout    = 30 * time.Second // for the last lines of its log
	maxHealth     = 256 << 10        // bytes; a report has some 3 kB
	maxChecks     = 64
	maxFinding    = 2 << 10 // bytes of a detail or a remedy, which can name a whole committee
	lastLines     = 15
	maxLine       = 2 << 10 // bytes of a log line that an error quotes
)

// A Condition is a node's state in one word.
type Condition string

// The conditions of a node. The first three are those of its own health report.
const (
	Healthy      Condition = "healthy"
	Degraded     Condition = "degraded" // It works, and a check has a reservation.
	Unhealthy    Condition = "unhealthy"
	Unreachable  Condition = "unreachable"   // It does not answer, though its container may run.
	NotStarted   Condition = "not_started"   // The provider has no ready container of the current file.
	AwaitingKeys Condition = "awaiting_keys" // It starts when a move or a backup brings keys.
)

// Health is what is known of a deployed node.
type Health struct {
	Condition Condition
	// Findings explain a condition other than Healthy. Each is one line that is safe for a terminal.
	Findings []string

	// Disk has the use of the volume and the days that are left, unless they are among the findings.
	Disk string `json:"disk,omitempty"`
	// URLs are the addresses of the node's API, with https where the ingress has a valid certificate.
	URLs []string

	// refused is set if the node has refused its own settings, so that waiting cannot help.
	refused bool
	// full is set if the node's check of its disk fails.
	full bool
	// unknown is set if nothing shows whether the node works.
	unknown bool
}

// Works reports whether the node does its job.
func (h *Health) Works() bool { return h.Condition == Healthy || h.Condition == Degraded }

// Health asks the provider's report whether the node's container runs, and then the node itself. The
// provider's report alone proves little: it sets no readiness probe, so any live process is ready.
func (c *Console) Health(ctx context.Context, s *State, lot *DeploymentInfo) *Health {
	lease := lot.ActiveLease()
	if lease == nil {
		return &Health{Condition: NotStarted, Findings: []string{"there is no lease"}}
	}

	_, svc, _ := s.service() // Without it, no domain counts as the operator's own.
	urls := c.apiURLs(ctx, svc, s.ingress(lease.Status))
	h := c.condition(ctx, svc, lease, urls)
	h.URLs = urls

	return h
}

func (c *Console) condition(ctx context.Context, svc Service, lease *Lease, urls []string) *Health {
	silent := lease.Status.isSilent()
	if why := lease.Status.waiting(0); why != "" && !silent {
		return &Health{Condition: NotStarted, Findings: []string{why}}
	}
	if silent && len(urls) == 0 {
		return unseen("this home does not know the address of the node's ingress")
	}

	h, err := c.askNode(ctx, urls)
	if err == nil {
		return h
	}

	if svc.AwaitsKeys() {
		lines, _ := c.lastLog(ctx, lease.ID, 1) // Without its log the node counts as unreachable.
		if len(lines) > 0 && strings.Contains(lines[0], "waiting for keys") {
			if svc.RunsTestnet() {
				return &Health{Condition: AwaitingKeys, Findings: []string{"`paradox akash restore` brings them"}}
			}
			return &Health{Condition: AwaitingKeys, Findings: []string{
				"`paradox akash move in` or `paradox akash restore` brings them",
			}}
		}
	}

	if silent {
		return unseen(printable(err.Error()))
	}

	return &Health{Condition: Unreachable, Findings: []string{printable(err.Error())}}
}

// unseen returns the health of a node about which neither it nor its provider says enough.
func unseen(why string) *Health {
	return &Health{Condition: Unreachable, Findings: []string{silentProvider, why}, unknown: true}
}

// waiting returns why the provider does not yet run ready containers of a generation later than
// after, or "" if it does. The field Available is of no use here: for a service with a volume it counts
// the pods of the first or the last ready generation, also those that crash.
func (l *LeaseStatus) waiting(after int64) string {
	if l.isSilent() {
		return silentProvider
	}

	for _, name := range sortedKeys(l.Services) {
		s := l.Services[name]
		want := max(s.Total, 1)
		switch {
		case s.Ready < want:
			return "its container is not ready: the image is being pulled or cannot be, or the process keeps exiting"
		case s.Generation > 0 && (s.Generation <= after || s.Updated < want):
			return "the provider still runs the container of an earlier file"
		}
	}

	return ""
}

// generation returns the provider's count of the versions of the lease's containers; 0 if unknown.
func (l *LeaseStatus) generation() (n int64) {
	if l != nil {
		for _, s := range l.Services {
			n = max(n, s.Generation)
		}
	}

	return n
}

// askNode reads the node's health through the provider's ingress.
func (c *Console) askNode(ctx context.Context, urls []string) (*Health, error) {
	if len(urls) == 0 {
		return nil, fmt.Errorf("the provider names no address for the node's API, which needs an expose with `as: 80`")
	}

	status, body, err := c.getFromNode(ctx, urls[0]+"/health")
	if err != nil {
		return nil, err
	}
	if h := parseHealth(body); h != nil {
		return h, nil
	}

	return nil, fmt.Errorf("%s/health answers %s, and not as a node", urls[0], status)
}

// parseHealth parses a node's health report; nil if the body is none.
func parseHealth(body []byte) *Health {
	var report struct {
		Status Condition `json:"status"`
		Checks []struct {
			Name   string    `json:"name"`
			Status Condition `json:"status"`
			Detail string    `json:"detail"`
			Remedy string    `json:"remedy"`
		} `json:"checks"`
	}
	if json.Unmarshal(body, &report) != nil || !slices.Contains([]Condition{Healthy, Degraded, Unhealthy}, report.Status) {
		return nil
	}

	h := &Health{Condition: report.Status}
	for _, c := range report.Checks[:min(len(report.Checks), maxChecks)] {
		if c.Status == Healthy && c.Name == "disk" {
			h.Disk = printable(c.Name + ": " + c.Detail)
		}
		if c.Status == Healthy {
			continue
		}

		finding := printableUpTo(c.Name+": "+c.Detail, maxFinding)
		if c.Remedy != "" {
			finding += ". " + printableUpTo(c.Remedy, maxFinding)
		}

		h.Findings = append(h.Findings, finding)
		h.full = h.full || (c.Name == "disk" && c.Status == Unhealthy)
		h.refused = h.refused || c.Name == "start" && strings.Contains(c.Detail, "exit code 2")
	}

	return h
}

// lastLog returns the last n lines of a lease's log.
func (c *Console) lastLog(ctx context.Context, of LeaseID, n int) (lines []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	err = c.Logs(ctx, of, LogOptions{Tail: n}, func(_, line string) error {
		if len(line) > maxLine {
			line = strings.ToValidUTF8(line[:maxLine], "") + "…"
		}

		lines = append(lines[max(len(lines)-n+1, 0):], line)
		return nil
	})

	return lines, err
}

// stuckAdvice is for an operator whose container does not become ready.
const stuckAdvice = "No later file replaces a container that does not become ready. If its image cannot be pulled, " +
	"push one under that very name at once: about eight minutes after such an update, the provider deletes the " +
	"lease and the keys"

// moveAdvice names the way to another volume that keeps the keys.
const moveAdvice = "`paradox akash move` takes the node and its keys to a new deployment " +
	`(docs/akash.md, "Moving a member to another provider")`

// A NodeError reports a lease whose node does not work. It is an ErrNotReady.
type NodeError struct {
	Health *Health
	Log    []string // Log has the last lines of the node's log.
	NoLog  error    // NoLog is why the log could not be read, if it could not.
	Price  Coin     // Price is what the lease goes on costing per block.

	silent bool // silent is set if the provider is, so that no backup can be made.
}

// Explain returns the error for a node that does not work, with the end of its log.
func (c *Console) Explain(ctx context.Context, lot *DeploymentInfo, h *Health) error {
	lease := lot.ActiveLease()
	if lease == nil {
		return usererr.Remedy(fmt.Errorf("%w: there is no lease", ErrNotReady), "continue with `paradox akash deploy`")
	}

	e := &NodeError{Health: h, Price: lease.Price, silent: lease.Status.isSilent()}
	e.Log, e.NoLog = c.lastLog(ctx, lease.ID, lastLines)

	return usererr.Advise(e, e.hints()...)
}

func (e *NodeError) Error() string {
	headline := map[Condition]string{
		Unhealthy: "the node is unhealthy", Unreachable: "the node does not answer", AwaitingKeys: "the node waits for keys",
	}[e.Health.Condition]
	if e.Health.unknown {
		headline = "the node's state is not known"
	}

	var b strings.Builder
	b.WriteString(cmp.Or(headline, ErrNotReady.Error()))
	for _, f := range e.Health.Findings {
		b.WriteString("\n  " + f)
	}

	if len(e.Log) > 0 {
		b.WriteString("\nIts last log lines:\n  " + strings.Join(e.Log, "\n  "))
	} else if e.NoLog != nil {
		b.WriteString("\nThere is no log: " + e.NoLog.Error())
	}

	b.WriteString("\nThe lease still costs money")
	if price, err := e.Price.Value(); err == nil && e.Price.Denom == consoleDenom {
		fmt.Fprintf(&b, ", $%.2f a month", price/1e6*BlocksPerMonth)
	}

	return b.String()
}

// hints returns the ways on. They are prose, because closing deletes the keys, and only deploy knows the file.
func (e *NodeError) hints() []usererr.Hint {
	closing := usererr.Prose("`paradox akash close` ends the lease and deletes the node's keys")
	again := usererr.Prose("`paradox akash deploy` waits again or sends a corrected file")

	switch {
	case e.Health.Condition == NotStarted:
		return []usererr.Hint{usererr.Prose("`paradox akash deploy` waits again"), closing, usererr.Prose(stuckAdvice)}
	case e.Health.Condition == Unreachable, e.silent:
		return []usererr.Hint{usererr.Prose("Keep it, because the node may still run and have its keys. " +
			"Try again later or from another network, or ask the provider"), again}
	case e.Health.full:
		return []usererr.Hint{usererr.Prose("Keep it, because it has the keys. Its volume cannot grow, but " + moveAdvice)}
	}

	return []usererr.Hint{again, usererr.Prose("if the volume is full, " + moveAdvice), closing}
}

// Is reports whether target is ErrNotReady or its class.
func (e *NodeError) Is(target error) bool { return target == ErrNotReady || target == usererr.Check }
