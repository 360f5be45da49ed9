package wire

import (
	"fmt"
	"strings"
)

// Peers lists the nodes that this one is connected to, and the reasons why there are not more.
type Peers struct {
	ID        string      `json:"id"`
	Addresses []string    `json:"addresses"`
	Peers     []Peer      `json:"peers"`
	Bootstrap []Bootstrap `json:"bootstrap"`
	Limits    PeerLimits  `json:"limits"`
	Next      string      `json:"next,omitempty"`

	Versions     Versions           `json:"versions"`
	Incompatible []IncompatiblePeer `json:"incompatible,omitempty"`
	Reachability Reachability       `json:"reachability"`
}

// Peer is a connected node.
type Peer struct {
	ID      string  `json:"id"`
	Address string  `json:"address"`
	Inbound bool    `json:"inbound"`
	Agent   string  `json:"agent"`
	Version uint32  `json:"version"`
	Latency float64 `json:"latency_ms,omitempty"`
	Score   float64 `json:"score"`
	Since   int64   `json:"since"`
	Member  string  `json:"member,omitempty"`

	Versions *Versions `json:"versions,omitempty"`
}

// FullAddress returns the address with the peer's id.
func (p *Peer) FullAddress() string {
	if strings.Contains(p.Address, "/p2p/") {
		return p.Address
	}
	return p.Address + "/p2p/" + p.ID
}

// Versions is a range of versions of the node protocol.
type Versions struct {
	Min uint32 `json:"min"`
	Max uint32 `json:"max"`
}

// String returns the range for people: "version 1", or "versions 1 to 2".
func (v Versions) String() string {
	if v.Min == v.Max {
		return fmt.Sprintf("version %d", v.Min)
	}
	return fmt.Sprintf("versions %d to %d", v.Min, v.Max)
}

// IncompatiblePeer is a node that shares no version of the node protocol with this one.
type IncompatiblePeer struct {
	ID       string   `json:"id"`
	Agent    string   `json:"agent"`
	Versions Versions `json:"versions"`
	Since    int64    `json:"since"`
	Member   string   `json:"member,omitempty"`
}

// Reachability is how others can connect to this node, as they found out.
type Reachability struct {
	State     string   `json:"state" enum:"local,unknown,direct,relayed,none"`
	Confirmed []string `json:"confirmed,omitempty"`
	Refuted   []string `json:"refuted,omitempty"`
	Untested  []string `json:"untested,omitempty"`
	Relayed   []string `json:"relayed,omitempty"`
	Mapped    []string `json:"mapped,omitempty"`

	RelayedPeers []string `json:"relayed_peers,omitempty"`
	Punched      uint64   `json:"hole_punches"`
	Unpunched    uint64   `json:"hole_punches_failed"`
}

// PeerLimits are the limits on inbound connections, and how many were refused because of them.
type PeerLimits struct {
	Connections     int               `json:"connections"`
	ConnsPerAddress int               `json:"conns_per_address"`
	Refused         map[string]uint64 `json:"refused"`
}

// Bootstrap is the result of dialling a bootstrap address.
type Bootstrap struct {
	Address   string `json:"address"`
	Connected bool   `json:"connected"`
	Attempts  int    `json:"attempts"`
	Last      int64  `json:"last,omitempty"`
	Error     string `json:"error,omitempty"`
}
