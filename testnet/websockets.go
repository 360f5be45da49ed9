package testnet

import (
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
)

// This file has the addresses at which pages dial a testnet's nodes.

// apiWebSocket returns the multiaddr of a WebSocket on the port of the node's API.
func (r *nodeRecord) apiWebSocket() string {
	api, _ := netip.ParseAddrPort(r.API) // The launcher wrote it.

	return tcpAddress("127.0.0.1", int(api.Port())) + "/ws"
}

// webSocket returns the multiaddr at which a page on this machine dials the node.
func (r *nodeRecord) webSocket() string {
	if r.WebSocket == 0 {
		return r.apiWebSocket()
	}

	return tcpAddress("127.0.0.1", r.WebSocket) + "/ws"
}

// webSocketAt returns the multiaddr of a WebSocket at the root of a web server.
func webSocketAt(root *url.URL) string {
	port := 80
	protocol := "/ws"

	if root.Scheme == "https" {
		port = 443
		protocol = "/tls/ws"
	}

	if named, err := strconv.Atoi(root.Port()); err == nil {
		port = named
	}

	return tcpAddress(root.Hostname(), port) + protocol
}

// webSockets returns the multiaddrs at which others reach the first node through the gateway. A name at port 80 is an
// ingress without a valid certificate. It routes by the name, which nodes send only with TLS.
func (a *publicAddresses) webSockets() []string {
	host, isPlain := strings.CutSuffix(a.webSocket, "/tcp/80/ws")
	if isPlain && strings.HasPrefix(host, "/dns") {
		return []string{a.webSocket, host + "/tcp/443/tls/ws"}
	}

	return []string{a.webSocket}
}

// missingWebSockets returns the members' WebSockets that a network file does not list.
func (s *settings) missingWebSockets(f *network.File) []string {
	var missing []string

	for _, node := range s.Nodes {
		address := node.webSocket() + "/p2p/" + node.Peer
		if node.Member && !slices.Contains(f.Bootstrap, address) {
			missing = append(missing, address)
		}
	}

	return missing
}

// listWebSockets adds the WebSockets to the file of a testnet that was founded without them, if the list has room.
// The network's hash does not cover addresses.
func (r *running) listWebSockets() error {
	missing := r.settings.missingWebSockets(r.file)
	extended := *r.file
	extended.Bootstrap = slices.Concat(r.file.Bootstrap, missing)

	if fits := extended.Validate() == nil; len(missing) == 0 || !fits {
		return nil
	}

	if err := atomicfile.Write(filepath.Join(r.home, networkFile), extended.JSON(), 0o600); err != nil {
		return fmt.Errorf("adding WebSockets to the network file: %w", err)
	}

	r.file = &extended

	return nil
}

// completeSettings writes the settings that the config.toml of a node lacks. A testnet that was founded without ports
// for WebSockets takes them at the ports of its APIs. The nodes share one disk, so their histories have a fixed bound.
func (r *running) completeSettings() error {
	for n := range r.settings.Nodes {
		node := &r.settings.Nodes[n]
		sources := config.Sources{Flags: map[string]any{"home": r.nodeHome(node)}}

		c, err := config.Load(sources)
		if err != nil {
			continue // The node reports a fault in its settings itself.
		}

		values := map[string]string{"p2p.wallets": "true", "history.size": historySize}
		if node.WebSocket == 0 {
			values["p2p.one_port"] = "true"
		}

		for _, key := range slices.Sorted(maps.Keys(values)) {
			if c.Origin[key] != config.FromDefault {
				continue
			}

			if _, err := config.Set(sources, key, []string{values[key]}); err != nil {
				return fmt.Errorf("adding %s to the settings of %s: %w", key, node.Name, err)
			}
		}
	}

	return nil
}
