package p2p

import (
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Config is everything that New needs to start a host.
type Config struct {
	Key         ed25519.PrivateKey // the member's or observer's key; the peer ID is derived from it
	Prefix      string             // network.File.Prefix(), the start of every topic and protocol name
	Listen      []string           // multiaddrs; nil: the host only dials
	Announce    []string           // multiaddrs advertised instead of the listen addresses (behind a load balancer or Akash)
	Bootstrap   []string           // multiaddrs that end in /p2p/ID, or /dnsaddr/DOMAIN; dialled until they answer, and again after a disconnect
	Agent       string             // "paradox/1.2.3"
	Versions    Versions           // supported node protocol versions; the zero value is BuildVersions
	Public      bool               // enables NAT port mapping, reachability checks, relays and hole punching; off for a local testnet
	MDNS        bool               // finds nodes of the same network on the local one, and is found by them
	TLS         *tls.Config        // for /wss listeners
	AutoTLS     *AutoTLS           // gets a certificate instead, and listens for secure WebSockets beside TCP; nil: no
	Limits      Limits
	PeerStorage PeerStorage   // of peers, for the next start; nil: none
	DNS         *net.Resolver // for domains and DNS names in addresses; nil: the machine's
	Logger      *slog.Logger

	// HTTP is where the caller's HTTP server listens. A /ws address of Listen on the same port opens no socket: the
	// server passes its requests for a WebSocket to Host.WebSocketHandler.
	HTTP netip.AddrPort

	options []libp2p.Option // further ones, which come last: tests say what peers on the internet would find out
}

const maxPrefix = 128 // bytes; the prefix is part of every protocol and topic name

// parsedConfig is a valid Config with its defaults filled in and its texts parsed.
type parsedConfig struct {
	Config
	key       crypto.PrivKey
	listen    []multiaddr.Multiaddr
	announce  []multiaddr.Multiaddr
	bootstrap []peer.AddrInfo
	domains   []multiaddr.Multiaddr // the bootstrap list's other part, /dnsaddr/…
}

// Validate returns an error that names the wrong field and its remedy.
func (c Config) Validate() error {
	_, err := c.parse()
	return err
}

func (c Config) parse() (*parsedConfig, error) {
	s := &parsedConfig{Config: c}
	s.Limits = c.Limits.withDefaults()
	if s.Logger == nil {
		s.Logger = slog.New(slog.DiscardHandler)
	}
	if s.Versions == (Versions{}) {
		s.Versions = BuildVersions()
	}

	if s.Versions.Min > s.Versions.Max || s.Versions.Min == 0 {
		return nil, fmt.Errorf("versions %d to %d: the range is empty or begins at 0", c.Versions.Min, c.Versions.Max)
	}
	if len(c.Key) != ed25519.PrivateKeySize {
		return nil, usererr.Remedy(
			fmt.Errorf("key of %d bytes: an Ed25519 private key has %d", len(c.Key), ed25519.PrivateKeySize),
			"make one with paradox init")
	}
	if !strings.HasPrefix(c.Prefix, "/") || len(c.Prefix) < 2 || len(c.Prefix) > maxPrefix || strings.HasSuffix(c.Prefix, "/") {
		return nil, fmt.Errorf("prefix %q: it begins with a slash, does not end with one, and has at most %d bytes", c.Prefix, maxPrefix)
	}

	if n := s.Limits.ConnsPerAddress; n < 1 || n > systemConns {
		return nil, fmt.Errorf("connections per address: %d, want 1 to %d", n, systemConns)
	}
	var err error
	if s.key, err = crypto.UnmarshalEd25519PrivateKey(slices.Clone(c.Key)); err != nil {
		return nil, fmt.Errorf("key: %w", err)
	}

	if s.listen, err = parseAddresses("listen", c.Listen); err != nil {
		return nil, err
	}

	if s.announce, err = parseAddresses("announce", c.Announce); err != nil {
		return nil, err
	}

	addresses, domains, err := splitDomains(c.Bootstrap)
	if err != nil {
		return nil, err
	}
	s.domains = domains
	if s.bootstrap, err = ParseBootstrap(addresses); err != nil {
		return nil, err
	}

	return s, nil
}

// listensOn reports whether a listen address has a protocol, by its code.
func (s *parsedConfig) listensOn(protocol int) bool {
	return slices.ContainsFunc(s.listen, func(a multiaddr.Multiaddr) bool {
		_, err := a.ValueForProtocol(protocol)
		return err == nil
	})
}

func parseAddresses(field string, list []string) ([]multiaddr.Multiaddr, error) {
	var out []multiaddr.Multiaddr
	for _, text := range list {
		a, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			return nil, fmt.Errorf("%s address %q: %w; it looks like /ip4/0.0.0.0/tcp/4001", field, text, err)
		}
		out = append(out, a)
	}
	return out, nil
}

// ParseBootstrap parses bootstrap addresses and groups them by peer.
func ParseBootstrap(list []string) ([]peer.AddrInfo, error) {
	var all []multiaddr.Multiaddr
	for _, text := range list {
		a, err := multiaddr.NewMultiaddr(text)
		if err == nil {
			_, err = peer.AddrInfoFromP2pAddr(a)
		}
		if err != nil {
			return nil, fmt.Errorf("bootstrap address %q: %w; it looks like /ip4/203.0.113.7/tcp/4001/p2p/12D3Koo…", text, err)
		}

		all = append(all, a)
	}

	infos, err := peer.AddrInfosFromP2pAddrs(all...)
	if err != nil {
		return nil, fmt.Errorf("bootstrap addresses: %w", err)
	}

	return infos, nil
}

// PeerID returns the peer ID of an Ed25519 public key, such as a member's.
func PeerID(public []byte) (peer.ID, error) {
	if len(public) != ed25519.PublicKeySize {
		return "", fmt.Errorf("a public key of %d bytes: Ed25519 has %d", len(public), ed25519.PublicKeySize)
	}
	key, err := crypto.UnmarshalEd25519PublicKey(public)
	if err != nil {
		return "", fmt.Errorf("read a public key: %w", err)
	}
	return peer.IDFromPublicKey(key)
}

// PublicKey returns the Ed25519 key that a peer ID contains. The IDs of all Paradox nodes contain one.
func PublicKey(id peer.ID) ([]byte, error) {
	key, err := id.ExtractPublicKey()
	if err != nil {
		return nil, fmt.Errorf("peer %s: %w", id, err)
	}
	if key.Type() != crypto.Ed25519 {
		return nil, errors.New("the peer's key is not an Ed25519 key")
	}
	return key.Raw()
}
