package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/cli/internal/akashdial"
	"github.com/phantom-paradox/paradox/cli/internal/akashkeys"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

type akashStatusCmd struct {
	akashFlags `embed:""`
	AKT        float64 `name:"akt-usd" help:"Price of an AKT in US dollars, for a lease that is paid in AKT." placeholder:"USD"`

	Chain string `name:"chain-api" help:"Akash's chain (REST), to verify the provider's certificate." placeholder:"URL"`
}

func (akashStatusCmd) Help() string {
	return `Asks Akash for the deployment that the home remembers, and the node itself through the provider's ingress. The bootstrap lines
are what others put into p2p.bootstrap. The exit code is 4 if it is closed, if the node is unhealthy or does not
answer, or if the lease is about to end: its provider has given notice or has been offline for two days, its funds or
its runtime limit leave less than 20 hours, or the account is on trial. It also dials the node, and shows whether peers
and pages can reach it. If the home lacks a copy of a member's keys, the command makes one, or exits with 4.`
}

// healthUnreachable is the state of a node that does not answer.
const healthUnreachable client.HealthState = "unreachable"

// akashNode is the status that the deployed node reports.
type akashNode struct {
	Status    client.HealthState `json:"status"` // or healthUnreachable, or akash.AwaitingKeys
	Height    uint64             `json:"height,omitempty"`
	Peers     int                `json:"peers,omitempty"`
	Bootstrap []string           `json:"bootstrap"`
	Findings  []string           `json:"findings,omitempty"` // Findings are the checks that are not healthy.
	Disk      string             `json:"disk,omitempty"`     // Disk is the detail of that check while it is healthy.
	Error     string             `json:"error,omitempty"`

	Role    string `json:"role,omitempty"` // Role is the line "this node" of paradox status.
	Version string `json:"version,omitempty"`

	// Committee is that health check while it is healthy. It names a recent absence, or the node's own removal.
	Committee string `json:"committee,omitempty"`

	Join *client.StatusJoin `json:"join,omitempty"` // Join is set for a testnet.

	Reach *akashdial.Report `json:"reach,omitempty"` // Reach is nil if the node was not dialled.

	id string // id is the peer ID, if the node has named a valid one.
}

func (c akashStatusCmd) Run(ctx context.Context, a *app, cfg *config.Loaded) error {
	console, s, err := c.deployment(a, cfg, c.Chain)
	if err != nil {
		return err
	}
	defer console.Close()
	if s.DSeq == "" {
		return fmt.Errorf("%w: a run of deploy was interrupted before it knew whether there is one; run it again", akash.ErrNotReady)
	}

	lot, err := console.Deployment(ctx, s.DSeq)
	if err != nil {
		return err
	}

	health := console.Health(ctx, s, lot)
	r := &akash.Result{State: s, Deployment: lot, Health: health}
	view, threats := a.statusOf(ctx, console, r, usdPerUnit(c.AKT))

	view.Keys, err = a.keyKeeper(console, cfg.Home).Refresh(ctx, r)
	if err != nil {
		threats = append(threats, err)
	}

	a.linkNodes(view.akashView)
	if err := a.print(view, view.write); err != nil {
		return err
	}

	if err := console.CheckActive(ctx, lot); err != nil {
		return err
	}
	if !health.Works() {
		threats = append(threats, console.Explain(ctx, lot, health))
	}

	return errors.Join(threats...)
}

// akashStatus is a deployment with what its node says of itself.
type akashStatus struct {
	*akashView
	Node *akashNode `json:"node,omitempty"`

	Keys *akashkeys.Copy `json:"key_copy,omitempty"` // Keys is nil if the home has no copy.

	Warnings []string `json:"warnings,omitempty"`
}

// statusOf inspects a deployment and its node. threats are what is about to end its lease.
func (a *app) statusOf(
	ctx context.Context, console *akash.Console, r *akash.Result, usd map[string]float64,
) (s *akashStatus, threats []error) {
	outlook := console.Outlook(ctx, r.Deployment, a.now())
	s = &akashStatus{akashView: viewOf(r.State, r.Deployment, outlook.Owed, usd), Warnings: outlook.Unchecked}
	s.URLs = append([]string{}, r.Health.URLs...)
	if len(s.URLs) == 0 {
		return s, outlook.Threats
	}

	s.Warnings = append(s.Warnings, r.State.AddressWarnings(r.Deployment.ActiveLease().Status)...)
	s.askNode(ctx, r)
	if r.Health.Works() && s.Node.id != "" {
		s.dialNode(ctx, console, r)
	}

	return s, outlook.Threats
}

// dialNode dials the node as a peer would. A node that answers nowhere is not called healthy.
func (s *akashStatus) dialNode(ctx context.Context, console *akash.Console, r *akash.Result) {
	reach, err := akashdial.Run(ctx, console, r, s.Node.id)
	if err != nil {
		s.Warnings = append(s.Warnings, "the node was not dialled: "+sanitize.Line(err.Error()))
		return
	}

	s.Node.Reach = reach
	if !reach.Peers {
		s.Node.Status = client.Degraded
		s.Warnings = append(s.Warnings, "the node cannot be joined from this machine. `paradox akash deploy` gives it "+
			"the lease's addresses; if that does not help and your firewall is not the cause, choose another provider")
	}
}

// askNode adds what the node says of itself.
func (s *akashStatus) askNode(ctx context.Context, r *akash.Result) {
	s.Node = &akashNode{Status: client.HealthState(r.Health.Condition), Bootstrap: []string{}}
	switch r.Health.Condition {
	case akash.NotStarted, akash.Unreachable:
		s.Node.Status, s.Node.Error = healthUnreachable, strings.Join(r.Health.Findings, "; ")
	case akash.AwaitingKeys:
		s.Node.Findings = r.Health.Findings
	case akash.Healthy, akash.Degraded, akash.Unhealthy:
		s.Node.Findings = r.Health.Findings
		s.Node.Disk = r.Health.Disk
		if err := s.Node.query(ctx, s.akashView); err != nil {
			s.Node.Error = sanitize.Text(err.Error())
		}
	}
}

func (s *akashStatus) write(w io.Writer) {
	s.akashView.write(w)
	if s.Node != nil {
		s.Node.write(w)
	}
	if s.Keys != nil {
		fmt.Fprintf(w, "%-11s %s\n", "keys", s.Keys)
	}

	writeWarnings(w, s.Warnings)
}

func writeWarnings(w io.Writer, warnings []string) {
	for _, text := range warnings {
		fmt.Fprintf(w, "warning: %s\n", text)
	}
}

func (n *akashNode) write(w io.Writer) {
	fmt.Fprintf(w, "%-11s %s, height %d, %s\n", "node", n.Status, n.Height, count(n.Peers, "peer"))
	for _, text := range append(slices.Clone(n.Findings), n.Disk, n.Error) {
		if text != "" {
			fmt.Fprintf(w, "%-11s %s\n", "", text)
		}
	}

	if n.Version != "" {
		fmt.Fprintf(w, "%-11s %s\n%-11s %s\n", "role", n.Role, "version", n.Version)
	}
	if n.Committee != "" {
		fmt.Fprintf(w, "%-11s %s\n", "committee", n.Committee)
	}

	for _, m := range n.Bootstrap {
		fmt.Fprintf(w, "%-11s %s\n", "bootstrap", m)
	}
	if n.Reach != nil {
		writeReach(w, n.Reach)
	}
	if j := n.Join; j != nil && (n.Reach == nil || n.Reach.Peers) {
		fmt.Fprintf(w, "Others join with one of these lines:\n  node    %s\n  Akash   %s\n  wallet  %s\n",
			sanitize.Line(j.Node), sanitize.Line(j.Akash), sanitize.Line(j.Wallet))
		fmt.Fprintln(w, "For Akash they need an image: yours, or their own from `make push IMAGE=REGISTRY/NAME:TAG`.")
	}
}

func writeReach(w io.Writer, r *akashdial.Report) {
	for _, d := range r.Dials {
		fmt.Fprintf(w, "%-11s %s: %s\n", "dial", d.Address, cmp.Or(d.Error, "the node answers"))
	}

	if r.Pages {
		fmt.Fprintf(w, "%-11s can connect through the ingress\n", "pages")
	} else {
		fmt.Fprintf(w, "%-11s cannot connect through the ingress: %s\n", "pages", r.NoPages)
	}
}

// nodeWait is how long the node may take to answer through the provider's ingress.
const nodeWait = 10 * time.Second

// query asks the node for its height, its peers and its peer id.
func (n *akashNode) query(ctx context.Context, v *akashView) error {
	c, err := client.New(v.URLs[0])
	if err != nil {
		return err
	}
	defer c.Close()

	c = c.WithTimeout(nodeWait)
	if s, err := c.Status(ctx); err == nil {
		n.Height, n.Peers = s.Height, s.Peers
		n.Join = s.Join
		n.Role = sanitize.Line(role(s))
		n.Version = sanitize.Line(s.Version)
	}

	for _, check := range healthChecks(ctx, c) {
		if check.Name == "committee" && check.Status == client.Healthy {
			n.Committee = sanitize.Line(strings.TrimSuffix(check.Detail+". "+check.Remedy, ". "))
		}
	}

	peers, err := c.Peers(ctx)
	if err != nil {
		return err
	}
	id, err := peer.Decode(peers.ID)
	if err != nil {
		return errors.New("the node's peer id is not valid")
	}

	n.id = id.String()
	for _, m := range v.Announce {
		n.Bootstrap = append(n.Bootstrap, m+"/p2p/"+n.id)
	}

	return nil
}

type akashLogsCmd struct {
	akashFlags `embed:""`
	Follow     bool `short:"f" help:"Keep printing until interrupted, for an hour at most."`
	Tail       int  `default:"100" help:"Number of earlier lines to show." placeholder:"N"`

	Chain string `name:"chain-api" help:"Akash's chain (REST), to verify the provider's certificate." placeholder:"URL"`
}

func (c akashLogsCmd) Run(ctx context.Context, a *app, cfg *config.Loaded) error {
	if c.Tail < 0 {
		return badInput("--tail %d: give a number of lines, or 0 for none", c.Tail)
	}

	console, s, err := c.deployment(a, cfg, c.Chain)
	if err != nil {
		return err
	}
	defer console.Close()
	if s.Lease == nil {
		return usererr.Remedy(fmt.Errorf("%w: there is no lease yet", akash.ErrNotReady),
			"continue with `paradox akash deploy`")
	}

	isEmpty := true

	err = console.Logs(ctx, *s.Lease, akash.LogOptions{Follow: c.Follow, Tail: c.Tail}, func(service, line string) error {
		isEmpty = false

		return a.print(map[string]string{"service": service, "line": line}, func(w io.Writer) { fmt.Fprintln(w, line) })
	})
	if c.Follow && errors.Is(err, context.Canceled) {
		return nil // it was interrupted, as it says it goes on until
	}

	// A provider ends a log by dropping the connection, so an empty log looks the same as a broken connection.
	if err == nil && isEmpty && c.Tail > 0 {
		return usererr.Remedy(fmt.Errorf("%w: it has sent no line", akash.ErrStream),
			"the node may be starting, so run the command again in a moment")
	}

	return err
}

type akashCloseCmd struct {
	akashFlags `embed:""`
	Yes        bool `short:"y" help:"Do not ask for confirmation."`

	Forget bool   `help:"Remove the home's record even if the API key does not show the deployment."`
	DSeq   string `name:"dseq" help:"This home's deployment, if Akash's answer was lost." placeholder:"NUMBER"`

	WithoutCopy bool `help:"Close even if a member's keys cannot be copied into this home, and lose them."`

	Chain string `name:"chain-api" help:"Akash's chain (REST), to verify the provider's certificate." placeholder:"URL"`
}

func (c akashCloseCmd) Run(ctx context.Context, a *app, cfg *config.Loaded) error {
	console, s, err := c.deployment(a, cfg, c.Chain)
	if err != nil {
		return err
	}
	defer console.Close()

	if c.DSeq != "" && s.DSeq != "" && s.DSeq != c.DSeq {
		return badInput("--dseq %s: this home's deployment is %s; leave --dseq out to close it", c.DSeq, s.DSeq)
	}

	kept, warnings, err := c.keepKeys(ctx, a.keyKeeper(console, cfg.Home), s)
	if err != nil {
		return err
	}

	if err := a.confirm(ctx, c.Yes, func(w io.Writer) {
		switch {
		case s.Lease == nil:
			fmt.Fprintf(w, "Ends deployment %s, which no provider runs yet.\n", cmp.Or(s.DSeq, "that was asked for"))
		case kept != nil:
			fmt.Fprintf(w, "Ends deployment %s. The provider deletes its volume. Its keys stay in %s.\n", s.DSeq, kept)
		default:
			fmt.Fprintf(w, "Ends deployment %s. The provider deletes its volume: "+
				"keys and vote log of the node are lost, unless you have them (docs/akash.md).\n", s.DSeq)
			writeWarnings(w, warnings)
		}
	}); err != nil {
		return err
	}

	d := &akash.Deployer{
		Console: console, Home: cfg.Home, AdoptDSeq: c.DSeq, Operator: &akashPrompter{a: a},
		Poll: a.akashPause, LostWindow: a.akashPause,
	}

	dseq, forgotten, err := d.End(ctx, c.Forget)
	if err != nil {
		return err
	}
	if forgotten {
		return a.print(map[string]any{"forgotten": dseq}, func(w io.Writer) {
			fmt.Fprintf(w, "This home has forgotten deployment %s, and has not closed it. If it still runs, it costs "+
				"money until you close it at https://console.akash.network.\n", cmp.Or(dseq, "that was asked for"))
		})
	}

	view := struct {
		Closed   string          `json:"closed"`
		Keys     *akashkeys.Copy `json:"key_copy,omitempty"`
		Warnings []string        `json:"warnings,omitempty"`
	}{Closed: dseq, Keys: kept, Warnings: warnings}

	if s.Lease != nil {
		if err := console.CheckStopped(ctx, s.Lease.Provider); err != nil {
			view.Warnings = append(view.Warnings, err.Error())
		}
	}

	return a.print(view, func(w io.Writer) {
		if dseq == "" {
			fmt.Fprintln(w, "There was none, and it is forgotten.")
			return
		}

		fmt.Fprintf(w, "Deployment %s is closed; what was set aside and not spent goes back to the account.\n", dseq)
		writeWarnings(w, view.Warnings)
	})
}

// keepKeys copies the keys of a node that may be a member. A node that does not answer can be closed without a copy.
func (c akashCloseCmd) keepKeys(
	ctx context.Context, keeper akashkeys.Keeper, s *akash.State,
) (kept *akashkeys.Copy, warnings []string, err error) {
	if !akash.HasNode(keeper.Home) {
		return nil, nil, nil
	}

	node := keeper.Console.SurveyRecorded(ctx, s)

	kept, warning, err := keeper.BeforeRisk(ctx, node, node.Role.IsMember(), c.WithoutCopy)
	if warning != "" {
		warnings = []string{warning}
	}

	return kept, warnings, err
}

// deployment returns a client of Akash's API, and what the home remembers of its deployment.
func (f akashFlags) deployment(a *app, c *config.Loaded, chain string) (*akash.Console, *akash.State, error) {
	console, err := f.console(a, c, chain)
	if err != nil {
		return nil, nil, err
	}
	s, err := akash.LoadState(c.Home)
	return console, s, err
}
