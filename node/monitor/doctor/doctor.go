// Package doctor checks that a machine has what a node needs, before and while the node runs. Each check gives a finding, with a remedy if
// something is wrong. The package epochs nothing, and sends only requests that a node would send too.
package doctor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
)

// A Status is how serious a finding is.
type Status string

// The statuses of a finding.
const (
	OK   Status = "ok"
	Warn Status = "warn" // the node runs, but will have a problem
	Fail Status = "fail" // the node does not run, or not correctly
)

// A Finding is the result of one check.
type Finding struct {
	Name   string `json:"name"`
	Status Status `json:"status"`
	Detail string `json:"detail"`
	Remedy string `json:"remedy,omitempty"`
}

func ok(name, format string, args ...any) Finding {
	return Finding{Name: name, Status: OK, Detail: fmt.Sprintf(format, args...)}
}

func warn(name, remedy, format string, args ...any) Finding {
	return Finding{name, Warn, detail(format, args...), remedy}
}

func fail(name, remedy, format string, args ...any) Finding {
	return Finding{name, Fail, detail(format, args...), remedy}
}

// The bounds on how long the doctor waits.
const (
	nodeWait = 5 * time.Second
	rpcWait  = 10 * time.Second
)

// A visit is one examination of a node's home.
type visit struct {
	c       *config.Config
	version string
	ask     keys.Passphrase
	now     func() time.Time

	file   *network.File // nil: it cannot be read
	keys   *keys.Keys    // nil: they cannot be read
	status *client.Status

	// Each of these is set by one of the slow checks, and read after all have ended.
	isStateless bool   // isStateless is set if a node has run here, and its database has no settled height.
	vaultHeight uint64 // vaultHeight is 0 if it is not known.
}

// Examine checks a home. The findings are in the order in which a person should read them: an earlier problem may be the cause of later ones.
func Examine(ctx context.Context, c *config.Config, version string, ask keys.Passphrase, now func() time.Time) ([]Finding, error) {
	v := &visit{c: c, version: version, ask: ask, now: now}
	out := []Finding{v.home(), v.network(), v.keyFiles()}
	out = append(out, v.node(ctx)...)
	slow := []func(context.Context) []Finding{
		v.clock, v.disk, v.database, v.openFiles, v.ports, v.rpc, v.methods, v.chain, v.peers, v.catalogues,
	}
	found := make([][]Finding, len(slow))
	g, ctx := errgroup.WithContext(ctx)
	for i, look := range slow {
		g.Go(func() error {
			found[i] = look(ctx)
			if err := ctx.Err(); !errors.Is(err, context.DeadlineExceeded) { // what has not answered in time has its finding
				return err
			}
			return nil
		})
	}

	err := g.Wait()
	for _, list := range found {
		out = append(out, list...)
	}

	return v.compareWithVault(out), err
}

// Worst returns the worst status of a list.
func Worst(list []Finding) Status {
	worst := OK
	for _, f := range list {
		if f.Status == Fail || f.Status == Warn && worst == OK {
			worst = f.Status
		}
	}
	return worst
}

func (v *visit) home() Finding {
	const name = "home"
	info, err := os.Stat(v.c.Home)
	foreign := setup.CheckOwner(v.c)
	broken := setup.CheckLinks(v.c)
	switch {
	case broken != nil:
		return fail(name, "", "%w", broken)
	case err != nil:
		return fail(name, "Make one: paradox init --home "+v.c.Home+" --network FILE.", "%w", err)
	case !info.IsDir():
		return fail(name, "Use --home DIR.", "%s is not a directory", v.c.Home)
	case foreign != nil && os.Geteuid() == 0: // Root itself can run the node.
		return warn(name, "", "%w", foreign)
	case foreign != nil:
		return fail(name, "", "%w", foreign)
	case info.Mode().Perm()&0o077 != 0 && runtime.GOOS != "windows":
		return warn(name, "Run: chmod 0700 "+v.c.Home, "%s is open to others (%#o)", v.c.Home, info.Mode().Perm())
	}
	return ok(name, "%s", v.c.Home)
}

func (v *visit) network() Finding {
	const name = "network"
	f, err := setup.LoadNetwork(v.c)
	if err != nil {
		return fail(name, "Get the network file from those who founded the network, and compare its hash: "+
			"paradox network verify FILE --hash HASH.", "%w", err)
	}
	v.file = f
	return ok(name, "%s, %s, %s", f.Name, f.Hash(), plural.Count(len(f.Members), "founder"))
}

func (v *visit) keyFiles() Finding {
	const name = "keys"
	k, err := keys.Load(v.c.KeyDir(), v.ask)
	if errors.Is(err, keys.ErrSealed) {
		return warn(name, "Name a file with the passphrase in passphrase_file, or run the doctor in a terminal.", "%w", err)
	}
	if err != nil {
		return fail(name, "", "%w", err)
	}

	v.keys = k
	p, err := k.Public()
	if err != nil {
		return fail(name, "", "%w", err)
	}
	if v.file == nil {
		return ok(name, "%s", p.Member)
	}

	n := network.IndexOf(v.file.Members, p.Member)
	switch {
	case n < 0:
		return ok(name, "%s, of none of the founders", p.Member)
	case v.file.Members[n].VRF != p.VRF:
		return fail(name, "Restore "+keys.VRFFile+" from the backup of that member's home: what it proposes is refused without.",
			"the VRF key is not that of member %s, whose key this is", v.file.Members[n].Name)
	}

	return ok(name, "%s, of the founder %s", p.Member, v.file.Members[n].Name)
}

// node asks the node of this home for its status, if it runs.
func (v *visit) node(ctx context.Context) []Finding {
	const name = "node"
	mine := ok("version", "paradox %s", v.version)
	c, err := client.New(v.c.API.Listen)
	if err != nil {
		return []Finding{mine, fail(name, "Fix api.listen.", "%w", err)}
	}

	defer c.Close()
	st, err := c.WithTimeout(nodeWait).Status(ctx)
	if err != nil {
		return []Finding{mine, ok(name, "does not run at %s", c.Address())}
	}
	if v.file != nil && st.Network != v.file.Name {
		return []Finding{mine, fail(name, "Choose another api.listen for one of them.", "the node at %s is of another network, %s", c.Address(), st.Network)}
	}
	if whose := v.another(ctx, c); whose != "" {
		return []Finding{mine, fail(name, "Choose another api.listen for one of them.", "the node at %s is of another home: its peer is %s", c.Address(), whose)}
	}

	v.status = st
	if st.Version != v.version {
		mine = warn("version", "Start the node again to run the new release.", "paradox %s, and the node runs %s", v.version, st.Version)
	}

	h, err := c.WithTimeout(nodeWait).Health(ctx)
	if err != nil {
		return []Finding{mine, warn(name, "Look at its log.", "it does not say how it is: %w", err)}
	}

	out := []Finding{mine, ok(name, "runs at %s, %s", c.Address(), h.Status)}
	for _, check := range h.Checks {
		switch check.Status {
		case client.Degraded:
			out = append(out, warn("node: "+check.Name, check.Remedy, "%s", check.Detail))
		case client.Unhealthy:
			out = append(out, fail("node: "+check.Name, check.Remedy, "%s", check.Detail))
		case client.Healthy:
			if check.Name == "reachability" { // only other nodes can tell, so the doctor has no check of its own
				out = append(out, ok("node: "+check.Name, "%s", check.Detail))
			}
		}
	}

	return out
}

// another returns the peer id of the node at the home's address if that node has other keys than the home.
func (v *visit) another(ctx context.Context, c *client.Client) string {
	if v.keys == nil {
		return ""
	}
	mine, err := v.keys.Public()
	if err != nil {
		return ""
	}
	p, err := c.WithTimeout(nodeWait).Peers(ctx)
	if err != nil || p.ID == mine.Peer {
		return ""
	}
	return p.ID
}

// detail formats a finding. It words the errors that format wraps with %w for people.
func detail(format string, args ...any) string { return plainerr.Text(fmt.Errorf(format, args...)) }
