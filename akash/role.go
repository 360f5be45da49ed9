package akash

import (
	"context"
	"encoding/json"
)

// A Role is a deployed node's part in its committee, as the node reports it at its ingress.
type Role string

// The roles of a node. The first three are the node's own words.
const (
	Voting   Role = "voting"
	Silent   Role = "silent" // Silent is the role of a member that does not vote now.
	Observer Role = "observer"
	NoKeys   Role = "no_keys" // NoKeys is the role of a node that waits for keys, or whose lease has ended.
	Unknown  Role = "unknown" // Unknown is the role of a node that does not answer.
)

// IsMember reports whether the node has answered as a member.
func (r Role) IsMember() bool { return r == Voting || r == Silent }

// MayBeMember reports whether the node may have keys that a committee needs.
func (r Role) MayBeMember() bool { return r.IsMember() || r == Unknown }

// A Survey is what is known of a deployed node without its provider's shell.
type Survey struct {
	Role Role
	// Peer is the node's peer ID, which follows from its member key. It is empty if the node does not answer.
	Peer string
	// Works is set if the node is healthy or degraded.
	Works bool
}

// Survey asks the node of a deployment about itself. h is the node's health.
func (c *Console) Survey(ctx context.Context, info *DeploymentInfo, h *Health) Survey {
	if info.ActiveLease() == nil {
		return Survey{Role: NoKeys}
	}

	var peers struct{ ID string }

	c.askJSON(ctx, h, "/api/peers", &peers)

	return Survey{Role: c.role(ctx, h), Peer: peers.ID, Works: h.Works()}
}

// SurveyRecorded is Survey for a deployment with a lease that has not been read. If the Console does not show it, the
// node is asked at the addresses in the record.
func (c *Console) SurveyRecorded(ctx context.Context, s *State) Survey {
	info, err := c.Deployment(ctx, s.DSeq)
	if err != nil {
		info = &DeploymentInfo{Leases: []Lease{{ID: *s.Lease, State: stateActive}}}
	}

	return c.Survey(ctx, info, c.Health(ctx, s, info))
}

func (c *Console) role(ctx context.Context, h *Health) Role {
	if h.Condition == AwaitingKeys {
		return NoKeys
	}

	var status struct{ Voting Role }

	c.askJSON(ctx, h, "/api/status", &status)

	if status.Voting.IsMember() || status.Voting == Observer {
		return status.Voting
	}

	return Unknown
}

// askJSON reads a node's answer into out, and leaves out as it is if there is none.
func (c *Console) askJSON(ctx context.Context, h *Health, path string, out any) {
	if len(h.URLs) == 0 {
		return
	}

	if _, body, err := c.getFromNode(ctx, h.URLs[0]+path); err == nil {
		_ = json.Unmarshal(body, out) // An ingress answers in HTML for a node that is down.
	}
}
