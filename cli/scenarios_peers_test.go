package cli

import (
	"context"
	"errors"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/p2p"
)

// A step through the peers goes by libp2p to a host of the test, from there through the proxy with the step's fault,
// and by libp2p again to the node. The step's "node" is then the path of a network file that lists only that host.

// onePeer sends every request to the node of a network of one.
type onePeer struct{ *peers.Peers }

func (p onePeer) RoundTrip(r *http.Request) (*http.Response, error) {
	node, _ := url.Parse(p.Client().Address())
	r = r.Clone(r.Context())
	r.URL.Host = node.Host

	return p.Peers.RoundTrip(r)
}

// throughPeers returns the network as the trials see it that do not use HTTP.
func (n *payingNetwork) throughPeers() *payingNetwork {
	p, err := peers.Connect(n.t.Context(), n.file)
	n.good(err)
	n.t.Cleanup(func() { p.Close() })

	other := *n
	other.peers = onePeer{p}

	return &other
}

// stepThroughPeers is step with a libp2p host in front of the proxy.
func (r *trial) stepThroughPeers(proxy string, payments []scenarioPayment) []string {
	config := p2p.Config{Key: keyOfName(proxy), Prefix: r.file.Prefix(), Listen: []string{"/ip4/127.0.0.1/tcp/0"}}

	host, err := p2p.New(r.t.Context(), config)
	if err != nil {
		return []string{err.Error()}
	}
	defer host.Close()

	target, _ := url.Parse(proxy)
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }

	server := &http.Server{Handler: forward}
	defer server.Close()

	for _, name := range []string{"api/1", "has/1"} { // JavaScript recognises a node by the second.
		streams, err := host.Listen(name)
		if err != nil {
			return []string{err.Error()}
		}

		go server.Serve(streams)
	}

	file := *r.file
	file.Bootstrap = host.Addrs()
	path := filepath.Join(r.own, "network.json")

	// A directory in the place of the cache keeps a command from learning a way around the fault.
	err = os.MkdirAll(filepath.Join(r.own, peersFile), 0o700)
	if err := errors.Join(err, os.WriteFile(path, file.JSON(), 0o600)); err != nil {
		return []string{err.Error()}
	}

	return r.step(path, payments)
}

// nodeArgs returns the flags that lead a command to a step's node.
func nodeArgs(node string) []string {
	if filepath.IsAbs(node) {
		return []string{"--node", viaPeers, "--home", filepath.Dir(node)}
	}

	return []string{"--node", node}
}

// clientOf returns a client of a step's node.
func clientOf(ctx context.Context, node string) (*client.Client, error) {
	if !filepath.IsAbs(node) {
		return client.New(node)
	}

	file, err := readNetwork(node)
	if err != nil {
		return nil, err
	}

	p, err := peers.Connect(ctx, file)
	if err != nil {
		return nil, err
	}

	return p.Client().WithTransport(ownedPeers{Peers: p}), nil
}
