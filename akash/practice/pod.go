package practice

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/registry"
)

const (
	// program is the one program of the node's image, and its entry point.
	program = "/paradox"
	// graceTime is how long Kubernetes lets a container end by itself.
	graceTime = 30 * time.Second
	// readyTime is how long a process must live to be seen as ready. The provider sets no probe, so
	// nothing else is asked of it.
	readyTime = 250 * time.Millisecond
	// Kubernetes restarts a container that has ended after 10 s, doubling to 5 min. Practice is quicker.
	firstBackoff, lastBackoff = time.Second, 30 * time.Second
)

// errNoProgram means that a command names something that the image does not have.
var errNoProgram = errors.New("command could not be executed because it does not exist")

// A pod runs the container of one lease, as the StatefulSet of a service with a volume does (provider:
// cluster/kube/builder/statefulset.go). It restarts a process that ends. It takes up a new container
// only while the present one is ready, so one that never becomes ready is never replaced.
type pod struct {
	name    string
	cfg     Config
	note    func(format string, args ...any)
	ingress *ingress
	cancel  context.CancelFunc
	changed chan struct{} // changed holds one signal that wanted is new.

	mu         sync.Mutex
	box        sandbox
	wanted     container // wanted is that of the newest manifest.
	current    container
	proven     container // proven is the first container, or the last one that has been ready.
	executable string    // executable stands for the image's program.
	login      registry.Login
	generation int
	alive      context.Context // alive ends with the process; nil while none is ready.
	log        *containerLog
}

// deliver gives a deployment's manifest to its provider. The caller holds c.mu.
func (c *Console) deliver(d *Deployment) {
	if c.cfg.Executable == "" || c.closed {
		return
	}
	if d.pod != nil {
		d.pod.apply(containerOf(d), loginOf(d))
		return
	}

	ctx, cancel := context.WithCancel(context.Background())
	first, dseq := containerOf(d), d.DSeq
	p := &pod{
		name: first.Name, cfg: c.cfg, executable: c.cfg.Executable, cancel: cancel, changed: make(chan struct{}, 1),
		box:    sandbox{root: filepath.Join(c.cfg.Dir, dseq), ports: map[socket]int{}},
		wanted: first, current: first, proven: first, login: loginOf(d), generation: 1, log: newLog(),
		note: func(format string, args ...any) {
			c.mu.Lock() // Notes come one at a time.
			defer c.mu.Unlock()
			c.note("Deployment %s: %s", dseq, fmt.Sprintf(format, args...))
		},
	}

	in, err := newIngress(p.apiPort, c.traits[d.Lease].SelfSigned)
	if err != nil {
		cancel()
		d.LeaseState = "closed"
		c.note("Deployment %s: the provider has no ingress for it, and closes the lease: %v.", dseq, err)
		return
	}

	p.ingress = in
	d.pod = p
	c.pods.Go(func() { p.run(ctx) })
}

// stop begins to end the pod, if there is one. Its volume is deleted when the process has ended.
func (p *pod) stop() {
	if p != nil {
		p.cancel()
	}
}

// apply makes c the container that the pod should run.
func (p *pod) apply(c container, login registry.Login) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.login = login
	if !reflect.DeepEqual(c, p.wanted) {
		p.wanted, p.generation = c, p.generation+1
		p.restart()
	}
}

// restart has the wanted container replace the present one, as soon as that is ready.
func (p *pod) restart() {
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// changePorts restarts the pod, if there is one, behind other forwarded ports.
func (p *pod) changePorts() {
	if p == nil {
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range p.wanted.Expose {
		if !e.behindIngress() {
			delete(p.box.ports, e.socket())
		}
	}

	p.alive = nil
	p.restart()
}

// apiPort returns the port of this machine to which the ingress leads; 0 if there is none.
func (p *pod) apiPort() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.wanted.Expose, expose.behindIngress); i >= 0 {
		return p.box.port(p.wanted.Expose[i].socket())
	}

	return 0
}

func (p *pod) run(ctx context.Context) {
	defer p.ingress.close()
	for pause := (backoff.Pause{First: firstBackoff, Longest: lastBackoff}); ctx.Err() == nil; {
		replaced, err := p.runOnce(ctx)
		if replaced || ctx.Err() != nil {
			pause.Reset()
			continue
		}

		if err == nil {
			err = errors.New("exit status 0")
		}

		p.note("the container has ended (%v), and starts again in %s.", err, pause.Peek())
		_ = pause.Wait(ctx) // the loop checks ctx
	}

	if err := os.RemoveAll(p.box.root); err != nil {
		p.note("the volume was not deleted: %v.", err)
	}
}

// runOnce runs the current container until it ends, ctx ends, or another one replaces it.
func (p *pod) runOnce(ctx context.Context) (replaced bool, err error) {
	ctx, end := context.WithCancel(ctx)
	defer end()
	log := newLog()
	defer log.close()

	p.mu.Lock()
	p.log = log
	words := slices.Concat(p.current.Command, p.current.Args)
	if len(p.current.Command) == 0 {
		words = slices.Insert(words, 0, program)
	}
	p.mu.Unlock()

	if err := p.pull(ctx); err != nil {
		return false, err
	}
	cmd, err := p.command(ctx, words)
	if err != nil {
		return false, err
	}

	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return false, err
	}

	p.note("process %d runs %q, with its files in %s.", cmd.Process.Pid, words, p.box.root)
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	select {
	case err := <-ended:
		return false, err
	case <-time.After(readyTime):
	}

	p.locked(func() { p.alive, p.proven = ctx, p.current })
	defer p.locked(func() { p.alive = nil })
	select {
	case err := <-ended:
		return false, err
	case <-p.changed:
	}

	end()
	<-ended //nolint:errcheck // the process was ended on purpose
	p.locked(func() { p.alive, p.current = nil, p.wanted })

	return true, nil
}

// pull fails if the current container's image is not in its registry. Only a registry on this machine is
// asked; any other is taken to have the image.
func (p *pod) pull(ctx context.Context) error {
	p.mu.Lock()
	image, login := p.current.Image, p.login
	p.executable = p.cfg.Executable
	p.mu.Unlock()
	if !registry.OnLoopback(image) {
		return nil
	}

	if err := registry.Check(ctx, image, "amd64", login); err != nil {
		return fmt.Errorf("%s cannot be pulled: %w", image, err)
	}
	if !p.cfg.Pull {
		return nil
	}

	binary, err := registry.ReadFile(ctx, image, runtime.GOARCH, login, program)
	if err != nil {
		return fmt.Errorf("%s cannot be pulled: %w", image, err)
	}
	if err := os.MkdirAll(p.box.root, 0o700); err != nil {
		return err
	}

	path := filepath.Join(p.box.root, program)
	p.locked(func() { p.executable = path })
	p.note("pulled %s from %s.", program, image)

	return atomicfile.Write(path, binary, 0o700)
}

// available reports whether the pod is of the StatefulSet's current revision, which advances only when a
// new pod is ready (kubernetes: completeRollingUpdate in pkg/controller/statefulset). The provider reports
// that as "available" (provider: deploymentsForLease in cluster/kube/client.go).
func (p *pod) available() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return reflect.DeepEqual(p.current, p.proven)
}

func (p *pod) locked(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
}

// command prepares a process in the current container. It is asked to stop when ctx ends.
func (p *pod) command(ctx context.Context, words []string) (*exec.Cmd, error) {
	if words[0] != program {
		return nil, errNoProgram
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if err := os.MkdirAll(p.box.root, 0o700); err != nil {
		return nil, err
	}

	cmd := exec.CommandContext(ctx, p.executable, p.box.arguments(words[1:])...)
	cmd.Dir, cmd.Env = p.box.root, slices.Concat(p.cfg.Environ, p.box.environ(p.current.Env))
	cmd.WaitDelay = graceTime
	cmd.Cancel = func() error {
		if cmd.Process.Signal(syscall.SIGTERM) != nil { // Windows has no such signal.
			return cmd.Process.Kill()
		}

		return nil
	}

	return cmd, nil
}

func (p *pod) currentLog() *containerLog {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log
}

// status returns the provider's report.
func (p *pod) status() any {
	one := map[bool]int{true: 1}
	available := one[p.available()]
	p.mu.Lock()
	defer p.mu.Unlock()
	uris, forwarded, ips := p.box.addresses(p.wanted, p.ingress.host)

	return map[string]any{
		"forwarded_ports": map[string]any{p.name: forwarded}, "ips": map[string]any{p.name: ips},
		"services": map[string]any{p.name: map[string]any{
			"name": p.name, "uris": uris, "total": 1, "replicas": 1,
			"available": available, "available_replicas": available,
			"observed_generation": p.generation, "ready_replicas": one[p.alive != nil],
			"updated_replicas": one[reflect.DeepEqual(p.current, p.wanted)],
		}},
	}
}
