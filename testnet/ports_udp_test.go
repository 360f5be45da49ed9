package testnet

import (
	"net"
	"testing"
)

func TestAPeerPortThatIsTakenForQUICMoves(t *testing.T) {
	t.Parallel()

	ports, err := FreePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}

	taken, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", loopback(ports[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()

	s := &settings{Nodes: []nodeRecord{{Name: "member-1", P2P: ports[0]}}}
	if err := s.leaveTakenPorts(t.Context(), t.TempDir(), t.Logf); err != nil || s.Nodes[0].P2P == ports[0] {
		t.Errorf("got port %d, %v, want another port than %d", s.Nodes[0].P2P, err, ports[0])
	}
}
