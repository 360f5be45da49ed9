package overview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	dto "github.com/prometheus/client_model/go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// Network returns the network file and the current committee.
func (rp *Reporter) Network(context.Context) (*wire.Network, error) {
	file, p := rp.File, rp.File.Params
	members, s := rp.Members(), rp.Engine.Status()
	epochs, err := rp.Epochs(s.Epoch, s.Height)
	if err != nil {
		return nil, fmt.Errorf("proving epoch %d: %w", s.Epoch, err)
	}

	addresses := slices.Concat(file.Bootstrap, rp.Host.Addrs())
	if rp.Settings.P2P.Wallets { // With these, a wallet outlives its bootstrap peers.
		addresses = append(addresses, rp.Host.MemberAddrs()...)
	}

	changes, amendments := rp.Pending()
	return &wire.Network{Name: file.Name, Hash: rp.Net.Hash, Mints: append([]intent.Mint{}, file.Mints...),
		FeeBps: file.FeeBps, FeeOwner: file.FeeOwner,
		MaxAge: file.MaxAge, Members: view.Members(members), Threshold: network.Threshold(members), Epoch: s.Epoch,
		Epochs:  append([]wire.Epoch{}, epochs...),
		Changes: changes, Successor: rp.successor(), Time: file.Time, Roll: rp.roll(),
		Amendments: file.Amendments, PendingAmendments: amendments,
		Parameters: wire.Parameters{MinIntents: p.MinIntents, MaxIntents: p.MaxIntents, MaxBatchBytes: p.MaxBatchBytes,
			Tick: p.Tick, MaxWait: p.MaxWait,
			BundleAge: p.BundleAge, ViewTimeout: p.ViewTimeout, ViewTimeoutMax: p.ViewTimeoutMax, TakeoverDelay: p.TakeoverDelay,
			CutMargin:  p.CutMargin,
			MaxWallets: p.MaxWallets, MaxItems: p.MaxItems, Slice: p.Slice, PromptSessions: p.PromptSessions},
		Chain: wire.NetworkChain{Cluster: file.Cluster, ProgramID: file.ProgramID, CodeHash: file.CodeHash,
			Vault:         intent.Key(chain.Addresses(file).Vault),
			WithdrawDelay: file.WithdrawDelay, DropTime: file.DropTime, Gap: file.Gap},
		Bootstrap: unique(addresses)}, nil
}

// unique returns the list without repetitions, in the same order: the network file can have a member's own address too.
func unique(list []string) []string {
	out := make([]string, 0, len(list))
	for _, text := range list {
		if !slices.Contains(out, text) {
			out = append(out, text)
		}
	}
	return out
}

// Peers returns the connected nodes, sorted by id, and the results of dialling the bootstrap addresses.
func (rp *Reporter) Peers(_ context.Context, p wire.Page) (*wire.Peers, error) {
	host := rp.Host
	out := &wire.Peers{ID: host.ID().String(), Addresses: append([]string{}, host.Addrs()...), Peers: []wire.Peer{},
		Bootstrap: []wire.Bootstrap{},
		Versions:  *versionsView(host.Versions()), Incompatible: rp.incompatibleView()}
	list := host.Nodes()
	slices.SortFunc(list, func(a, b p2p.PeerInfo) int { return strings.Compare(a.ID.String(), b.ID.String()) })
	for _, q := range list {
		id := q.ID.String()
		if p.After != "" && id <= p.After {
			continue
		}

		if len(out.Peers) == p.Limit {
			out.Next = out.Peers[p.Limit-1].ID
			break
		}
		one := wire.Peer{ID: id, Address: q.Addr, Inbound: q.Inbound, Agent: q.Agent, Version: q.Version,
			Latency: float64(q.Latency.Microseconds()) / 1000, Score: q.Score, Since: q.Since.Unix(), Member: rp.MemberOf(q.ID)}
		if q.Version != 0 {
			one.Versions = versionsView(q.Speaks)
		}
		out.Peers = append(out.Peers, one)
	}

	for _, d := range host.DialResults() {
		b := wire.Bootstrap{Address: d.Address, Connected: d.Connected, Attempts: d.Attempts, Error: d.Error}
		if !d.Last.IsZero() {
			b.Last = d.Last.Unix()
		}
		out.Bootstrap = append(out.Bootstrap, b)
	}

	limits := host.Limits()
	out.Limits = wire.PeerLimits{Connections: limits.ConnHigh, ConnsPerAddress: limits.ConnsPerAddress,
		Refused: map[string]uint64{}}
	for reason, n := range host.Refused() {
		out.Limits.Refused[string(reason)] = n
	}
	out.Reachability = reachabilityView(host.Reachability())
	return out, nil
}

func reachabilityView(r p2p.Reachability) wire.Reachability {
	out := wire.Reachability{State: string(r.Reach), Confirmed: r.Confirmed, Refuted: r.Refuted, Untested: r.Untested,
		Relayed: r.Relayed, Mapped: r.Mapped,
		Punched: r.Punched, Unpunched: r.Unpunched}
	for _, id := range r.RelayedPeers {
		out.RelayedPeers = append(out.RelayedPeers, id.String())
	}
	return out
}

// Stats returns the node's counters and sizes.
func (rp *Reporter) Stats(context.Context) (*wire.Stats, error) {
	traffic := rp.Host.Traffic()
	blocks, err := rp.IPFS.Stats()
	if err != nil {
		return nil, fmt.Errorf("reading bitswap's counts: %w", err)
	}
	disk, err := rp.Store.Usage()
	if err != nil {
		return nil, fmt.Errorf("measuring the disk: %w", err)
	}
	families, err := rp.Metrics.Registry.Gather()
	if err != nil {
		return nil, fmt.Errorf("reading the counters: %w", err)
	}

	totals := map[string]float64{}
	for _, m := range families {
		if m.GetType() != dto.MetricType_COUNTER || !strings.HasPrefix(m.GetName(), "paradox_") {
			continue
		}
		for _, c := range m.GetMetric() {
			totals[m.GetName()] += c.GetCounter().GetValue()
		}
	}
	return &wire.Stats{Pool: view.Pool(rp.Engine.Status().Pool), Totals: totals,
		Traffic: wire.Traffic{
			BytesIn: uint64(traffic.TotalIn), BytesOut: uint64(traffic.TotalOut), //nolint:gosec // They count from 0.
			BlocksIn:  blocks.BlocksReceived,
			BlocksOut: blocks.BlocksSent, Duplicates: blocks.Duplicates},
		Disk: wire.Disk{Used: disk.Tree + disk.Values, Free: disk.Free}}, nil
}

func versionsView(v p2p.Versions) *wire.Versions { return &wire.Versions{Min: v.Min, Max: v.Max} }

// incompatibleView lists the nodes that are refused for their versions.
func (rp *Reporter) incompatibleView() []wire.IncompatiblePeer {
	var out []wire.IncompatiblePeer
	for _, p := range rp.Host.Incompatible() {
		out = append(out, wire.IncompatiblePeer{ID: p.ID.String(), Agent: p.Agent, Versions: *versionsView(p.Versions),
			Since: p.Since.Unix(), Member: rp.MemberOf(p.ID)})
	}
	return out
}
