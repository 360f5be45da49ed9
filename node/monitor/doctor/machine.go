package doctor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/internal/platform"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/storage"
)

func (v *visit) clock(ctx context.Context) []Finding {
	const name = "clock"
	remedy := "Let the machine set its clock by itself: " + platform.Here.SyncClock() + "."
	if len(v.c.Clock.NTP) == 0 {
		return []Finding{ok(name, "not compared: clock.ntp names no server")}
	}
	offset, err := clock.Offset(ctx, v.c.Clock.NTP)
	off := offset.Abs().Round(time.Millisecond)
	switch {
	case err != nil:
		return []Finding{warn(name, "Allow UDP port 123, or name reachable servers in clock.ntp.", "%w", err)}
	case off >= clock.BrokenOffset:
		return []Finding{fail(name, remedy, "off by %s: this node disagrees with others on what has expired", off)}
	case off >= clock.MaxOffset:
		return []Finding{warn(name, remedy, "off by %s", off)}
	}
	return []Finding{ok(name, "off by %s", off)}
}

// diskWant is room for a month of a busy testnet node, in bytes.
const diskWant = 4 << 30

func (v *visit) disk(context.Context) []Finding {
	const name, remedy = "disk", "Make room on the volume of the database, or move it to a larger one."
	reserve := storage.MinFreeOn(v.c.DataDir())
	free, err := storage.FreeBytes(storage.VolumeDir(v.c.DataDir()))
	refusal := storage.CheckVolume(v.c.DataDir())
	switch {
	case err != nil:
		return []Finding{warn(name, "", "%w", err)}
	case free < reserve:
		return []Finding{fail(name, remedy, "%d MB free; below %d MB nothing is written", free>>20, reserve>>20)}
	case refusal != nil:
		return []Finding{fail(name, remedy, "%w", refusal)}
	case v.status != nil && v.status.History.Bound > 0:
		return []Finding{history(name, remedy, free, reserve, &v.status.History)}
	case free < diskWant:
		return []Finding{warn(name, remedy, "%d MB free; %d MB last longer", free>>20, diskWant>>20)}
	}

	if err := writable(v.c.Home); err != nil {
		return []Finding{fail(name, "Give the directory to the user who runs the node.", "%w", err)}
	}

	return []Finding{ok(name, "%d MB free", free>>20)}
}

// history checks the disk of a running node, which deletes old heights once it exceeds its bound.
func history(name, remedy string, free, reserve uint64, h *client.StatusHistory) Finding {
	detail := fmt.Sprintf("%s free, %s used of at most %s, heights from %d on are kept", humanize.IBytes(free), humanize.IBytes(h.Used), humanize.IBytes(h.Bound), h.First)
	if left := h.Bound - min(h.Used, h.Bound); free < left+reserve {
		return warn(name, remedy+" Or lower history.size.", "%s", detail)
	}
	return ok(name, "%s", detail)
}

// filesWant is how many descriptors a node with many clients and peers needs: 448 sockets for peers, a quarter of the limit for the HTTP
// API, and one file for each table of the store.
const filesWant = 4096

func (v *visit) openFiles(context.Context) []Finding {
	const name = "open files"
	limit, known := descriptors.Limit()
	switch {
	case !known:
		return []Finding{ok(name, "this system does not limit them")}
	case limit < filesWant:
		return []Finding{warn(name, fmt.Sprintf("Raise the limit (ulimit -n, LimitNOFILE of the systemd unit, --ulimit nofile of the container) to %d or more.", filesWant),
			"at most %d; a busy node with a large store needs more", limit)}
	}
	return []Finding{ok(name, "at most %d", limit)}
}

// writable tries to write to the directory of the node's data.
func writable(dir string) error {
	if _, err := os.Stat(dir); err != nil {
		return nil //nolint:nilerr // said by the finding of the home
	}
	f, err := os.CreateTemp(dir, ".doctor-")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}

// ports tries to listen on the node's ports, unless the node runs and uses them itself.
func (v *visit) ports(ctx context.Context) []Finding {
	const name = "ports"
	if v.status != nil {
		return []Finding{ok(name, "held by the node that runs")}
	}

	var out []Finding
	try := func(field, where, network, addr string) {
		err := listen(ctx, network, addr)
		switch {
		case errors.Is(err, platform.ErrAddressInUse):
			remedy := "Stop what listens there (" + platform.Here.ListPorts() + " shows it), or set " + field + "."
			out = append(out, fail(name, remedy, "%s %s is taken", field, where))
		case errors.Is(err, platform.ErrPortForbidden):
			out = append(out, fail(name, "Choose a port above 1023 for "+field+".", "%s %s is not allowed", field, where))
		case err != nil:
			out = append(out, warn(name, "Choose an address of this machine for "+field+".", "%s %s: %w", field, where, err))
		}
	}

	for field, addr := range map[string]string{"api.listen": v.c.API.Listen, "admin.listen": v.c.Admin.Listen} {
		if addr != "" {
			try(field, addr, "tcp", addr)
		}
	}

	for _, text := range v.c.P2P.Listen {
		m, err := multiaddr.NewMultiaddr(text)
		if err != nil {
			continue // the configuration has been checked
		}
		for len(m) > 0 { // what runs over the transport, such as quic-v1/webtransport, goes
			if n, addr, err := manet.DialArgs(m); err == nil {
				try("p2p.listen", text, n, addr)
				break
			}
			m, _ = multiaddr.SplitLast(m)
		}
	}

	if len(out) == 0 {
		out = append(out, ok(name, "all free"))
	}

	return out
}

func listen(ctx context.Context, network, addr string) error {
	var l net.ListenConfig
	if len(network) > 2 && network[:3] == "udp" {
		c, err := l.ListenPacket(ctx, network, addr)
		if err != nil {
			return err
		}
		return c.Close()
	}
	c, err := l.Listen(ctx, network, addr)
	if err != nil {
		return err
	}
	return c.Close()
}
