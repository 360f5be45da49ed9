// Package akashdial dials a node on Akash as a peer would. It joins packages akash and p2p, which do not import each
// other.
package akashdial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/p2p"
)

// maxAddresses bounds the addresses that a provider can have this machine dial. A node has up to five.
const maxAddresses = 8

// A Report describes who can reach a node, as seen from this machine.
type Report struct {
	Dials []Dial `json:"dials"`
	// Peers is set if the node has completed its handshake at one address.
	Peers bool `json:"peers"`
	// Pages is set if it has done so at an address that a browser accepts.
	Pages bool `json:"pages"`
	// NoPages explains why Pages is not set.
	NoPages string `json:"no_pages,omitempty"`
}

// A Dial is the result for one address.
type Dial struct {
	Address string `json:"address"`
	Error   string `json:"error,omitempty"`
}

// Run dials each address that a working node announces, and expects the peer ID id there.
func Run(ctx context.Context, console *akash.Console, r *akash.Result, id string) (*Report, error) {
	text, err := console.NetworkFile(ctx, r.Health)
	if err != nil {
		return nil, err
	}

	file, err := network.Parse(text)
	if err != nil {
		return nil, errors.New("it serves no network file")
	}

	report := &Report{Dials: []Dial{}}
	current := r.State.Unannounced(r.Deployment.ActiveLease().Status)

	var targets []string

	for _, address := range addressesOf(r, file, id) {
		err := checkTarget(address, console.Practice())
		if len(current) > 0 && slices.Contains(r.State.Announce, address) && !slices.Contains(current, address) {
			err = errors.New("it is no longer the lease's address")
		}

		if err != nil {
			report.add(address, err)
		} else {
			targets = append(targets, address+"/p2p/"+id)
		}
	}

	results, err := p2p.Probe(ctx, file.Prefix(), "paradox akash", targets)
	if err != nil {
		return nil, err
	}

	for _, result := range results {
		report.add(strings.TrimSuffix(result.Address, "/p2p/"+id), result.Err)
	}

	report.NoPages = obstacleForPages(report.Dials, r.Health.URLs)
	report.Pages = report.NoPages == ""

	return report, ctx.Err()
}

func (r *Report) add(address string, err error) {
	dial := Dial{Address: address}
	if err != nil {
		dial.Error = sanitize.Line(err.Error())
	}

	r.Dials = append(r.Dials, dial)
	r.Peers = r.Peers || err == nil
}

// addressesOf returns the addresses that a node was given, and its ingress's WebSocket if the network file lists that,
// as a testnet's does.
func addressesOf(r *akash.Result, file *network.File, id string) []string {
	addresses := slices.Clone(r.State.Announce)

	for _, entry := range file.Bootstrap {
		address, own := strings.CutSuffix(entry, "/p2p/"+id)
		if own && slices.Contains(r.Health.URLs, origin(address)) && !slices.Contains(addresses, address) {
			addresses = append(addresses, address)
		}
	}

	return addresses[:min(len(addresses), maxAddresses)]
}

// checkTarget returns an error for an address that must not be dialled. Practice invents addresses outside this
// machine, and a real provider could name some in the operator's own network.
func checkTarget(address string, practice bool) error {
	m, err := multiaddr.NewMultiaddr(address)

	switch {
	case err != nil:
		return err
	case practice && !config.IsLoopback(m[0].Value()):
		return errors.New("practice dials only this machine")
	case !practice && !manet.IsPublicAddr(m):
		return errors.New("it is not a public address")
	}

	return nil
}

// origin returns the URL of the server behind the multiaddr of a WebSocket, and "" for any other address.
func origin(address string) string {
	parts := strings.SplitN(address, "/", 6) // "", the kind of host, the host, tcp, the port, and the rest
	if len(parts) < 6 {
		return ""
	}

	host := fmt.Sprintf("%s:%s", parts[2], parts[4])

	switch parts[5] {
	case "ws":
		return "http://" + strings.TrimSuffix(host, ":80")
	case "tls/ws", "wss":
		return "https://" + strings.TrimSuffix(host, ":443")
	}

	return ""
}

// obstacleForPages returns why a page cannot connect through the ingress, or "". urls are the ingress's addresses,
// with https where its certificate is valid.
func obstacleForPages(dials []Dial, urls []string) string {
	obstacle := "the node announces no WebSocket; one from `paradox akash sdl --no-ip` does"

	for _, d := range dials {
		at := origin(d.Address)
		trusted := slices.Contains(urls, at) &&
			(strings.HasPrefix(at, "https:") || checkTarget(d.Address, true) == nil) // Browsers trust the loopback.

		switch {
		case at == "":
		case !trusted:
			obstacle = "it has no valid certificate; nodes do not need one, but for pages choose another provider"
		case d.Error != "":
			obstacle = "its WebSocket does not answer"
		default:
			return ""
		}
	}

	return obstacle
}
