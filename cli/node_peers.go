package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/monitor/doctor"
)

type peersCmd struct {
	nodeFlags `embed:""`

	deployedFlags `embed:""`
}

func (peersCmd) Help() string {
	return `Prints this node's whole addresses, which others put into p2p.bootstrap; then who is connected, how far away and who
dialled whom; then the nodes that are refused for their protocol versions, and the bootstrap addresses that do not answer,
with the reason; and how others can connect to this node.`
}

func (p peersCmd) Run(ctx context.Context, a *app) error {
	c, err := p.connectOwn(a)
	if err != nil {
		return err
	}
	defer c.Close()
	peers, err := c.Peers(ctx)
	if err != nil {
		return p.explainUnreachable(err)
	}

	return a.print(peers, func(w io.Writer) {
		fmt.Fprintln(w, "this node, for the p2p.bootstrap of others:")
		for _, address := range peers.Addresses {
			fmt.Fprintf(w, "  %s\n", address)
		}

		fmt.Fprintf(w, "\n%d connected\n", len(peers.Peers))
		for _, q := range peers.Peers {
			fmt.Fprintf(w, "  %-16s %-3s %9s  since %s  %s%s\n", cmp.Or(q.Member, "no member"), direction(q.Inbound), latency(q.Latency),
				formatSince(q.Since), q.Agent, otherVersions(q.Versions, peers.Versions))
			if q.Inbound { // where it dialled from is no address to dial
				fmt.Fprintf(w, "    peer %s\n", q.ID)
				continue
			}

			fmt.Fprintf(w, "    %s\n", q.FullAddress())
		}

		printIncompatible(w, peers)
		a.printUnreachable(w, peers)
		printReachability(w, &peers.Reachability)
		printLimits(w, &peers.Limits)
	})
}

func formatSince(t int64) string { return time.Unix(t, 0).UTC().Format("01-02 15:04") }

// otherVersions describes the protocol versions of a peer where they are not those of the node.
func otherVersions(theirs *client.Versions, own client.Versions) string {
	if theirs == nil || *theirs == own {
		return ""
	}
	return ", speaks protocol " + theirs.String()
}

// printIncompatible lists the nodes that are refused for their versions.
func printIncompatible(w io.Writer, peers *client.Peers) {
	if len(peers.Incompatible) == 0 {
		return
	}
	fmt.Fprintf(w, "\nrefused, because they share no protocol version with this node, which speaks %s; paradox health has the remedy\n", peers.Versions)
	for _, q := range peers.Incompatible {
		fmt.Fprintf(w, "  %-16s since %s  %s, speaks %s\n    peer %s\n", cmp.Or(q.Member, "no member"), formatSince(q.Since), q.Agent, q.Versions, q.ID)
	}
}

// printReachability prints what others found out when they dialled this node.
func printReachability(w io.Writer, r *client.Reachability) {
	text, known := map[string]string{
		"direct":  "directly",
		"relayed": "only through relays, whose connections carry no gossip; run paradox health for the remedy",
		"none":    "not at all; run paradox health for the remedy",
		"unknown": "no peer has confirmed an address yet",
	}[r.State]
	if !known {
		return // a node that is not on the internet
	}

	fmt.Fprintf(w, "\nothers can connect to this node: %s\n", text)
	for _, g := range []struct {
		what string
		list []string
	}{{"confirmed", r.Confirmed}, {"refuted", r.Refuted}, {"untested", r.Untested}, {"relayed", r.Relayed}, {"mapped", r.Mapped}} {
		for _, address := range g.list {
			fmt.Fprintf(w, "  %-9s %s\n", g.what, address)
		}
	}

	if n := r.Punched + r.Unpunched; n > 0 {
		fmt.Fprintf(w, "  hole punching made %d of %d relayed connections direct\n", r.Punched, n)
	}
	if len(r.RelayedPeers) > 0 {
		fmt.Fprintf(w, "  connected through relays only: %s\n", strings.Join(r.RelayedPeers, ", "))
	}
}

// printLimits prints the limits on inbound connections, and the refused ones.
func printLimits(w io.Writer, l *client.PeerLimits) {
	fmt.Fprintf(w, "\nlimits: %d connections, %d from one address (p2p.conns_per_address); members have places beside these\n", l.Connections, l.ConnsPerAddress)
	for _, reason := range slices.Sorted(maps.Keys(l.Refused)) {
		fmt.Fprintf(w, "  refused for %s: %d\n", reason, l.Refused[reason])
	}
}

// printUnreachable lists the bootstrap addresses that cannot be reached.
func (a *app) printUnreachable(w io.Writer, peers *client.Peers) {
	first := true
	for _, b := range peers.Bootstrap {
		if b.Connected {
			continue
		}
		if first {
			fmt.Fprintln(w, "\nbootstrap addresses that do not answer; paradox doctor dials each by itself")
			first = false
		}
		a.printFinding(w, doctor.Finding{Name: count(b.Attempts, "attempt"), Status: doctor.Warn, Detail: b.Address + " " + cmp.Or(b.Error, "not dialled yet")})
	}
}

func direction(inbound bool) string {
	if inbound {
		return "in"
	}
	return "out"
}

func latency(ms float64) string {
	if ms == 0 {
		return "–"
	}
	return fmt.Sprintf("%.1f ms", ms)
}
