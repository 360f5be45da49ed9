package p2p

import (
	"crypto/tls"
	"testing"

	"github.com/multiformats/go-multiaddr"
)

func TestAPortWithACertificateOffersOnlyHTTP1(t *testing.T) {
	cert, key, trust := writePair(t, t.TempDir(), 1)
	files, err := LoadTLSConfig(cert, key)
	check(t, err)

	withHTTP2 := files.Clone()
	withHTTP2.NextProtos = []string{"h2"}
	perClient := &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return withHTTP2, nil }}

	for name, config := range map[string]*tls.Config{"from files": files, "per client": perClient} {
		h := newHost(t, name, func(c *Config) {
			c.Listen = []string{"/ip4/127.0.0.1/tcp/0/wss"}
			c.TLS = config
		})

		port, err := h.Info().Addrs[0].ValueForProtocol(multiaddr.P_TCP)
		check(t, err)

		chosen := func(offered ...string) string {
			client := &tls.Config{RootCAs: trust, ServerName: "localhost", NextProtos: offered}

			conn, err := tls.Dial("tcp", "127.0.0.1:"+port, client)
			if err != nil {
				return "nothing"
			}
			defer conn.Close()

			return conn.ConnectionState().NegotiatedProtocol
		}

		both := chosen("h2", "http/1.1")
		if alone := chosen("h2"); both != "http/1.1" || alone != "nothing" {
			t.Errorf("%s: got %s of both protocols and %s of h2 alone, want http/1.1 and nothing", name, both, alone)
		}
	}
}
