package p2p

import (
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// A node that was killed comes back before its old connection is seen to be dead, as with QUIC. The library writes to the old one, and forgets the
// new one's subscriptions when the old one ends.
func TestGossipReachesARestartedNode(t *testing.T) {
	needs.Time(t)

	for name, end := range map[string]func(killed *Host) error{
		"its old connection ends":        (*Host).Close,
		"its old connection looks alive": func(*Host) error { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			ctx := testContext(t)
			b, killed := newHost(t, "b", nil), newHost(t, "a", func(c *Config) { c.Listen = nil })
			tb, old := join(t, b, TopicConfig{}), join(t, killed, TopicConfig{})
			connect(t, ctx, killed, b)
			until(t, ctx, tb, old, "before")
			killed.host.RemoveStreamHandler(HandshakeProtocol)

			again := newHost(t, "a", func(c *Config) { c.Listen = nil })
			topic := join(t, again, TopicConfig{})
			again.StayConnected(b.ID())
			check(t, again.Connect(ctx, b.Info()))
			check(t, end(killed))
			until(t, ctx, tb, topic, "after")
		})
	}
}
