// Package health rates the health of a node. Each check reports a state and, if something is wrong,
// the remedy.
package health

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/history/thinning"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/storage/pinning"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// healthFresh is how long a health report is reused: the page, probes and PublishEvents all ask for it.
	healthFresh = time.Second
	// slotStale is how long the finalised slot may stay the same: a cluster finalises several slots a second.
	slotStale = 60 * time.Second
	// roundSlow is how long a height may take after its first leader has failed: one or two silent leaders cost less.
	roundSlow = 30 * time.Second
	// diskLow times the store's minimum is little free space: a busy node writes as much in a day.
	diskLow = 8
	// feeEvery is how often the fee payer's balance is read, and feeWait how long that may take.
	feeEvery = time.Minute
	feeWait  = 10 * time.Second
	// feeLow and feeNone are lamports: a height costs a few transactions of 5,000 to 20,000 each, and
	// rent that comes back.
	feeLow  = earnings.Reserve
	feeNone = 2_000_000
)

// Config has the parts that a Monitor needs.
type Config struct {
	*view.Node
	Settings *config.Config
	Keys     *keys.Keys
	Version  string
	Clock    func() time.Time
	Guard    *clock.Guard // of Clock; nil: it has none
	Logger   *slog.Logger
	Vault    view.Vault
	Settler  view.Settler   // nil: this node does not submit
	Watcher  *watch.Watcher // nil in tests, which follow the vault by other means
	RPC      *rpc.Pool      // nil with Watcher
	Host     *p2p.Host
	Store    *storage.Store
	Pinner   *pinning.Pinner
	Pruner   *retention.Pruner
	Webhook  *webhook.Progress // Webhook is nil if the node has none.

	PingEngine      func(context.Context) error // PingEngine returns when the engine is free. It can be nil.
	DroppedLogLines func() uint64               // DroppedLogLines is nil if the log drops none.
	IndexProgress   func() string               // IndexProgress is empty unless a home is being indexed. It can be nil.

	Books  *earnings.Books  // Books is nil if the node does not submit.
	Opener *earnings.Opener // Opener is nil if the node can earn no rewards.

	// Forecast returns when the volume is full, or nil. It may be nil.
	Forecast func() *thinning.Forecast
}

// A Monitor rates the node's health. WatchFees, WatchPace and WatchClock take the slow measurements.
type Monitor struct {
	Config

	mu       sync.Mutex
	at       time.Time
	last     *wire.Health
	slot     uint64 // the newest seen
	moved    time.Time
	lamports uint64 // of the fee payer
	feeKnown bool
	feeErr   error
	settling settling
	unpaid   bool // no member can pay for settling
	pace     pace // of the cluster

	offset     time.Duration // of the clock
	clockKnown bool

	tries     tries
	decisions decisions
	logLoss   logLoss

	// pinged is when the engine was sent the ping that it has not answered yet, or nil.
	pinged atomic.Pointer[time.Time]
}

// New returns a Monitor.
func New(c Config) *Monitor { return &Monitor{Config: c} }

// tries follows the height that is being decided, to notice one that takes too long.
type tries struct {
	height     uint64
	generation uint32
	since      time.Time // when this node saw that its first leader had failed; zero if it has not
}

// last returns the time since the height's first leader failed. An observer follows no views: there
// it is the time since the height could begin.
func (t *tries) last(s *consensus.Status, now time.Time) time.Duration {
	if s.Needless {
		*t = tries{}
		return 0
	}
	if !s.Member && !s.Provisional && !s.Started.IsZero() {
		return now.Sub(s.Started)
	}

	if s.Provisional || s.View == 0 || s.RoundHeight != t.height || s.Generation != t.generation {
		*t = tries{height: s.RoundHeight, generation: s.Generation}
	}
	if s.Provisional || s.View == 0 {
		return 0
	}
	if t.since.IsZero() {
		t.since = now
	}
	return now.Sub(t.since)
}

// Health returns the results of all checks, at most a second old.
func (hm *Monitor) Health(context.Context) (*wire.Health, error) {
	if err := hm.Stuck(); err != nil {
		return stuckHealth(err), nil
	}

	hm.mu.Lock()
	defer hm.mu.Unlock()
	now := hm.Clock()
	if hm.last == nil || now.Sub(hm.at).Abs() >= healthFresh {
		s, committee := hm.Engine.Status(), hm.Members()
		hm.at = now

		checks := []wire.Check{
			hm.withRefusedMethods(hm.chainCheck(s, now)),
			hm.peersCheck(s, now), reachabilityCheck(hm.Host.Reachability(), s.Member),
			hm.diskCheck(), descriptorsCheck(),
			certificateCheck(hm.Host.Certificate(), now), hm.votingCheck(s),
			withAdmission(hm.roundsCheck(s, now), hm.File, committee), hm.syncCheck(s),
			hm.settlerCheck(s), hm.timesCheck(s, now),
			hm.pinningCheck(now), hm.evidenceCheck(), spreadCheck(committee, hm.places()),
			versionsCheck(committee, hm.speakers(committee), hm.Self, hm.Host.Versions()),
			programCheck(hm.File),
		}

		checks = append(append(checks, hm.archiveChecks()...), hm.webhookChecks(now)...)
		checks = append(checks, hm.windowChecks(s, now)...)
		checks = append(checks, hm.logChecks(now)...)
		checks = append(checks, hm.damageChecks()...)
		checks = append(checks, hm.jobChecks(now)...)
		checks = append(checks, hm.indexChecks()...)
		checks = append(checks, hm.earlierChecks()...)
		checks = append(checks, hm.payersChecks()...)
		checks = append(checks, hm.rewardsChecks()...)
		checks = append(checks, endpointChecks(hm.Settings, hm.File, s.Member)...)
		checks = append(checks, hm.pace.checks(hm.File)...)
		hm.last = wire.NewHealth(append(checks, hm.committeeChecks()...)...)
	}
	out := *hm.last
	return &out, nil
}

func check(name string, status wire.HealthState, detail, remedy string) wire.Check {
	return wire.Check{Name: name, Status: status, Detail: detail, Remedy: remedy}
}

// chainCheck checks the watcher, and that the finalised slot advances. The caller holds hm.mu.
func (hm *Monitor) chainCheck(s *consensus.Status, now time.Time) wire.Check {
	const name = "chain"
	if s.Slot != hm.slot || hm.moved.IsZero() {
		hm.slot, hm.moved = s.Slot, now
	}
	if err := hm.Vault.Err(); err != nil {
		return check(name, wire.Unhealthy, err.Error()+hm.limits(),
			hm.chainRemedy("Check the Solana RPC endpoints (chain.rpc): "+hm.endpoints()+
				". This node does not vote until its event chain meets the vault."))
	}

	if text := hm.contradicted(); text != "" {
		return check(name, wire.Degraded, text, "Nothing that it shows alone is believed. Take it out of chain.rpc, and "+
			"name another: two endpoints must agree on every event.")
	}
	if c, stalled := hm.backlogCheck(); stalled {
		return c
	}
	if still := max(now.Sub(hm.moved), hm.slotAge()); still >= slotStale {
		return check(name, wire.Degraded,
			fmt.Sprintf("the finalised slot has been %d for %s", s.Slot, still.Round(time.Second))+hm.unread()+hm.limits(),
			hm.chainRemedy("The RPC endpoint lags or Solana has halted; name another endpoint in chain.rpc: "+hm.endpoints()))
	}

	if c, found := hm.wrongClusterCheck(); found {
		return c
	}

	detail := fmt.Sprintf("finalised slot %d, event %d", s.Slot, s.Events) + hm.unread()
	if hm.RPC != nil {
		detail += "; " + hm.endpoints()
	}
	return check(name, wire.Healthy, detail, "")
}

// unread describes the transactions that mention the vault and have not been read: the unreadable
// ones and the outstanding ones. As long as the events match the vault's account, neither is a
// fault of this node, and anyone can send such transactions.
func (hm *Monitor) unread() string {
	if hm.Watcher == nil {
		return ""
	}
	var text string
	if n := hm.Watcher.Backlog(); n > 0 {
		text += fmt.Sprintf("; still to be read: %s that may concern the vault", plural.Count(n, "transaction"))
	}
	if list := hm.Watcher.Unread(); len(list) > 0 {
		text += fmt.Sprintf("; %s that may concern the vault cannot be read, the first is %s of slot %d (%s); the events "+
			"are proved without them",
			plural.Count(hm.Watcher.UnreadCount(), "transaction"), list[0].ID, list[0].Slot, list[0].Reason)
	}
	return text
}

// contradicted lists the RPC endpoints that others contradict, by their positions in the settings;
// "" if there are none.
func (hm *Monitor) contradicted() string {
	if hm.Watcher == nil {
		return ""
	}
	var words []string
	for _, d := range hm.Watcher.Dissents() {
		words = append(words, fmt.Sprintf("RPC endpoint %d contradicts the others: %s", d.Source+1, d.What))
	}
	return strings.Join(words, "; ")
}

// endpoints describes the state of the RPC endpoints. It gives only their number, because their URLs may hold secrets.
func (hm *Monitor) endpoints() string {
	if hm.RPC == nil {
		return "none"
	}

	var words []string
	for i, h := range hm.RPC.Health() {
		state := "answers"
		switch {
		case h.WrongCluster:
			state = "belongs to another cluster"
		case h.Limited:
			state = "is at its rate limit"
		case h.Paused:
			state = "is left alone for now"
		case h.Lagging:
			state = "lags"
		case h.Error != "":
			state = "fails"
		}

		words = append(words, fmt.Sprintf("endpoint %d %s (%d calls a day)", i+1, state, h.CallsPerDay))
	}
	return strings.Join(words, ", ")
}

// limits names the rate limits at which RPC endpoints are, as an addition to a detail.
func (hm *Monitor) limits() string {
	if hm.RPC == nil {
		return ""
	}

	var text strings.Builder
	for i, h := range hm.RPC.Health() {
		if h.Limited {
			fmt.Fprintf(&text, "; endpoint %d is at its rate limit: %s", i+1, h.Error)
		}
	}
	return text.String()
}

// peersCheck counts the peers and the members among them. If there are none, it gives the reason.
// The caller holds hm.mu.
func (hm *Monitor) peersCheck(s *consensus.Status, now time.Time) wire.Check {
	const name = "peers"
	peers, members, committee := hm.Host.Nodes(), 0, hm.Members()
	relayed := len(hm.Host.Reachability().RelayedPeers)
	weight, others := uint32(0), len(committee)
	if i := network.IndexOf(committee, hm.Self); i >= 0 {
		weight += uint32(committee[i].Weight)
		others--
	}
	for _, p := range peers {
		if i := network.IndexOf(committee, membership.PeerKey(p.ID)); i >= 0 {
			members++
			weight += uint32(committee[i].Weight)
		}
	}

	detail := fmt.Sprintf("%s, %d of %s%s", plural.Count(len(peers), "peer"), members,
		plural.Count(others, "other member"), hm.refusedText())
	switch {
	case others == 0:
		return check(name, wire.Healthy, detail, "")
	case len(peers) == 0 && network.IsQuorum(weight, committee):
		return check(name, wire.Degraded, "no peers, but this member is a quorum by itself",
			"If other nodes are running, check the firewall and the addresses in the network file.")
	case len(peers) == 0 && relayed > 0:
		return check(name, wire.Unhealthy, fmt.Sprintf("%s, through relays only: such connections carry no gossip, so "+
			"this node sees no intents and no votes", plural.Count(relayed, "peer")), directRemedy)

	case len(peers) == 0:
		return check(name, wire.Unhealthy, "no peers; "+hm.DialSummary(),
			"Check p2p.bootstrap, the network file's addresses and the firewall; outbound TCP and UDP must be allowed.")
	case others < len(committee) && !network.IsQuorum(weight, committee):
		return hm.fewLinksCheck(detail, peers, hm.isDeciding(s, now) && hm.tries.last(s, now) < roundSlow)
	case members == 0:
		return check(name, wire.Degraded, detail,
			"No member is connected, so rounds arrive late; name a member's address in p2p.bootstrap.")
	case !network.IsQuorum(weight, committee):
		return hm.observerLinksCheck(detail, peers)
	}
	return check(name, wire.Healthy, detail, "")
}

// refusedText lists the inbound connections that the host's limits refused, if any. It leaves out banned peers.
func (hm *Monitor) refusedText() string {
	var words []string
	refused := hm.Host.Refused()
	for _, reason := range p2p.RefusalReasons() {
		if n := refused[reason]; n > 0 && reason != p2p.RefusedBanned {
			words = append(words, fmt.Sprintf("%d for %s", n, reason))
		}
	}
	if len(words) == 0 {
		return ""
	}
	return "; refused connections: " + strings.Join(words, ", ")
}

// DialSummary describes the result of dialling each bootstrap address.
func (hm *Monitor) DialSummary() string {
	const most = 5 // a line, not a log
	var words []string
	for _, d := range hm.Host.DialResults() {
		switch {
		case len(words) == most:
			return strings.Join(words, "; ") + "; …"
		case d.Connected:
			continue
		case d.Attempts == 0:
			words = append(words, d.Address+": not dialled yet")
		default:
			words = append(words, fmt.Sprintf("%s: dialled %s, %s", d.Address, plural.Count(d.Attempts, "time"),
				cmp.Or(d.Error, "not connected now")))
		}
	}

	if len(words) == 0 {
		return "no bootstrap address is left to dial"
	}
	return strings.Join(words, "; ")
}

func (hm *Monitor) diskCheck() wire.Check {
	refusal := hm.Store.CheckRoom()
	u, err := hm.Store.Usage()
	if refusal != nil && u.Free >= u.Min { // Something other than bytes is short.
		return check("disk", wire.Unhealthy, refusal.Error(),
			"Fix the cause that the error names (docs/runbooks/storage-failure.md).")
	}

	r := hm.Pruner.Report()
	if err != nil || hm.Forecast == nil {
		return spaceCheck(u, r, err)
	}
	return withGrowth(spaceCheck(u, r, nil), hm.Forecast(), u, r)
}

func spaceCheck(u storage.Usage, r retention.Report, err error) wire.Check {
	const name, remedy = "disk", "Free some space on the volume of the database, or move it to a larger one."
	used := u.Tree + u.Values
	fits := r.Bytes > 0 && r.Bytes-min(used, r.Bytes)+u.Min < u.Free // also when it has grown to its bound
	kept := fmt.Sprintf("heights from %d on are kept", r.First)
	switch {
	case err != nil:
		return check(name, wire.Unhealthy, err.Error(), remedy)
	case u.Free < u.Min:
		return check(name, wire.Unhealthy,
			fmt.Sprintf("%d MB free; below %d MB nothing is written; %s", u.Free>>20, u.Min>>20, kept), remedy)
	case u.Free < diskLow*u.Min && !fits:
		return check(name, wire.Degraded,
			fmt.Sprintf("%d MB free; below %d MB nothing will be written; %s", u.Free>>20, u.Min>>20, kept), remedy)
	}

	detail := fmt.Sprintf("%d MB used, %d MB free, %s", used>>20, u.Free>>20, kept)
	if r.Bytes > 0 {
		detail += fmt.Sprintf(", at most %d MB", r.Bytes>>20)
	}
	if r.Tight {
		return check(name, wire.Degraded, detail+"; that bound is too small for the heights that others may still need "+
			"from this node", "Raise history.size, or give the node a larger volume.")
	}
	return check(name, wire.Healthy, detail, "")
}

func (hm *Monitor) votingCheck(s *consensus.Status) wire.Check {
	const name = "voting"
	switch {
	case s.Moved:
		return check(name, wire.Degraded, "this node votes no more: "+s.Halted, "Stop this node once the other one runs.")
	case s.Halted != "":
		return check(name, wire.Unhealthy, "this node stopped voting: "+s.Halted,
			"Nothing unsafe happens while it is silent. Fix the cause (stop the other process with this key; upgrade), "+
				"and run `paradox resume`.")
	case s.Voting == consensus.Silent && s.Why != "":
		return check(name, wire.Unhealthy, "this member does not vote: "+s.Why,
			"Read the reason and the log; nothing unsafe happens while it is silent.")
	case s.SilentUntil > 0, s.Voting == consensus.Silent:
		return silenceCheck(name, s, s.Members(hm.File))
	case s.Member && !hm.ownDraw():
		return check(name, wire.Unhealthy,
			"the VRF key of this home is not the one that the committee knows of this member: whatever it proposes is refused",
			"Stop the node, and restore "+keys.VRFFile+" from the backup of this member's home.")
	case s.Member:
		return check(name, wire.Healthy, fmt.Sprintf("height %d, view %d", s.RoundHeight, s.View), "")
	}

	if was := hm.Removed(); was != "" {
		return check(name, wire.Healthy, "an observer: "+was, "")
	}
	return check(name, wire.Healthy, "an observer: it has no vote", "")
}

// roundsCheck checks that the committee decides heights. The number of peers does not show it,
// since members that hang keep their connections. The caller holds hm.mu.
func (hm *Monitor) roundsCheck(s *consensus.Status, now time.Time) wire.Check {
	const name = "rounds"
	if s.Turnout.Silent > 0 && !s.Moved {
		if stalled := noQuorum(s.Turnout, s.Members(hm.File)); stalled != "" {
			return check(name, wire.Unhealthy, stalled, "The check `voting` of each silent member says what it needs.")
		}
	}

	if lasts := hm.tries.last(s, now); lasts >= roundSlow {
		if s.Synced && hm.Lag.Claim(s).Lacks {
			return check(name, wire.Degraded, fmt.Sprintf("height %d was decided without this node", s.Height+1),
				"Look at the check sync.")
		}

		detail := fmt.Sprintf("nothing is being decided: height %d has not been decided for %s", s.RoundHeight,
			lasts.Round(time.Second))
		if s.Member {
			detail += fmt.Sprintf(" since its first leader failed; it is at view %d", s.View)
		}
		return check(name, wire.Unhealthy, detail,
			"More than two thirds of the weight must take part: ask the other members' operators whether their nodes hang "+
				"or cannot reach each other (paradox status on each). It goes on by itself.")
	}
	return check(name, wire.Healthy, fmt.Sprintf("height %d is at view %d", s.RoundHeight, s.View), "")
}

// ownDraw checks that this member's VRF key is the one that the committee has registered for it.
func (hm *Monitor) ownDraw() bool {
	committee := hm.Members()
	i := network.IndexOf(committee, hm.Self)
	return i < 0 || committee[i].VRF == hm.Keys.VRF.Public()
}

func (hm *Monitor) syncCheck(s *consensus.Status) wire.Check {
	const name = "sync"
	if s.Synced {
		if claim := hm.Lag.Claim(s); !claim.Synced {
			return check(name, wire.Degraded, claim.Why, "Send clients to another node. Look at the checks chain, peers and "+
				"disk, and at the machine's load. It is ready again once it has caught up.")
		}
		return check(name, wire.Healthy, fmt.Sprintf("settled height %d", s.Height), "")
	}

	if s.Stranded {
		return check(name, wire.Degraded, s.Why, "Install the release that the members run, and look at the log.")
	}

	remedy := "Wait; if it lasts, look at the checks chain and peers."
	if hm.Settings.History.Archive {
		remedy += fmt.Sprintf(" An archive skips no height, so it needs a peer or a gateway that keeps height %d; "+
			"docs/runbooks/not-synced.md says what to do if there is none.", s.Height+1)
	}
	return check(name, wire.Degraded, s.Why, remedy)
}

// settlerCheck checks the height that waits to be settled, and the fee payer's balance. The caller holds hm.mu.
func (hm *Monitor) settlerCheck(s *consensus.Status) wire.Check {
	const name = "settler"
	if !s.Member || !hm.Settings.Chain.Submit {
		return check(name, wire.Healthy, "this node leaves submitting to others", "")
	}
	payer := hm.feePayer().String()
	remedy := "Send SOL to " + payer + ", the fee payer."
	has := "the fee payer has " + chain.FormatSOL(hm.lamports)
	if hm.feeKnown && hm.lamports < feeNone {
		return check(name, wire.Unhealthy, has+": it can submit nothing", remedy)
	}

	if s.Provisional && hm.Settler != nil {
		if t, ok := hm.Settler.Status(s.RoundHeight); ok && t.LastError != "" && t.Stage != settle.StageSettled {
			return check(name, wire.Degraded, fmt.Sprintf("height %d, %s: %s", s.RoundHeight, t.Stage, t.LastError),
				"It is tried again; if it lasts, look at the RPC endpoints and the fee payer.")
		}
	}
	switch {
	case hm.feeKnown && hm.lamports < feeLow:
		return check(name, wire.Degraded, has+" left"+hm.settling.describe(hm.lamports), remedy)

	case hm.feeErr != nil:
		return check(name, wire.Degraded, "the fee payer's balance cannot be read",
			"Check the RPC endpoints: "+hm.endpoints())
	case hm.feeKnown:
		return check(name, wire.Healthy, has+hm.settling.describe(hm.lamports), "")
	}
	return check(name, wire.Healthy, "ready", "")
}

// evidenceCheck lists the members that contradicted themselves.
func (hm *Monitor) evidenceCheck() wire.Check {
	const name = "evidence"
	if via, twin := hm.Host.DuplicateProcess(); twin {
		return check(name, wire.Unhealthy,
			fmt.Sprintf("another process runs with this node's key; peer %s showed what it signed", via),
			"Stop one of the two at once: two processes with one key contradict each other sooner or later, and the "+
				"committee holds that against the member. To move a node, stop it first.")
	}
	list, err := hm.Records.Evidence()
	if err != nil {
		return check(name, wire.Degraded, err.Error(), "Look at the log.")
	}

	if len(list) == 0 {
		for _, id := range hm.Host.DuplicatePeers() {
			if who := hm.MemberOf(id); who != "" {
				return check(name, wire.Degraded, "two processes run with the key of "+who,
					"Tell that member's operator, whose own node says so too.")
			}
		}
		return check(name, wire.Healthy, "no member contradicted itself", "")
	}
	last := list[len(list)-1].A
	who := cmp.Or(hm.NameOf(last.From), last.From.String())
	return check(name, wire.Degraded, fmt.Sprintf("%s of votes that contradict each other, the last of %s at height %d",
		plural.Count(len(list), "proof"), who, last.Instance.Height),
		"Ask that member whether its key runs twice; the committee may vote it out.")
}

// archiveChecks rates an archive: one that lacks heights cannot do its job. Other nodes have no such check.
func (hm *Monitor) archiveChecks() []wire.Check {
	const name = "archive"
	if !hm.Settings.History.Archive {
		return nil
	}

	gaps, err := hm.Records.Gaps()
	switch {
	case err != nil:
		return []wire.Check{check(name, wire.Degraded, err.Error(), "Look at the log.")}
	case len(gaps) > 0:
		detail := "this archive lacks " + wire.DescribeGaps(view.Gaps(gaps)) + ", so it does not announce itself"
		remedy := "Start an archive from an empty data directory, with a peer that has all heights."
		return []wire.Check{check(name, wire.Degraded, detail, remedy)}
	}
	return []wire.Check{check(name, wire.Healthy, "all heights are kept", "")}
}
