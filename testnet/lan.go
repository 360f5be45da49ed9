package testnet

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"time"

	"golang.org/x/net/netutil"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

const (
	// lanConns bounds the connections at one address. A browser opens six.
	lanConns = 256
	// lanReadTime and lanIdleTime bound how long a silent device keeps a connection. Answers have no
	// bound, because the pages follow streams.
	lanReadTime, lanIdleTime = 20 * time.Second, time.Minute

	// trustLauncher makes a node apply its limits to each device. It has none for its own machine.
	trustLauncher = "PARADOX_PROXY_TRUSTED=127.0.0.1"
)

// lanAddresses returns the addresses at which devices on the same network reach this machine.
func lanAddresses() ([]netip.Addr, error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil, fmt.Errorf("--lan: listing the network interfaces: %w", err)
	}

	var all []net.Addr
	for _, i := range interfaces {
		if i.Flags&net.FlagRunning == 0 || i.Flags&net.FlagPointToPoint != 0 { // unplugged, or a VPN
			continue
		}
		list, err := i.Addrs()
		if err != nil {
			return nil, fmt.Errorf("--lan: listing the addresses of %s: %w", i.Name, err)
		}
		all = append(all, list...)
	}
	return privateAddresses(all)
}

// privateAddresses returns the private IPv4 addresses of a list, and an error if there is none.
func privateAddresses(all []net.Addr) ([]netip.Addr, error) {
	var out []netip.Addr
	for _, a := range all {
		p, err := netip.ParsePrefix(a.String())
		if err == nil && p.Addr().Is4() && p.Addr().IsPrivate() && !slices.Contains(out, p.Addr()) {
			out = append(out, p.Addr())
		}
	}

	if len(out) == 0 {
		return nil, &OptionError{"--lan", "this machine has no private IPv4 address",
			"connect it to the phone's network, or leave the flag out"}
	}
	return out, nil
}

// openToLAN serves the first node at the hosts, if there are any. It uses the node's own port, so that
// a phone finds its practice wallet again when the testnet is continued.
func (r *running) openToLAN(ctx context.Context, hosts []netip.Addr) error {
	if len(hosts) == 0 {
		return nil
	}
	node, err := netip.ParseAddrPort(r.settings.Nodes[0].API)
	if err != nil {
		return fmt.Errorf("--lan: the address of the first node: %w", err)
	}
	if r.lan, err = serveLAN(ctx, node, hosts, node.Port()); err != nil {
		return err
	}

	for _, address := range r.lan.addresses {
		r.screen.say("on a phone in the same network, open %s", address)
	}
	return nil
}

// A lanServer passes the requests of other devices on to a node that listens on the loopback.
type lanServer struct {
	addresses []string // addresses are the URLs that it serves.
	server    *http.Server
	transport *http.Transport
	serving   sync.WaitGroup
}

// serveLAN serves a node at a port of each host.
func serveLAN(ctx context.Context, node netip.AddrPort, hosts []netip.Addr, port uint16) (*lanServer, error) {
	s := &lanServer{transport: httpclient.NewTransport(httpclient.Options{IdleConnTimeout: lanReadTime})}
	quiet := slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug) // The launcher reports a node that is down.
	proxy := &httputil.ReverseProxy{Transport: s.transport, ErrorLog: quiet, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: node.String()})
		r.SetXForwarded()
		r.Out.Host = r.In.Host
	}}
	s.server = &http.Server{Handler: proxy, ReadTimeout: lanReadTime, IdleTimeout: lanIdleTime, ErrorLog: quiet}

	for _, host := range hosts {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", netip.AddrPortFrom(host, port).String())
		if err != nil {
			s.close()
			return nil, fmt.Errorf("--lan: %w", err)
		}

		s.addresses = append(s.addresses, "http://"+l.Addr().String())
		s.serving.Go(func() { _ = s.server.Serve(netutil.LimitListener(l, lanConns)) }) // It ends with close.
	}
	return s, nil
}

// close ends all connections, and returns when nothing listens any more.
func (s *lanServer) close() {
	_ = s.server.Close() // Nothing can be done about a listener that does not close.
	s.serving.Wait()
	s.transport.CloseIdleConnections()
}
