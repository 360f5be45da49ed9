package backend

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/membership"
	"github.com/phantom-paradox/paradox/p2p"
)

// The checks of a node's health. Each reports a state and, if something is wrong, the remedy.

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
	// feeLow and feeNone are lamports: a height costs a few transactions of 5,000 to 20,000 each, and rent that comes back.
	feeLow  = 50_000_000
	feeNone = 2_000_000
)

// healthCache holds the last health report, and measurements that take time.
type healthCache struct {
	mu       sync.Mutex
	at       time.Time
	last     *api.Health
	slot     uint64 // the newest seen
	moved    time.Time
	lamports uint64 // of the fee payer
	feeKnown bool
	feeErr   error
	settling settling
	pace     pace // of the cluster

	offset     time.Duration // of the clock
	clockKnown bool

	tries tries
}

// tries follows the height that is being decided, to notice one that takes too long.
type tries struct {
	height     uint64
	generation uint32
	since      time.Time // when this node saw that its first leader had failed; zero if it has not
}

// last returns the time since the height's first leader failed. An observer follows no views: there it is the time since the height could begin.
func (t *tries) last(s *consensus.Status, now time.Time) time.Duration {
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
func (be *Backend) Health(context.Context) (*api.Health, error) {
	c := &be.health
	c.mu.Lock()
	defer c.mu.Unlock()
	now := be.Clock()
	if c.last == nil || now.Sub(c.at) >= healthFresh {
		s, committee := be.Engine.Status(), be.members()
		c.at = now

		checks := []api.Check{
			be.chainCheck(s, now), be.peersCheck(), reachabilityCheck(be.Host.Reachability(), s.Member), be.diskCheck(), descriptorsCheck(),
			certificateCheck(be.Host.Certificate(), now), be.votingCheck(s), be.roundsCheck(s, now), be.syncCheck(s), be.settlerCheck(s), be.clockCheck(),
			be.pinningCheck(now), be.evidenceCheck(), spreadCheck(committee, be.places()),
			versionsCheck(committee, be.speakers(committee), be.Self, be.Host.Versions()),
			programCheck(be.File),
		}
		checks = append(append(checks, be.archiveChecks()...), be.webhookChecks(now)...)
		c.last = api.NewHealth(append(checks, c.pace.checks(be.File)...)...)
	}
	out := *c.last
	return &out, nil
}

func check(name string, status api.HealthState, detail, remedy string) api.Check {
	return api.Check{Name: name, Status: status, Detail: detail, Remedy: remedy}
}

// chainCheck checks the watcher, and that the finalised slot advances. The caller holds c.mu.
func (be *Backend) chainCheck(s *consensus.Status, now time.Time) api.Check {
	const name = "chain"
	c := &be.health
	if s.Slot != c.slot || c.moved.IsZero() {
		c.slot, c.moved = s.Slot, now
	}
	if err := be.Vault.Err(); err != nil {
		return check(name, api.Unhealthy, err.Error(), "Check the Solana RPC endpoints (chain.rpc): "+be.endpoints()+". This node does not vote until its event chain meets the vault.")
	}

	if text := be.contradicted(); text != "" {
		return check(name, api.Degraded, text, "Nothing that it shows alone is believed. Take it out of chain.rpc, and name another: two endpoints must agree on every event.")
	}
	if still := now.Sub(c.moved); still >= slotStale {
		return check(name, api.Degraded, fmt.Sprintf("the finalised slot has been %d for %s", s.Slot, still.Round(time.Second)),
			"The RPC endpoint lags or Solana stands; name another endpoint in chain.rpc: "+be.endpoints())
	}
	return check(name, api.Healthy, fmt.Sprintf("finalised slot %d, event %d", s.Slot, s.Events)+be.unread(), "")
}

// unread describes the transactions that mention the vault and have not been read: the unreadable ones and the outstanding ones. As long
// as the events match the vault's account, neither is a fault of this node, and anyone can send such transactions.
func (be *Backend) unread() string {
	if be.Watcher == nil {
		return ""
	}
	var text string
	if n := be.Watcher.Backlog(); n > 0 {
		text += fmt.Sprintf("; still to be read: %s that may concern the vault", plural.Count(n, "transaction"))
	}
	if list := be.Watcher.Unread(); len(list) > 0 {
		text += fmt.Sprintf("; %s that may concern the vault cannot be read, the first is %s of slot %d (%s); the events are proved without them",
			plural.Count(be.Watcher.UnreadCount(), "transaction"), list[0].Signature, list[0].Slot, list[0].Reason)
	}
	return text
}

// contradicted lists the RPC endpoints that others contradict, by their positions in the settings; "" if there are none.
func (be *Backend) contradicted() string {
	if be.Watcher == nil {
		return ""
	}
	var words []string
	for _, d := range be.Watcher.Dissents() {
		words = append(words, fmt.Sprintf("RPC endpoint %d contradicts the others: %s", d.Source+1, d.What))
	}
	return strings.Join(words, "; ")
}

// endpoints describes the state of the RPC endpoints. It gives only their number, because their URLs may hold secrets.
func (be *Backend) endpoints() string {
	if be.RPC == nil {
		return "none"
	}

	var words []string
	for i, h := range be.RPC.Health() {
		state := "answers"
		switch {
		case h.Paused:
			state = "is left alone for now"
		case h.Lagging:
			state = "lags"
		case h.Error != "":
			state = "fails"
		}
		words = append(words, fmt.Sprintf("endpoint %d %s", i+1, state))
	}
	return strings.Join(words, ", ")
}

// peersCheck counts the peers and the members among them. If there are none, it gives the reason.
func (be *Backend) peersCheck() api.Check {
	const name = "peers"
	peers, members, committee := be.Host.Peers(), 0, be.members()
	relayed := len(be.Host.Reachability().RelayedPeers)
	weight, others := uint32(0), len(committee)
	if i := network.IndexOf(committee, be.Self); i >= 0 {
		weight += uint32(committee[i].Weight)
		others--
	}
	for _, p := range peers {
		if i := network.IndexOf(committee, membership.PeerKey(p.ID)); i >= 0 {
			members++
			weight += uint32(committee[i].Weight)
		}
	}

	detail := fmt.Sprintf("%s, %d of %s%s", plural.Count(len(peers), "peer"), members, plural.Count(others, "other member"), be.refusedText())
	switch {
	case others == 0:
		return check(name, api.Healthy, detail, "")
	case len(peers) == 0 && relayed > 0:
		return check(name, api.Unhealthy, fmt.Sprintf("%s, through relays only: such connections carry no gossip, so this node sees no intents and no votes", plural.Count(relayed, "peer")), directRemedy)
	case len(peers) == 0:
		return check(name, api.Unhealthy, "no peers; "+be.DialSummary(), "Check p2p.bootstrap, the network file's addresses and the firewall; outbound TCP and UDP must be allowed.")
	case others < len(committee) && !network.IsQuorum(weight, committee):
		return check(name, api.Unhealthy, "nothing can be decided: "+detail+", and those with this node are no quorum", "Wait for the other members, or dial them by p2p.bootstrap; "+be.DialSummary())
	case members == 0:
		return check(name, api.Degraded, detail, "No member is connected, so rounds arrive late; name a member's address in p2p.bootstrap.")
	}
	return check(name, api.Healthy, detail, "")
}

// refusedText lists the inbound connections that the host's limits refused, if any. It leaves out banned peers.
func (be *Backend) refusedText() string {
	var words []string
	refused := be.Host.Refused()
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
func (be *Backend) DialSummary() string {
	const most = 5 // a line, not a log
	var words []string
	for _, d := range be.Host.DialResults() {
		switch {
		case len(words) == most:
			return strings.Join(words, "; ") + "; …"
		case d.Connected:
			continue
		case d.Attempts == 0:
			words = append(words, d.Address+": not dialled yet")
		default:
			words = append(words, fmt.Sprintf("%s: dialled %s, %s", d.Address, plural.Count(d.Attempts, "time"), cmp.Or(d.Error, "not connected now")))
		}
	}

	if len(words) == 0 {
		return "no bootstrap address is left to dial"
	}
	return strings.Join(words, "; ")
}

func (be *Backend) diskCheck() api.Check {
	const name, remedy = "disk", "Make room on the volume of the home directory, or move it to a larger one."
	u, err := be.Store.Usage()
	r := be.Pruner.Report()
	used := u.Tree + u.Values
	fits := r.Bytes > 0 && r.Bytes-min(used, r.Bytes)+u.Min < u.Free // also when it has grown to its bound
	switch {
	case err != nil:
		return check(name, api.Unhealthy, err.Error(), remedy)
	case u.Free < u.Min:
		return check(name, api.Unhealthy, fmt.Sprintf("%d MB free; below %d MB nothing is written", u.Free>>20, u.Min>>20), remedy)
	case u.Free < diskLow*u.Min && !fits:
		return check(name, api.Degraded, fmt.Sprintf("%d MB free; below %d MB nothing will be written", u.Free>>20, u.Min>>20), remedy)
	}

	detail := fmt.Sprintf("%d MB used, %d MB free, heights from %d on are kept", used>>20, u.Free>>20, r.First)
	if r.Bytes > 0 {
		detail += fmt.Sprintf(", at most %d MB", r.Bytes>>20)
	}
	if r.Tight {
		return check(name, api.Degraded, detail+"; that bound is too small for the heights that others may still need from this node", "Raise history.size, or give the node a larger volume.")
	}
	return check(name, api.Healthy, detail, "")
}

func (be *Backend) votingCheck(s *consensus.Status) api.Check {
	const name = "voting"
	switch {
	case s.Moved:
		return check(name, api.Degraded, "this node votes no more: "+s.Halted, "Stop this node once the other one runs.")
	case s.Halted != "":
		return check(name, api.Unhealthy, "this node stopped voting: "+s.Halted,
			"Nothing unsafe happens while it is silent. Mend the reason (stop the other process with this key; upgrade), stop the node, run `paradox resume`, and start it.")
	case s.Voting == consensus.Silent && s.Why != "":
		return check(name, api.Unhealthy, "this member does not vote: "+s.Why, "Read the reason and the log; nothing unsafe happens while it is silent.")
	case s.SilentUntil > 0, s.Voting == consensus.Silent:
		return silenceCheck(name, s, s.Members(be.File))
	case s.Member && !be.ownDraw():
		return check(name, api.Unhealthy, "the VRF key of this home is not the one that the committee knows of this member: whatever it proposes is refused",
			"Stop the node, and restore "+keys.VRFFile+" from the backup of this member's home.")
	case s.Member:
		return check(name, api.Healthy, fmt.Sprintf("height %d, view %d", s.RoundHeight, s.View), "")
	}

	if was := be.removed(); was != "" {
		return check(name, api.Healthy, "an observer: "+was, "")
	}
	return check(name, api.Healthy, "an observer: it has no vote", "")
}

// roundsCheck checks that the committee decides heights. The number of peers does not show it, since members that hang keep their
// connections. The caller holds c.mu.
func (be *Backend) roundsCheck(s *consensus.Status, now time.Time) api.Check {
	const name = "rounds"
	if s.Turnout.Silent > 0 && !s.Moved {
		if stalled := noQuorum(s.Turnout, s.Members(be.File)); stalled != "" {
			return check(name, api.Unhealthy, stalled, "The check `voting` of each silent member says what it needs.")
		}
	}

	if lasts := be.health.tries.last(s, now); lasts >= roundSlow {
		detail := fmt.Sprintf("nothing is being decided: height %d has not been decided for %s", s.RoundHeight, lasts.Round(time.Second))
		if s.Member {
			detail += fmt.Sprintf(" since its first leader failed; it is at view %d", s.View)
		}
		return check(name, api.Unhealthy, detail,
			"More than two thirds of the weight must take part: ask the other members' operators whether their nodes hang or cannot reach each other (paradox status on each). It goes on by itself.")
	}
	return check(name, api.Healthy, fmt.Sprintf("height %d is at view %d", s.RoundHeight, s.View), "")
}

// ownDraw checks that this member's VRF key is the one that the committee has registered for it.
func (be *Backend) ownDraw() bool {
	committee := be.members()
	i := network.IndexOf(committee, be.Self)
	return i < 0 || committee[i].VRF == be.Keys.VRF.Public()
}

func (be *Backend) syncCheck(s *consensus.Status) api.Check {
	const name = "sync"
	if s.Synced {
		return check(name, api.Healthy, fmt.Sprintf("settled height %d", s.Height), "")
	}

	remedy := "Wait; if it lasts, look at the checks chain and peers."
	if be.Settings.History.Archive {
		remedy += fmt.Sprintf(" An archive skips no height, so it needs a peer or a gateway that keeps height %d; "+
			"docs/history.md says what to do if there is none.", s.Height+1)
	}
	return check(name, api.Degraded, s.Why, remedy)
}

// settlerCheck checks the height that waits to be settled, and the fee payer's balance. The caller holds c.mu.
func (be *Backend) settlerCheck(s *consensus.Status) api.Check {
	const name = "settler"
	c := &be.health
	if !s.Member || !be.Settings.Chain.Submit {
		return check(name, api.Healthy, "this node leaves submitting to others", "")
	}
	payer := be.feePayer().String()
	remedy := "Send SOL to " + payer + ", the fee payer."
	if c.feeKnown && c.lamports < feeNone {
		return check(name, api.Unhealthy, "the fee payer has "+sol(c.lamports)+" SOL: it can submit nothing", remedy)
	}

	if s.Provisional && be.Settler != nil {
		if t, ok := be.Settler.Status(s.RoundHeight); ok && t.LastError != "" && t.Stage != settle.StageSettled {
			return check(name, api.Degraded, fmt.Sprintf("height %d, %s: %s", s.RoundHeight, t.Stage, t.LastError), "It is tried again; if it lasts, look at the RPC endpoints and the fee payer.")
		}
	}
	switch {
	case c.feeKnown && c.lamports < feeLow:
		return check(name, api.Degraded, "the fee payer has "+sol(c.lamports)+" SOL left"+c.settling.describe(c.lamports), remedy)
	case c.feeErr != nil:
		return check(name, api.Degraded, "the fee payer's balance cannot be read", "Check the RPC endpoints: "+be.endpoints())
	case c.feeKnown:
		return check(name, api.Healthy, "the fee payer has "+sol(c.lamports)+" SOL"+c.settling.describe(c.lamports)+c.settling.unpaid(payer), "")
	}
	return check(name, api.Healthy, "ready", "")
}

func sol(lamports uint64) string {
	return strings.TrimRight(strings.TrimRight(fmt.Sprintf("%d.%09d", lamports/1e9, lamports%1e9), "0"), ".")
}

// evidenceCheck lists the members that contradicted themselves.
func (be *Backend) evidenceCheck() api.Check {
	const name = "evidence"
	if via, twin := be.Host.DuplicateProcess(); twin {
		return check(name, api.Unhealthy, fmt.Sprintf("another process runs with this node's key; peer %s showed what it signed", via),
			"Stop one of the two at once: two processes with one key contradict each other sooner or later, and the committee holds that against the member. To move a node, stop it first.")
	}
	list, err := be.Records.Evidence()
	if err != nil {
		return check(name, api.Degraded, err.Error(), "Look at the log.")
	}

	if len(list) == 0 {
		for _, id := range be.Host.DuplicatePeers() {
			if who := be.memberOf(id); who != "" {
				return check(name, api.Degraded, "two processes run with the key of "+who, "Tell that member's operator, whose own node says so too.")
			}
		}
		return check(name, api.Healthy, "no member contradicted itself", "")
	}
	last := list[len(list)-1].A
	who := cmp.Or(be.nameOf(last.From), last.From.String())
	return check(name, api.Degraded, fmt.Sprintf("%s of votes that contradict each other, the last of %s at height %d", plural.Count(len(list), "proof"), who, last.Instance.Height),
		"Ask that member whether its key runs twice; the committee may vote it out.")
}

// WatchFees reads the fee payer's balance every feeEvery, until ctx ends.
func (be *Backend) WatchFees(ctx context.Context) error {
	if be.RPC == nil || !be.Settings.Chain.Submit {
		return nil
	}

	payer := solana.PublicKey(be.feePayer())
	ticker := time.NewTicker(feeEvery)
	defer ticker.Stop()
	for {
		if network.IndexOf(be.members(), be.Self) >= 0 { // only members submit
			be.readFees(ctx, payer)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// readFees reads the fee payer's balance.
func (be *Backend) readFees(ctx context.Context, payer solana.PublicKey) {
	short, cancel := context.WithTimeout(ctx, feeWait)
	defer cancel()
	got, err := be.RPC.GetBalance(short, payer, rpc.CommitmentConfirmed)
	be.noteFees(payer, got, err)
}

// noteFees keeps what was read of the fee payer's balance, with what the heights since the last time paid it.
func (be *Backend) noteFees(payer solana.PublicKey, got *rpc.GetBalanceResult, err error) {
	c, height := &be.health, be.Engine.Status().Height
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.feeErr = err; err != nil || got == nil {
		return
	}

	if !c.settling.since.IsZero() {
		earned, err := be.earn(intent.Key(payer), c.settling.height, height)
		if err != nil {
			c.feeErr = err
			return
		}
		c.settling.addEarned(earned)
	}
	c.settling.look(be.Clock(), height, c.lamports, got.Value)
	c.lamports, c.feeKnown = got.Value, true
}
