package akash

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Node describes the deployment of one node.
type Node struct {
	Image     string   // with a tag
	Env       []string // NAME=value, nothing secret
	AwaitKeys bool     // wait for the operator's keys instead of creating some
	IP        bool     // lease an IP address for peers; otherwise the provider picks the ports
	CPU       float64
	Memory    string
	Disk      string // of the volume
	Class     string // of the volume
	MinWindow string // the notice that a provider must give before it ends the lease; empty: none
	TEE       string // cpu: the provider cannot read the memory; empty: it can
	Denom     string
	Amount    float64 // price limit per block
}

// The ports inside the container, and the size of the container's own disk: the binary and space for /tmp.
const (
	apiPort, peerPort = 8080, 4001
	ownDisk           = "512Mi"
)

// SDL renders the deployment description. The caller validates it.
func (n Node) SDL() *SDL {
	// Without a leased IP, the provider opens only one of two ports with the same number.
	peers, quicPort := To{Global: true}, peerPort+1
	s := &SDL{Version: "2.0"}
	if n.IP {
		s.Endpoints = map[string]Endpoint{"p2p": {Kind: "ip"}}
		peers.IP, quicPort = "p2p", peerPort
	}

	if n.MinWindow != "" {
		s.Reclamation = &Reclamation{MinWindow: n.MinWindow}
	}

	keys := "--init"
	if n.AwaitKeys {
		keys = "--await-keys"
	}

	s.Services = map[string]Service{"node": {
		Image: n.Image, Command: []string{"/paradox"}, Args: []string{"run", keys},
		Env: n.environment(),
		Expose: []Expose{
			{Port: apiPort, As: 80, Proto: "tcp", To: []To{{Global: true}}},
			{Port: peerPort, As: peerPort, Proto: "tcp", To: []To{peers}},
			{Port: peerPort, As: quicPort, Proto: "udp", To: []To{peers}},
		},
		Params: Params{Storage: map[string]Mount{"data": {Mount: "/data"}}, TEE: n.TEE},
	}}

	var c Compute
	c.Resources.CPU.Units, c.Resources.Memory.Size = n.CPU, n.Memory
	volume := Volume{Name: "data", Size: n.Disk}
	volume.Attributes.Persistent, volume.Attributes.Class = true, n.Class
	c.Resources.Storage = []Volume{{Size: ownDisk}, volume}
	s.Profiles.Compute = map[string]Compute{"node": c}
	s.Profiles.Placement = map[string]Placement{"anywhere": {Pricing: map[string]Price{"node": {Denom: n.Denom, Amount: n.Amount}}}}
	s.Deployment = map[string]map[string]Deployment{"node": {"anywhere": {Profile: "node", Count: 1}}}

	return s
}

// IsUsualVariable reports whether an entry of a service's variables is one that a rendered file gets by itself, or that
// names the addresses of one lease. Such an entry is no setting of the operator's.
func IsUsualVariable(entry string) bool {
	return slices.Contains(Node{}.environment(), entry) || strings.HasPrefix(entry, AnnounceEnv+"=")
}

// environment returns the variables of the container: those of every node, unless n.Env sets them,
// and then n.Env.
func (n Node) environment() []string {
	env := []string{
		"PARADOX_HOME=/data/paradox",
		"PARADOX_NETWORK=/etc/paradox/network.json",
		fmt.Sprintf("PARADOX_API_LISTEN=0.0.0.0:%d", apiPort),
		fmt.Sprintf("PARADOX_P2P_LISTEN=/ip4/0.0.0.0/tcp/%d,/ip4/0.0.0.0/udp/%d/quic-v1", peerPort, peerPort),
		"PARADOX_ADMIN_LISTEN=127.0.0.1:6060", // for `paradox move out` beside the running node
		"PARADOX_LOG_FORMAT=json",
		"PARADOX_STAY_UP=true",
	}
	if !n.IP { // Peers and wallets come through the ingress, and must not share the limits of its address.
		env = append(env, "PARADOX_PROXY_TRUSTED="+clusterRanges, "PARADOX_P2P_WALLETS=true", onePortEnv+"=true")
	}

	env = slices.DeleteFunc(env, func(usual string) bool {
		name, _, _ := strings.Cut(usual, "=")
		return slices.ContainsFunc(n.Env, func(e string) bool { return strings.HasPrefix(e, name+"=") })
	})
	return append(env, n.Env...)
}

// YAML returns the file that Akash accepts.
func (s *SDL) YAML() ([]byte, error) {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := e.Encode(s); err != nil {
		return nil, fmt.Errorf("SDL: %w", err)
	}
	return b.Bytes(), nil
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
