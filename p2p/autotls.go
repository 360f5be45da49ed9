package p2p

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/caddyserver/certmagic"
	forge "github.com/ipshipyard/p2p-forge/client"
	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/transport/tcpreuse"
	"github.com/multiformats/go-multiaddr"
	"github.com/multiformats/go-multibase"
	"go.uber.org/zap"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

// AutoTLS gets a certificate for the host's WebSocket listeners, so that pages on https can connect without any work of the operator. A service of
// the libp2p project, libp2p.direct, gives each peer a name under its domain and proves to Let's Encrypt that the name is the peer's. The host asks
// for a certificate once others have confirmed that they reach it, and the service learns its addresses. The zero value of a field but Dir means the
// public service.
type AutoTLS struct {
	Dir string // where the certificate, its key and the account are kept

	Domain       string         // that names are given under
	Registration string         // URL of the service's registration
	CA           string         // URL of the ACME directory
	Roots        *x509.CertPool // of the ACME server's own certificate
	Resolver     *net.Resolver  // which sees the service's answers to challenges
	Local        bool           // names are for private addresses too, and need no confirmation
}

// registrationDelay is how long a host without a certificate runs before it asks the public service for one, as Kubo does by default: hosts that are
// started for a moment are no burden to the service.
const registrationDelay = time.Hour

// A certificateManager gets and renews the host's certificate.
type certificateManager struct {
	*forge.P2PForgeCertMgr
	domain  string
	started bool
}

// Listeners that are shared between TCP and WebSocket take this switch only. A port in use must fail, not get a second listener.
func init() { tcpreuse.EnvReuseportVal = false } //nolint:gochecknoinits // hosts that start at the same time would write it at once

// prepareCertificates makes what the host's listeners take their certificate from.
func (h *Host) prepareCertificates() error {
	c := h.cfg.AutoTLS
	if c == nil {
		return nil
	}

	options := []forge.P2PForgeCertMgrOptions{
		forge.WithCertificateStorage(&certmagic.FileStorage{Path: c.Dir}),
		forge.WithUserAgent(h.cfg.Agent),
		forge.WithHTTPClient(&http.Client{Transport: httpclient.Once(http.ProxyFromEnvironment)}),
		forge.WithLogger(zap.New(slogCore{slog.New(libraryLog{h.log.Handler()})}).Sugar()),
	}
	if c.Domain == "" {
		options = append(options, forge.WithRegistrationDelay(registrationDelay))
	} else {
		options = append(options, forge.WithForgeDomain(c.Domain), forge.WithForgeRegistrationEndpoint(c.Registration), forge.WithCAEndpoint(c.CA),
			forge.WithTrustedRoots(c.Roots), forge.WithResolver(c.Resolver))
	}
	if c.Local {
		options = append(options, forge.WithAllowPrivateForgeAddrs())
	}

	manager, err := forge.NewP2PForgeCertMgr(options...)
	if err != nil {
		return fmt.Errorf("prepare the certificate for browsers: %w", err)
	}
	h.certificates = &certificateManager{P2PForgeCertMgr: manager, domain: cmp.Or(c.Domain, forge.DefaultForgeDomain)}
	return nil
}

// startCertificates begins to look after the host's certificate, and asks for one as soon as others reach the host.
func (h *Host) startCertificates() error {
	if h.certificates == nil {
		return nil
	}
	h.certificates.ProvideHost(h.host)
	if err := h.certificates.Start(); err != nil {
		return fmt.Errorf("look after the certificate for browsers: %w", err)
	}
	h.certificates.started = true
	return nil
}

// certificateOptions make the host listen for secure WebSockets wherever it listens for TCP, on the same port, and announce these addresses once it
// has a certificate for them.
func (h *Host) certificateOptions() []libp2p.Option {
	if h.certificates == nil {
		return nil
	}
	secure := multiaddr.StringCast("/tls/sni/*." + h.certificates.domain + "/ws")
	withSecure := func(list []multiaddr.Multiaddr) []multiaddr.Multiaddr {
		out := slices.Clone(list)
		for _, a := range list {
			if isPlainTCP(a) {
				out = append(out, a.Encapsulate(secure))
			}
		}
		return out
	}
	h.cfg.listen = withSecure(h.cfg.listen)

	named := h.certificates.AddressFactory()
	if len(h.cfg.announce) > 0 {
		announced := withSecure(h.cfg.announce)
		return []libp2p.Option{libp2p.ShareTCPListener(), libp2p.AddrsFactory(func([]multiaddr.Multiaddr) []multiaddr.Multiaddr { return named(announced) })}
	}
	return []libp2p.Option{libp2p.ShareTCPListener(), libp2p.AddrsFactory(named)}
}

// isPlainTCP reports whether an address is an IP address and a TCP port, and nothing more.
func isPlainTCP(a multiaddr.Multiaddr) bool {
	return len(a) == 2 && a[1].Protocol().Code == multiaddr.P_TCP && ipOf(a).IsValid()
}

// listenerTLS returns the configuration of secure WebSocket listeners: the operator's own certificate, or the one that the host gets itself.
func (h *Host) listenerTLS() *tls.Config {
	if h.certificates != nil {
		return h.certificates.TLSConfig()
	}
	return h.cfg.TLS
}

// A Certificate describes the TLS certificate that a host presents to browsers. Expires is zero if the host has none.
type Certificate struct {
	Expires   time.Time
	Automatic bool // the host gets and renews it itself

	// Fault is why the files of LoadTLSConfig could not be read again, or "".
	Fault string
}

// Certificate returns the present certificate for browsers.
func (h *Host) Certificate() Certificate {
	out, name := Certificate{Automatic: h.certificates != nil}, ""
	config := h.listenerTLS()
	if config == nil {
		return out
	}
	if out.Automatic {
		label, err := peer.ToCid(h.ID()).StringOfBase(multibase.Base36)
		if err != nil {
			return out // cannot happen: the id is the host's own
		}
		name = "any." + label + "." + h.certificates.domain
	}

	ours, theirs := net.Pipe() // the library reads the addresses of a connection where it has no certificate
	defer ours.Close()
	defer theirs.Close()
	conn := &inspection{Conn: ours}
	c, err := config.GetCertificate(&tls.ClientHelloInfo{ServerName: name, Conn: conn})
	out.Fault = conn.fault
	if err != nil || c == nil || len(c.Certificate) == 0 {
		return out
	}
	if leaf, err := x509.ParseCertificate(c.Certificate[0]); err == nil {
		out.Expires = leaf.NotAfter
	}
	return out
}

// stop ends the renewal of the certificate.
func (m *certificateManager) stop() {
	if m != nil && m.started {
		m.Stop()
	}
}
