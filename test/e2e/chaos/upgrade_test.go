//go:build linux && upgrade

package chaos

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
)

// The test of an upgrade builds the last release from the history, so a shallow clone cannot run it. It has a build tag
// and a make target of its own.

// The releases of the test, by the version that they report.
const (
	releaseOld   = "0.12.0-last"  // the last release
	releaseNew   = "0.13.0-dev"   // this tree
	releaseNext  = "0.14.0-next"  // this tree, speaking protocol versions 1 to 2
	releaseLater = "0.15.0-later" // this tree, speaking version 2 only
)

// releaseWait is how long a release may take to build with nothing cached, while the machine does other things.
const releaseWait = 10 * time.Minute

// moves is how many heights must settle between two steps.
const moves = 2

// A shelf has the built releases, and the file that the launcher starts nodes from.
type shelf struct {
	dir     string
	current string
}

// stock builds the releases.
func stock(t *testing.T) *shelf {
	t.Helper()
	s := &shelf{dir: t.TempDir()}
	s.current = filepath.Join(s.dir, "bin", "paradox")
	if err := os.Mkdir(filepath.Dir(s.current), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Link(os.Getenv(binaryEnv), filepath.Join(s.dir, releaseNew)); err != nil {
		t.Fatal(err)
	}

	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	s.build(t, releaseOld, strings.TrimSpace(string(output(t, root, ".ci/released"))))
	s.build(t, releaseNext, root, "-overlay", speaking(t, root, 1, 2))
	s.build(t, releaseLater, root, "-overlay", speaking(t, root, 2, 2))
	return s
}

// build compiles as make build does, so that most packages are in the cache: their paths are no part of it.
func (s *shelf) build(t *testing.T, release, source string, flags ...string) {
	t.Helper()
	began := time.Now()
	args := slices.Concat([]string{"CGO_ENABLED=0", "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w -X main.version=" + release,
		"-o", filepath.Join(s.dir, release)}, flags, []string{"./cmd/paradox"})
	output(t, source, "env", args...)
	t.Logf("built %s in %.0f s", release, time.Since(began).Seconds())
}

// use makes a release the one that is started from now on. Processes that run keep theirs.
func (s *shelf) use(t *testing.T, release string) {
	t.Helper()
	fresh := s.current + ".new"
	if err := os.Link(filepath.Join(s.dir, release), fresh); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(fresh, s.current); err != nil {
		t.Fatal(err)
	}
	_ = os.Remove(fresh) // it is still there if both names were links to one file already
}

// output runs a program in a directory and returns its output.
func output(t *testing.T, dir, name string, args ...string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), releaseWait)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	var out, problems bytes.Buffer
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &out, &problems
	if err := cmd.Run(); err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, problems.Bytes())
	}
	return out.Bytes()
}

// speaking returns an overlay for the go command in which this tree speaks other protocol versions.
func speaking(t *testing.T, root string, oldest, newest int) string {
	t.Helper()
	path := filepath.Join(root, "p2p", "versions.go")
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	const was = "\toldestVersion = 1\n\tnewestVersion = 1\n"
	if !bytes.Contains(source, []byte(was)) {
		t.Fatalf("%s does not have the constants that this test replaces: %q", path, was)
	}

	dir := t.TempDir()
	changed := filepath.Join(dir, "versions.go")
	source = bytes.Replace(source, []byte(was), fmt.Appendf(nil, "\toldestVersion = %d\n\tnewestVersion = %d\n", oldest, newest), 1)
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {path: changed}})
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string][]byte{changed: source, filepath.Join(dir, "overlay.json"): overlay} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "overlay.json")
}

// replace stops a node, and its supervisor starts it again from another release on the same home.
func (w *world) replace(t *testing.T, s *shelf, node int, release string) {
	t.Helper()
	s.use(t, release)
	w.running(t, []int{node})
	w.signal(t, node, syscall.SIGTERM)
	eventually(t, backWait, func(ctx context.Context) string {
		st, err := status(ctx, w.clients[node])
		if err != nil {
			return fmt.Sprintf("%s does not answer: %v", w.nodes[node].Name, err)
		}
		if st.Version != release {
			return fmt.Sprintf("%s runs %s, want %s", w.nodes[node].Name, st.Version, release)
		}
		return ""
	})
}

// goesOn waits until the nodes take part and have settled further heights.
func (w *world) goesOn(t *testing.T, after string, nodes ...int) {
	t.Helper()
	began, before := time.Now(), w.settled(t.Context(), nodes...)
	w.whole(t, nodes)
	eventually(t, goOnWait, func(ctx context.Context) string {
		for _, n := range nodes {
			if h := w.settled(ctx, n); h < before+moves {
				return fmt.Sprintf("after %s: %s has settled height %d, want %d; %s", after, w.nodes[n].Name, h, before+moves, w.standing(ctx))
			}
		}
		return ""
	})
	t.Logf("%s: went on from height %d in %.1f s", after, before, time.Since(began).Seconds())
}

// shows waits until a node's health has the check of versions in a state, with these words.
func (w *world) shows(t *testing.T, node int, state client.HealthState, words ...string) {
	t.Helper()
	eventually(t, goOnWait, func(ctx context.Context) string {
		ctx, cancel := context.WithTimeout(ctx, askWait)
		defer cancel()
		h, err := w.clients[node].Health(ctx)
		if err != nil {
			return fmt.Sprintf("%s: %v", w.nodes[node].Name, err)
		}

		for _, c := range h.Checks {
			missing := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return strings.Contains(c.Detail+" "+c.Remedy, word) })
			if c.Name == "versions" && c.Status == state && len(missing) == 0 {
				return ""
			}
			if c.Name == "versions" {
				return fmt.Sprintf("%s shows %+v, want %s with %q", w.nodes[node].Name, c, state, words)
			}
		}
		return w.nodes[node].Name + " has no check of versions"
	})
}

// TestUpgrade founds a network with the last release and upgrades it while payments flow: node by node, with one step back. Then one member runs
// builds of the next protocol version: one that speaks both, and one that has dropped the common one. Nothing that a node acknowledged is lost.
func TestUpgrade(t *testing.T) {
	t.Run("without a window", func(t *testing.T) { upgrade(t) })
	t.Run("with a window", func(t *testing.T) { upgrade(t, "--window=2s") })
}

func upgrade(t *testing.T, flags ...string) {
	s := stock(t)
	t.Setenv(binaryEnv, s.current)
	s.use(t, releaseOld)
	r := dice(t)
	w := launch(t, append([]string{"--members=4", "--observers=0", "--intents=0"}, flags...)...)
	p := newPayers(t, w, r)
	stop := p.run(t, r)
	w.goesOn(t, "the founding by "+releaseOld, w.all()...)

	for n := range w.nodes {
		w.replace(t, s, n, releaseNew)
		w.goesOn(t, "the upgrade of "+w.nodes[n].Name, w.all()...)
	}
	w.replace(t, s, 0, releaseOld)
	w.goesOn(t, "the return of member1 to "+releaseOld, w.all()...)
	w.replace(t, s, 0, releaseNew)
	w.goesOn(t, "its upgrade", w.all()...)
	w.shows(t, 0, client.Healthy, "protocol version 1, like 3 other members")

	w.nextProtocol(t, s)
	stop()
	for _, odd := range p.odd {
		t.Error(odd)
	}

	w.stop(t)
	w.up(t, "--intents=0") // launcher and nodes are all new
	w.conclude(t, p)
}

// nextProtocol lets the last member speak the next protocol version too, then only that, and then the common one again.
func (w *world) nextProtocol(t *testing.T, s *shelf) {
	t.Helper()
	last := len(w.nodes) - 1
	name, others := w.nodes[last].Name, w.all()[:last]
	w.replace(t, s, last, releaseNext)
	w.goesOn(t, name+" speaking versions 1 to 2", w.all()...)
	w.shows(t, 0, client.Degraded, name+" speaks versions 1 to 2", "this node speaks protocol version 1", "Upgrade this node")
	w.shows(t, last, client.Healthy, "not yet all members speak version 2", "member1 speaks version 1")

	w.replace(t, s, last, releaseLater)
	w.shows(t, last, client.Unhealthy, "3 members of 4", "no quorum", "member1 speaks version 1", "this node speaks protocol version 2")
	for _, n := range others {
		w.shows(t, n, client.Degraded, "1 member of 4", name+" speaks version 2", releaseLater)
	}
	w.goesOn(t, name+" speaking version 2 only", others...)

	w.replace(t, s, last, releaseNew)
	w.goesOn(t, "the return of "+name, w.all()...)
	w.shows(t, 0, client.Healthy, "3 other members")
}

// conclude checks that all nodes have one state, which the vault covers, and that every acknowledged intent is settled once. It asks the members that
// were never left out: the last one may have taken a newer state from them when it came back, and knows nothing of older heights then.
func (w *world) conclude(t *testing.T, p *payers) {
	t.Helper()
	last := len(w.nodes) - 1
	w.awaitPooled(t, p, last)

	for i := range p.acks {
		p.acks[i].node %= last
	}
	eventually(t, endWait, func(ctx context.Context) string {
		if n := p.kept(ctx, t); n > 0 {
			return fmt.Sprintf("%d of %d acknowledged intents are not settled; %s", n, len(p.acks), p.last)
		}
		return ""
	})

	height, digest := w.agree(t, backWait)
	always := *w
	always.nodes, always.clients = w.nodes[:last], w.clients[:last]
	settled := always.history(t, height, digest)
	for _, a := range p.acks {
		if _, ok := settled[a.id]; !ok {
			t.Errorf("%s is settled and in no batch", a.id)
		}
	}
	t.Logf("%d acknowledged intents, all settled in %d heights", len(p.acks), height)
	w.reserves(t)
	w.stop(t)
	w.logs(t)
}

// awaitPooled waits until nothing that a node has acknowledged is pending there. If gossip has missed such an intent
// around a restart, the others learn of it only when they next ask that node for its pool.
func (w *world) awaitPooled(t *testing.T, p *payers, node int) {
	t.Helper()
	eventually(t, endWait, func(ctx context.Context) string {
		for _, a := range p.acks {
			if a.node != node {
				continue
			}

			if s, err := w.clients[node].Intent(ctx, a.id); err == nil && s.State == client.Pending {
				return fmt.Sprintf("%s is pending at %s: %+v", a.id, w.nodes[node].Name, s.Pending)
			}
		}

		return ""
	})
}
