package testnet

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/node/config"
)

// DefaultPort is the first port of a public testnet.
const DefaultPort = 8900

// Public describes how other machines reach a testnet.
type Public struct {
	// Host is this machine's name or IP address, or the URL of a reverse proxy in front of Port.
	Host string
	// Port serves HTTP, and each node takes one of the ports after it. 0 is DefaultPort.
	Port int
	// Proxies are the addresses or ranges of reverse proxies, which may name their clients.
	Proxies []string

	// APIListen, PeerListen and PeerAnnounce replace what follows from Host and Port, for a container
	// whose ports are mapped. The lists have one TCP multiaddr for each node.
	APIListen    string
	PeerListen   []string
	PeerAnnounce []string
}

// publicAddresses are the addresses of a public testnet.
type publicAddresses struct {
	url      string // url is where others reach the gateway.
	listen   string // listen is the gateway's host:port.
	proxies  forwarded.Proxies
	peers    []string // peers has the multiaddr at which each node listens.
	announce []string // announce has the multiaddr at which others reach each node.

	// webSocket is the multiaddr at which others reach the first node through the gateway.
	webSocket string
}

// hostName matches a DNS name. The host becomes part of commands that people paste into a shell.
var hostName = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$`)

// addresses returns the addresses of a testnet with some nodes.
func (p *Public) addresses(nodes int) (*publicAddresses, error) {
	port := p.Port
	if port == 0 {
		port = DefaultPort
	}
	if port < 1 || port+nodes > 65535 {
		return nil, &OptionError{"--port", fmt.Sprintf("%d leaves no room for %d more ports", port, nodes), "try 8900"}
	}

	root, err := p.url(port)
	if err != nil {
		return nil, err
	}

	// A testnet at a loopback address is open to no other machine.
	host := root.Hostname()
	bind := "0.0.0.0"
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsLoopback() {
		bind = host
	} else if ip.Is6() {
		bind = "::"
	} else if config.IsLoopback(host) {
		bind = "127.0.0.1"
	}

	a := &publicAddresses{url: root.String(), listen: net.JoinHostPort(bind, strconv.Itoa(port))}
	a.webSocket = webSocketAt(root)
	for n := range nodes {
		a.peers = append(a.peers, tcpAddress(bind, port+1+n))
		a.announce = append(a.announce, tcpAddress(host, port+1+n))
	}
	return a, p.override(a)
}

// url returns the address at which others reach the gateway.
func (p *Public) url(port int) (*url.URL, error) {
	root := &url.URL{Scheme: "http", Host: net.JoinHostPort(strings.Trim(p.Host, "[]"), strconv.Itoa(port))}
	whole := true

	if config.IsURL(p.Host) {
		given, err := url.Parse(p.Host)
		if err == nil {
			root = &url.URL{Scheme: given.Scheme, Host: given.Host}
		}

		whole = root.String() == strings.TrimSuffix(p.Host, "/")
	}

	ip, err := netip.ParseAddr(root.Hostname())
	isIP := err == nil && !ip.IsUnspecified() && ip.Zone() == ""
	isName := err != nil && hostName.MatchString(root.Hostname())
	if !whole || (!isIP && !isName) {
		return nil, &OptionError{"--public", fmt.Sprintf("%q is not an address that others can reach", p.Host),
			"give this machine's name or IP address without a port, or a proxy's URL without a path"}
	}
	return root, nil
}

// override applies the addresses that the user has named.
func (p *Public) override(a *publicAddresses) (err error) {
	if p.APIListen != "" {
		a.listen = p.APIListen
	}
	if a.proxies, err = forwarded.Parse(p.Proxies); err != nil {
		return &OptionError{"--proxy-trusted", err.Error(), "name the addresses from which your proxies connect"}
	}

	if err := replaceAddresses("--p2p-listen", a.peers, p.PeerListen); err != nil {
		return err
	}
	return replaceAddresses("--p2p-announce", a.announce, p.PeerAnnounce)
}

func replaceAddresses(flag string, list, given []string) error {
	const remedy = "give one for each node, such as /ip4/203.0.113.7/tcp/4001"
	if len(given) != 0 && len(given) != len(list) {
		return &OptionError{flag, fmt.Sprintf("%d addresses for %s", len(given), count(len(list), "node")), remedy}
	}

	for n, text := range given {
		m, err := multiaddr.NewMultiaddr(text)
		if err != nil || len(m) != 2 || m[1].Code() != multiaddr.P_TCP {
			return &OptionError{flag, fmt.Sprintf("%q is not a TCP multiaddr", text), remedy}
		}

		list[n] = text
	}
	return nil
}

func tcpAddress(host string, port int) string {
	kind := "dns"
	if ip, err := netip.ParseAddr(host); err == nil && ip.Is4() {
		kind = "ip4"
	} else if err == nil {
		kind = "ip6"
	}
	return fmt.Sprintf("/%s/%s/tcp/%d", kind, host, port)
}

// checkPeerPorts returns the ports for peers, or an error if one stays taken. Unlike the ports on the
// loopback they cannot move, because others know them.
func (a *publicAddresses) checkPeerPorts(ctx context.Context) (ports []string, err error) {
	ending, cancel := context.WithTimeout(ctx, endingWait)
	defer cancel()

	for _, text := range a.peers {
		address := multiaddr.StringCast(text)
		free := becomesTrue(ending, func() bool {
			var l manet.Listener
			l, err = manet.Listen(address)
			return err == nil && l.Close() == nil
		})
		if !free {
			return nil, fmt.Errorf("--public: %w; --port chooses other ports", err)
		}

		ports = append(ports, address[1].Value())
	}
	return ports, nil
}
