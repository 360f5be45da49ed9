//go:build linux && soak

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

const (
	moveCount = 20
	// acksPerHome is how many intents each home must acknowledge before its node moves on.
	acksPerHome = 100
	// maxKills bounds how often one command is killed before it may finish.
	maxKills = 2
	// anyMoment is about the duration of a command, most of which goes into the passphrase. The writes that follow
	// take about writingMoment.
	anyMoment, writingMoment = 2 * time.Second, 100 * time.Millisecond
	// exitInUse is the exit code of a command that finds keys in its home.
	exitInUse = 5
)

// A mover is the operator of a network's only member.
type mover struct {
	t    *testing.T
	dice *rand.Rand

	log, pass, file string
	settings        []byte // settings is the config.toml of every home.

	home string
	node *process

	kills, refusedFiles int
}

// TestASoleMemberMovesUnderLoad has no other node that could bring back what a move has lost.
func TestASoleMemberMovesUnderLoad(t *testing.T) {
	t.Setenv("PARADOX_CLOCK_NTP", "")
	t.Setenv("PARADOX_P2P_PUBLIC", "false")

	w := &world{home: t.TempDir()}
	m := newMover(t, w)
	p := newPayers(t, w, m.dice)
	p.every = 2 * payEvery // The load goes on while passphrases are opened, and all of it is checked in the end.
	stop := p.run(t, m.dice)

	for n := range moveCount {
		enough := p.count() + acksPerHome

		eventually(t, upWait, func(ctx context.Context) string {
			if !m.node.running() {
				t.Fatalf("before move %d: got a node that has exited with %d, want it to run", n+1, m.node.code)
			}

			if got := p.count(); got < enough {
				return fmt.Sprintf("before move %d: got %d acknowledgements, want %d", n+1, got, enough)
			}

			// A member that has moved votes once a height has settled. Without that, the payers run out of nonces.
			if s, err := status(ctx, w.clients[0]); err != nil || s.Voting != "voting" {
				return fmt.Sprintf("before move %d: got %+v, %v, want a member that votes", n+1, s, err)
			}

			return ""
		})
		m.move()
	}

	stop()

	for _, odd := range p.odd {
		t.Error(odd)
	}

	// The batches show the fate of all intents at once. Asking for each one would take minutes.
	eventually(t, endWait, func(ctx context.Context) string {
		if s, err := status(ctx, w.clients[0]); err != nil || s.Pool > 0 {
			return fmt.Sprintf("got %+v, %v, want an empty pool", s, err)
		}

		return ""
	})

	height, digest := w.agree(t, backWait)
	settled := w.history(t, height, digest)

	for _, a := range p.acks {
		if _, isInBatch := settled[a.id]; !isInBatch {
			t.Errorf("acknowledged intent %s: got no settled batch with it, want one", a.id)
		}
	}

	w.reserves(t)
	t.Logf("%d moves, %d killed commands, %d incomplete files refused; %d acknowledged intents, all settled",
		moveCount, m.kills, m.refusedFiles, len(p.acks))
}

// newMover founds a network of one member in a world's home, and starts its chain and its node.
func newMover(t *testing.T, w *world) *mover {
	t.Helper()

	dir := t.TempDir()
	m := &mover{
		t: t, dice: dice(t), home: filepath.Join(w.home, "nodes", "member1"),
		log: filepath.Join(dir, "log"), pass: filepath.Join(dir, "pass"), file: filepath.Join(dir, "node.move"),
	}

	t.Cleanup(func() {
		if t.Failed() {
			showTail(t, m.log, func(string) bool { return true })
		}
	})

	m.must(os.WriteFile(m.pass, []byte("some words\n"), 0o600))
	m.finish("testnet", "up", "--home", w.home, "--members=1", "--observers=0", "--intents=0", "--once")
	w.launcher = start(t, m.log, "testnet", "chain", "--home", w.home)

	admin, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	m.must(err)
	m.must(admin.Close())
	m.finish("config", "set", "admin.listen", admin.Addr().String(), "--home", m.home)

	m.settings, err = os.ReadFile(filepath.Join(m.home, "config.toml"))
	m.must(err)

	m.node = start(t, m.log, "run", "--home", m.home)

	if !w.readSettings() {
		t.Fatal("got no network, want a founded one")
	}

	w.connect(t)
	w.ready(t)

	return m
}

func (m *mover) must(err error) {
	m.t.Helper()

	if err != nil {
		m.t.Fatal(err)
	}
}

// finish runs a command, which must succeed.
func (m *mover) finish(args ...string) {
	m.t.Helper()

	if code := start(m.t, m.log, args...).end(m.t, upWait); code != 0 {
		m.t.Fatalf("paradox %q: got exit %d, want 0", args, code)
	}
}

// move takes the node to a new home, and deletes the old one.
func (m *mover) move() {
	next := m.t.TempDir()
	m.must(os.Chmod(next, 0o700))
	m.must(os.WriteFile(filepath.Join(next, "config.toml"), m.settings, 0o600))

	if m.dice.IntN(5) == 0 { // Most nodes move while they run.
		m.must(m.node.cmd.Process.Signal([]os.Signal{syscall.SIGINT, syscall.SIGKILL}[m.dice.IntN(2)]))
		m.node.end(m.t, downWait)
	}

	out := []string{"move", "out", m.file, "--home", m.home, "--seal", m.pass, "--yes"}
	in := []string{"move", "in", m.file, "--home", next, "--passphrase-file", m.pass}

	if !m.takesLeftover(out, in) {
		m.finish(out...)
		m.moveIn(in, next)
	}

	m.node.kill()
	m.must(os.RemoveAll(m.home))
	m.must(os.Remove(m.file))

	m.home = next
	m.node = start(m.t, m.log, "run", "--home", m.home)
}

// takesLeftover kills `move out` a few times. It gives each file that is left to `move in`, and reports whether that
// has taken one. If it takes an incomplete one, the test finds intents missing in the end.
func (m *mover) takesLeftover(out, in []string) bool {
	for range m.dice.IntN(maxKills + 1) {
		m.killAtDrawnMoment(out, func() bool {
			info, err := os.Stat(m.file)

			return err == nil && info.Size() > 0
		})

		if _, err := os.Stat(m.file); err != nil {
			continue
		}

		if start(m.t, m.log, in...).end(m.t, upWait) == 0 {
			return true
		}

		m.refusedFiles++
		m.must(os.Remove(m.file))
	}

	return false
}

// moveIn kills `move in` a few times, and then lets it finish.
func (m *mover) moveIn(in []string, home string) {
	kills := m.dice.IntN(maxKills + 1)

	for range kills {
		m.killAtDrawnMoment(in, func() bool {
			_, err := os.Stat(filepath.Join(home, "data"))

			return err == nil
		})
	}

	// A kill can come after the command has done everything.
	if code := start(m.t, m.log, in...).end(m.t, upWait); code != 0 && (code != exitInUse || kills == 0) {
		m.t.Fatalf("paradox %q: got exit %d, want 0", in, code)
	}
}

// killAtDrawnMoment runs a command, and kills it at any moment, or more often soon after it has begun to write.
func (m *mover) killAtDrawnMoment(args []string, isWriting func() bool) {
	p := start(m.t, m.log, args...)
	longest := anyMoment

	if m.dice.IntN(3) > 0 {
		longest = writingMoment >> m.dice.IntN(8)

		for end := time.Now().Add(upWait); p.running() && !isWriting() && time.Now().Before(end); {
			<-time.After(time.Millisecond)
		}
	}

	select {
	case <-p.done:
	case <-time.After(time.Duration(m.dice.Int64N(int64(longest)))):
		m.kills++
	}

	p.kill()
}
