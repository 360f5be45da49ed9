package testnet

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// InUseError means that another launcher runs in the home.
type InUseError struct{ Home, PID string }

func (e *InUseError) Error() string {
	who := "another launcher"
	if e.PID != "" {
		who += " (process " + e.PID + ")"
	}
	return fmt.Sprintf("--home: %s is in use by %s; stop it, or take another --home", e.Home, who)
}

// Is reports whether target is the class of the error.
func (*InUseError) Is(target error) bool { return target == usererr.InUse }

// The range that FreePorts draws from. It lies below the ports that Linux (from 32768), macOS and Windows (from 49152) give to
// outgoing connections: a port of those may belong to any program when the testnet is continued.
const (
	firstPort = 20_000
	endPort   = 32_000 // not in the range
)

// maxPortDraws is the number of ports that FreePorts tries for each that it needs.
const maxPortDraws = 100

var errNoPorts = errors.New("too few free ports between 20000 and 32000 on 127.0.0.1")

// FreePorts returns n even ports of the loopback on which no program listens now, neither for TCP nor for UDP. The port above each
// is free for TCP and not among them, because a chain's WebSocket is on the port above its RPC.
//
// Until ctx ends, no other call returns these ports, in any process: the port above each is held for UDP. The ports
// follow each other where they can, so that a stopped testnet is rarely in the way of a new one.
func FreePorts(ctx context.Context, n int) ([]int, error) {
	var out []int

	port := endPort
	for draws := 0; len(out) < n; draws++ {
		if draws == n*maxPortDraws {
			return nil, errNoPorts
		}

		if port >= endPort {
			port = firstPort + 2*rand.IntN((endPort-firstPort)/2) //nolint:gosec // no secret
		}

		if !claim(ctx, port) {
			port = endPort
			continue
		}

		out = append(out, port)
		port += 2
	}

	return out, nil
}

// claim reports whether FreePorts may return a port, and if so holds the port above it for UDP until ctx ends.
func claim(ctx context.Context, port int) bool {
	var lc net.ListenConfig

	held, err := lc.ListenPacket(ctx, "udp", loopback(port+1))
	if err != nil {
		return false
	}

	if !isFreeForUDP(ctx, port) || !isFree(ctx, port) || !isFree(ctx, port+1) {
		held.Close()
		return false
	}

	context.AfterFunc(ctx, func() { held.Close() })

	return true
}

// A place is where a part of the testnet listens.
type place struct {
	what string
	port int
	set  func(port int)
}

// places returns the ports of the settings.
func (s *settings) places() []place {
	portOf := func(address string) int {
		_, text, _ := net.SplitHostPort(address)
		port, _ := strconv.Atoi(text) // 0, which is never taken, if the settings were changed by hand
		return port
	}
	out := []place{{s.Chain.String(), portOf(s.RPC), func(port int) { s.RPC = loopback(port) }}}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		out = append(out, place{"the API of " + n.Name, portOf(n.API), func(port int) { n.API = loopback(port) }},
			place{"the peer port of " + n.Name, n.P2P, func(port int) { n.P2P = port }},
			place{"the WebSocket port of " + n.Name, n.WebSocket, func(port int) { n.WebSocket = port }})
	}
	return out
}

const (
	// endingWait is how long leaveTakenPorts waits for taken ports, all together. The nodes of a launcher that was killed close their sockets some time
	// after it is gone, on a busy machine after a second.
	endingWait = 2 * time.Second
	// endingLook is how often it looks meanwhile.
	endingLook = 50 * time.Millisecond
)

// leaveTakenPorts draws a new port for each one on which another program still listens after endingWait, and changes it in the files of the home.
// say tells the person which.
func (s *settings) leaveTakenPorts(ctx context.Context, home string, say func(format string, args ...any)) error {
	own := map[int]bool{}
	for _, p := range s.places() {
		own[p.port] = true
	}
	ending, cancel := context.WithTimeout(ctx, endingWait)
	defer cancel()
	var moved []string // pairs of texts, for a replacer
	for _, p := range s.places() {
		hasQUIC := slices.ContainsFunc(s.Nodes, func(n nodeRecord) bool { return n.P2P == p.port })
		if becomesTrue(ending, func() bool { return isFree(ctx, p.port) && (!hasQUIC || isFreeForUDP(ctx, p.port)) }) {
			continue
		}

		port := 0
		for port == 0 || own[port] {
			list, err := FreePorts(ctx, 1)
			if err != nil {
				return err
			}
			port = list[0]
		}
		own[port] = true
		p.set(port)
		say("another program listens on port %d; %s moves to %d", p.port, p.what, port)
		for _, before := range []string{"127.0.0.1:", "/ip4/127.0.0.1/tcp/", "/ip4/127.0.0.1/udp/"} {
			moved = append(moved, before+strconv.Itoa(p.port), before+strconv.Itoa(port))
		}
	}

	if len(moved) == 0 {
		return nil
	}
	if err := replaceInFiles(home, strings.NewReplacer(moved...)); err != nil {
		return err
	}
	return s.save(home)
}

// becomesTrue reports whether a condition holds now or before ctx ends.
func becomesTrue(ctx context.Context, condition func() bool) bool {
	for !condition() {
		if backoff.Sleep(ctx, endingLook) != nil {
			return false
		}
	}
	return true
}

// isFree reports whether no program listens on a port of the loopback.
func isFree(ctx context.Context, port int) bool {
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", loopback(port))
	if err != nil {
		return false
	}
	return l.Close() == nil && isReleased(ctx, port)
}

// isReleased waits until a listener that this process has closed is gone. A child process that is being started
// holds a copy of each socket until it runs its program. Windows has no such copies, and is slow to refuse.
func isReleased(ctx context.Context, port int) bool {
	if runtime.GOOS == "windows" {
		return true
	}

	ctx, cancel := context.WithTimeout(ctx, endingWait)
	defer cancel()

	return becomesTrue(ctx, func() bool {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", loopback(port))
		if err == nil {
			conn.Close()
		}

		return err != nil
	})
}

// isFreeForUDP is isFree for UDP.
func isFreeForUDP(ctx context.Context, port int) bool {
	var lc net.ListenConfig
	l, err := lc.ListenPacket(ctx, "udp", loopback(port))
	return err == nil && l.Close() == nil
}

// replaceInFiles changes the files of a home that name ports: the network file and the configurations. The ports all have five digits, so
// none is the beginning of another.
func replaceInFiles(home string, r *strings.Replacer) error {
	paths, err := fs.Glob(os.DirFS(home), nodeDir+"/*/config.toml") // The name of the home is not a pattern.
	if err != nil {
		return fmt.Errorf("listing the configurations: %w", err)
	}

	for _, name := range append(paths, filepath.Join(clientDir, "config.toml"), networkFile) {
		path := filepath.Join(home, name)
		b, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue // the founding was interrupted
		}
		if err != nil {
			return fmt.Errorf("changing a port: %w", err)
		}
		if err := os.WriteFile(path, []byte(r.Replace(string(b))), 0o600); err != nil {
			return fmt.Errorf("changing a port: %w", err)
		}
	}
	return nil
}
