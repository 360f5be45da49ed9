//go:build linux

package netns

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// The hub and its hosts share one Ethernet. Their addresses are such as nodes take for public; no route leaves the namespaces.
const (
	bridge     = "hub"
	hubAddr    = "11.77.0.1"
	hubAddr6   = "2a0b:77::1"
	prefixLen  = "/16"
	prefixLen6 = "/32"
)

// command runs a command that sets up the network; input is its standard input.
func command(input string, line ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), setupWait)
	defer cancel()
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Stdin = strings.NewReader(input)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(line, " "), err, out)
	}
	return nil
}

// A host is a network namespace with one interface, on the bridge or behind a router.
type host struct {
	name  string
	addr  string // "": it has version 6 of IP alone
	addr6 string // "": it has version 4 alone
}

// api is where the host's node answers HTTP.
func (h *host) api() string {
	if h.addr == "" {
		return fmt.Sprintf("[%s]:%d", h.addr6, apiPort)
	}
	return fmt.Sprintf("%s:%d", h.addr, apiPort)
}

// listens returns where the host's node listens.
func (h *host) listens() (out []string) {
	if h.addr != "" {
		out = append(out, fmt.Sprintf("/ip4/%s/tcp/%d", h.addr, nodePort), fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", h.addr, nodePort))
	}
	if h.addr6 != "" {
		out = append(out, fmt.Sprintf("/ip6/%s/tcp/%d", h.addr6, nodePort), fmt.Sprintf("/ip6/%s/udp/%d/quic-v1", h.addr6, nodePort))
	}
	return out
}

// newHosts makes hosts on the bridge that are gone when the test ends. With both, they have version 6 of IP as well.
func newHosts(t *testing.T, n int, both bool) []*host {
	t.Helper()
	var out []*host
	for i := range n {
		h := &host{name: fmt.Sprintf("host%d", i), addr: fmt.Sprintf("11.77.%d.1", 11+i)}
		if both {
			h.addr6 = fmt.Sprintf("2a0b:77:%d::1", 11+i)
		}
		h.plug(t, fmt.Sprintf("port%d", i))
		out = append(out, h)
	}
	return out
}

// plug makes the host's namespace, and joins it to the bridge by a port of this name.
func (h *host) plug(t *testing.T, port string) {
	t.Helper()
	h.create(t)
	h.must(t, "", "ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", h.name)

	// A namespace's links go some time after it; deleted by name they are gone at once, and the next test may use it.
	t.Cleanup(func() { h.must(t, "", "ip", "link", "delete", port) })
	h.must(t, "", "ip", "link", "set", port, "master", bridge, "up")
	h.configure(t, "eth0", prefixLen)
}

// create makes the host's namespace, which is gone when the test ends.
func (h *host) create(t *testing.T) {
	t.Helper()
	h.must(t, "", "ip", "netns", "add", h.name)
	t.Cleanup(func() { h.must(t, "", "ip", "netns", "delete", h.name) })
	h.run(t, "", "ip", "link", "set", "lo", "up")
}

// configure gives an interface the host's addresses.
func (h *host) configure(t *testing.T, device, prefix string) {
	t.Helper()
	if h.addr != "" {
		h.run(t, "", "ip", "addr", "add", h.addr+prefix, "dev", device)
	}
	if h.addr6 != "" {
		h.run(t, "", "ip", "addr", "add", h.addr6+prefixLen6, "dev", device, "nodad")
	}
	h.run(t, "", "ip", "link", "set", device, "up")
}

func (h *host) must(t *testing.T, input string, line ...string) {
	t.Helper()
	if err := command(input, line...); err != nil {
		t.Fatal(err)
	}
}

// run runs a command on the host.
func (h *host) run(t *testing.T, input string, line ...string) {
	t.Helper()
	h.must(t, input, append([]string{"ip", "netns", "exec", h.name}, line...)...)
}

// deaf makes the host lose every packet that comes from these hosts, and from these only.
func (h *host) deaf(t *testing.T, from ...*host) {
	t.Helper()
	rules := "table inet cut\ndelete table inet cut\n" // the first line makes what the second needs
	if len(from) > 0 {
		var addrs []string
		for _, f := range from {
			addrs = append(addrs, f.addr)
		}
		rules += fmt.Sprintf("table inet cut {\n chain in {\n type filter hook input priority 0;\n ip saddr { %s } drop\n }\n}\n", strings.Join(addrs, ", "))
	}
	h.run(t, rules, "nft", "-f", "-")
}

// part cuts all hosts into groups that hear nothing of each other. The hub, and with it the chain, is heard by all.
func part(t *testing.T, groups ...[]*host) {
	t.Helper()
	for i, g := range groups {
		var others []*host
		for j, o := range groups {
			if j != i {
				others = append(others, o...)
			}
		}
		for _, h := range g {
			h.deaf(t, others...)
		}
	}
}
