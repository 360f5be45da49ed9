// Package overview describes the node, its peers and the committee.
package overview

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// Config has the parts that a Reporter needs.
type Config struct {
	*view.Node
	Settings          *config.Config
	Version           string
	Started           time.Time
	Clock             func() time.Time
	Metrics           *metrics.Metrics
	Vault             view.Vault
	Exchange          *membership.Syncer
	SuccessionSyncer  *succession.Syncer
	Host              *p2p.Host
	Store             *storage.Store
	IPFS              *storage.IPFS
	Pruner            *retention.Pruner
	Snapshots         *archive.Publisher
	ConnectedToQuorum func([]network.Member) bool
	Settling          func() *wire.StatusSettling
}

// A Reporter answers the requests about the node itself, its peers and the committee.
type Reporter struct {
	Config
}

// New returns a Reporter.
func New(c Config) *Reporter { return &Reporter{Config: c} }

// Status returns a summary of the node.
func (rp *Reporter) Status(context.Context) (*wire.Status, error) {
	s := rp.Engine.Status()
	claim := rp.Lag.Claim(s)
	out := &wire.Status{Version: rp.Version, Network: rp.Net.Name, NetworkHash: rp.Net.Hash,
		Voting: wire.Voting(s.Voting.String()),
		Height: s.Height, Deciding: s.RoundHeight, Epoch: s.Epoch, Generation: s.Generation, View: s.View,
		Pool: s.Pool.Intents, Peers: len(rp.Host.Nodes()), Quorum: new(rp.ConnectedToQuorum(rp.Members())),
		Synced: claim.Synced, Why: claim.Why,
		Chain:   wire.StatusChain{Height: s.Height, Slot: s.Slot, Time: rp.Vault.Time(), Events: s.Events},
		History: rp.history(), StateDigest: s.StateDigest.Hex(), Started: rp.Started.Unix(), Time: rp.Clock().Unix()}
	if join := wire.StatusJoin(rp.Settings.Join); join != (wire.StatusJoin{}) {
		out.Join = &join
	}
	if s.RoundHeight != 0 {
		out.Phase = wire.Phase(s.Phase.String())
	}
	if s.Provisional {
		out.Height = s.RoundHeight
	}

	if s.Leader != (intent.Key{}) {
		out.Leader, out.LeaderName = s.Leader.String(), rp.NameOf(s.Leader)
	}
	if network.IndexOf(rp.Members(), rp.Self) >= 0 {
		out.Member = rp.NameOf(rp.Self)
	} else if was := rp.Removed(); was != "" && out.Why == "" {
		out.Why = was
	}
	out.Changes, out.PendingAmendments = rp.Pending()
	out.Successor, out.Settling = rp.successor(), rp.Settling()
	out.Window = view.Window(s.Union)
	if rp.File.Params.Slice != 0 {
		latest, _ := rp.Records.LatestVoid() // health reports a failure
		out.Voided = view.Void(latest)
	}
	return out, nil
}

// history returns what the node keeps of the settled heights.
func (rp *Reporter) history() wire.StatusHistory {
	r, s := rp.Pruner.Report(), rp.Snapshots.Newest()
	if first, err := rp.Records.FirstComplete(); err == nil {
		r.First = first // the pruner learns of a newer state only with its next pass
	}
	return wire.StatusHistory{
		First: r.First, Archive: rp.Settings.History.Archive && r.First == 1,
		Used: r.Used, Bound: r.Bytes, Limits: r.Limits.String(),
		Snapshot: s.CID, SnapshotHeight: s.Height,
	}
}
