//go:build linux && soak

package chaos

import (
	"context"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// The soak is long, and mounts volumes in a namespace of its own, so it has a build tag and a make target.

const (
	// soakTime is how long the faults last; SOAK_DURATION replaces it.
	soakTime = 10 * time.Minute
	// soakRate is the number of intents per second that the launcher generates, of all kinds.
	soakRate = 10
	// soakPayEvery is how often a payer pays: six of them make three payments a second.
	soakPayEvery = 2 * time.Second
	// soakGap is the longest quiet between two changes. It keeps the supervisor's pause before a restart at its shortest most of the time.
	soakGap = 8 * time.Second
	// soakReport is how often memory and disk are logged.
	soakReport = 5 * time.Minute
	// soakObservers is how many observers there are at most, besides the launcher's own.
	soakObservers = 3
)

// A soak is a network whose nodes come and go.
type soak struct {
	w         *world
	r         *rand.Rand
	payers    *payers
	endpoints []*rpctest.Proxy         // endpoints has one per node.
	observers [soakObservers]*stranger // nil: none has come yet, or its home is deleted
	joined    int                      // observers so far
	counts    map[string]int           // of each kind of change
	began     time.Time
	reported  time.Time
}

// TestSoak runs four members under mixed load while nodes restart, freeze and are killed, disks fill, endpoints lag,
// slow clients hold connections, and observers come and go. At the end every acknowledged payment is settled once,
// all nodes have one state, and every unit is where it belongs.
func TestSoak(t *testing.T) {
	lasts := soakTime
	if text := os.Getenv("SOAK_DURATION"); text != "" {
		var err error
		if lasts, err = time.ParseDuration(text); err != nil {
			t.Fatalf("SOAK_DURATION: %v; it looks like 1h or 20s", err)
		}
	}

	r := dice(t)
	w := launch(t, "--members=4", "--observers=1", "--window=2s", "--intents=0")
	s := &soak{w: w, r: r, counts: map[string]int{}}

	w.stop(t)
	s.mountVolumes(t)
	s.proxyEndpoints(t)
	w.up(t, fmt.Sprint("--rate=", soakRate), fmt.Sprint("--seed=", r.Uint32()))

	s.payers, s.began = newPayers(t, w, r), time.Now()
	s.payers.every = soakPayEvery
	stop := s.payers.run(t, r)
	for time.Since(s.began) < lasts {
		s.changeAll(t, lasts)
	}

	stop()
	for _, odd := range s.payers.odd {
		t.Error(odd)
	}
	s.conclude(t)
}

// changeAll makes each kind of change once, in a drawn order, and each time waits until the network has gone on.
// Only the first call outlasts the soak's time.
func (s *soak) changeAll(t *testing.T, lasts time.Duration) {
	t.Helper()

	node := func() int { return s.r.IntN(len(s.w.nodes)) }
	changes := []struct {
		kind string
		make func()
	}{
		{"kill", func() { s.w.strike(t, s.r, s.counts["kill"]) }},
		{"restart", func() { s.away(t, node(), syscall.SIGTERM, 0) }},
		{"freeze", func() { s.away(t, node(), syscall.SIGSTOP, syscall.SIGCONT) }},
		{"observer", func() { s.counts[s.visit(t, s.r.IntN(soakObservers))]++ }},
		{"deposit", func() { s.payers.deposit(t, 1+s.r.Uint64N(payerMoney)) }},
		{"full disk", func() { s.fillDisk(t, false) }},
		{"start on a full disk", func() { s.fillDisk(t, true) }},
		{"lagging endpoints", func() { s.lagEndpoints(t) }},
		{"slow clients", func() { s.stallClients(t, node()) }},
	}

	isFirst := len(s.counts) == 0

	for _, i := range s.r.Perm(len(changes)) {
		if !isFirst && time.Since(s.began) >= lasts {
			return
		}

		<-time.After(time.Duration(s.r.Int64N(int64(min(soakGap, lasts/60)) + 1)))
		changes[i].make()
		s.counts[changes[i].kind]++
		s.report(t, false)
	}
}

// goesOn waits until some nodes have settled further heights.
func (s *soak) goesOn(t *testing.T, nodes ...int) {
	t.Helper()

	want := s.w.settled(t.Context(), s.w.all()...) + anew

	eventually(t, goOnWait, func(ctx context.Context) string {
		for _, n := range nodes {
			if st, err := status(ctx, s.w.clients[n]); err != nil || st.Chain.Height < want {
				return fmt.Sprintf("%s has not settled height %d; %s", s.w.nodes[n].Name, want, s.w.standing(ctx))
			}
		}

		return ""
	})
}

// away takes a node from the network until the others have settled further heights, and waits until it takes part again. A node that is sent
// SIGTERM is started again by the launcher; back wakes one that is stopped.
func (s *soak) away(t *testing.T, node int, leave, back syscall.Signal) {
	t.Helper()
	s.w.whole(t, s.w.all()) // or else two members might be away, and no quorum left
	others := slices.DeleteFunc(s.w.all(), func(n int) bool { return n == node })
	before, began := s.w.settled(t.Context(), others...), time.Now()
	if !s.w.signal(t, node, leave) {
		t.Fatalf("%s does not run, want it to take part", s.w.nodes[node].Name)
	}

	eventually(t, goOnWait, func(ctx context.Context) string {
		if h := s.w.settled(ctx, others...); h < before+anew {
			return fmt.Sprintf("without %s height %d is settled, want %d; %s", s.w.nodes[node].Name, h, before+anew, s.w.standing(ctx))
		}
		return ""
	})
	if back != 0 {
		s.w.signal(t, node, back)
	}
	s.w.whole(t, s.w.all())
	t.Logf("%s was away (%v) at height %d; all take part after %.1f s", s.w.nodes[node].Name, leave, before, time.Since(began).Seconds())
}

// visit lets an observer come, or go if it is there. Some go for good, with their home; the others return to it.
func (s *soak) visit(t *testing.T, place int) string {
	t.Helper()
	switch o := s.observers[place]; {
	case o == nil:
		o = s.w.join(t, fmt.Sprintf("observer%d", s.joined), s.r.IntN(len(s.w.nodes)))
		s.observers[place], s.joined = o, s.joined+1
		s.caughtUp(t, o)
		return "observer joined"

	case !o.process.running():
		o.run(t)
		s.caughtUp(t, o)
		return "observer returned"

	case s.r.IntN(2) == 0:
		o.end(t)
	default:
		o.process.kill()
	}

	if s.r.IntN(2) == 0 {
		if err := os.RemoveAll(s.observers[place].home); err != nil {
			t.Fatal(err)
		}
		s.observers[place] = nil
	}
	return "observer left"
}

// caughtUp waits until an observer is in step. It re-executes the heights that it has missed, up to an hour of them, so only one that stands still fails.
func (s *soak) caughtUp(t *testing.T, o *stranger) {
	t.Helper()
	c, err := client.New(o.api)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	for height, synced := uint64(0), false; !synced; {
		eventually(t, backWait, func(ctx context.Context) string {
			st, err := status(ctx, c)
			if err != nil {
				return fmt.Sprintf("%s: %v", filepath.Base(o.home), err)
			}
			if st.Height <= height && !st.Synced {
				return fmt.Sprintf("%s stands still at height %d: %s", filepath.Base(o.home), height, st.Why)
			}
			height, synced = st.Height, st.Synced
			return ""
		})
	}
	t.Logf("%s was in step after %.1f s", filepath.Base(o.home), time.Since(o.began).Seconds())
}

// report logs what the nodes take, now and then or at once.
func (s *soak) report(t *testing.T, atOnce bool) {
	t.Helper()
	if !atOnce && time.Since(s.reported) < soakReport {
		return
	}
	s.reported = time.Now()
	var takes []string
	pids := s.w.pids(t)
	for _, n := range s.w.nodes {
		takes = append(takes, fmt.Sprintf("%s %d and %d MB", n.Name, resident(pids[n.Name])>>20, occupied(t, filepath.Join(s.w.home, "nodes", n.Name))>>20))
	}
	t.Logf("after %s: height %d, %d payments, %v; memory and disk: %s", time.Since(s.began).Round(time.Second), s.w.settled(t.Context(), s.w.all()...),
		s.payers.count(), s.counts, strings.Join(takes, ", "))
}

// resident returns the bytes of memory that a process has in use; 0 if it has ended.
func resident(pid int) (bytes int64) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0
	}
	var size, pages int64
	if _, err := fmt.Sscan(string(b), &size, &pages); err != nil {
		return 0
	}
	return pages * int64(os.Getpagesize())
}

// occupied returns the bytes on disk of a directory's files. The database makes files longer than what is in them.
func occupied(t *testing.T, dir string) (bytes int64) {
	t.Helper()
	err := filepath.WalkDir(dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // the node has just deleted it
		}
		if info, err := e.Info(); err == nil {
			if s, ok := info.Sys().(*syscall.Stat_t); ok {
				bytes += s.Blocks * 512
			}
		}
		return nil
	})

	if err != nil {
		t.Fatal(err)
	}
	return bytes
}

// conclude checks the outcome.
func (s *soak) conclude(t *testing.T) {
	t.Helper()
	w, p := s.w, s.payers
	w.whole(t, w.all())
	eventually(t, endWait, func(ctx context.Context) string {
		if n := p.kept(ctx, t); n > 0 {
			return fmt.Sprintf("%d of %d acknowledged payments are not settled; %s", n, len(p.acks), p.last)
		}
		return ""
	})

	w.stop(t) // That ends the launcher's traffic. What it has left in the pools settles or expires.
	w.up(t, "--intents=0")
	s.drain(t)

	height, digest := w.agree(t, backWait)
	for _, o := range s.observers {
		if o != nil && o.process.running() {
			o.agrees(t)
			o.end(t)
		}
	}

	s.report(t, true)
	settled := w.history(t, height, digest)
	for _, a := range p.acks {
		if _, ok := settled[a.id]; !ok {
			t.Errorf("%s is settled and in no batch", a.id)
		}
	}
	t.Logf("%d acknowledged payments, all settled in %d heights; all nodes have the state %s", len(p.acks), height, digest)
	s.checkBalances(t, settled)

	for _, purse := range w.reserves(t).Purses {
		if purse.Tokens != purse.Available {
			t.Errorf("mint %s: the vault has %d units, want the %d of its entries", purse.Mint, purse.Tokens, purse.Available)
		}
	}

	w.stop(t)
	w.logs(t)
}

// drain waits until no height has settled for a while, and none is being decided.
func (s *soak) drain(t *testing.T) {
	t.Helper()

	const quiet = 10 * time.Second

	last, since := uint64(0), time.Now()

	eventually(t, endWait, func(ctx context.Context) string {
		if height := s.w.settled(ctx, s.w.all()...); height != last {
			last, since = height, time.Now()
		}

		if time.Since(since) < quiet {
			return "heights still settle; " + s.w.standing(ctx)
		}

		return ""
	})
}

// checkBalances holds the payers' balances at every node against their deposits and the payments that they have
// signed. Nobody else pays them.
func (s *soak) checkBalances(t *testing.T, settled map[intent.ID]intent.Key) {
	t.Helper()

	p, want := s.payers, map[intent.Key]uint64{}
	for _, k := range p.keys {
		want[public(k)] = p.deposited
	}

	for _, payment := range p.signed {
		id, err := payment.ID(s.w.file.Intents())
		if err != nil {
			t.Fatal(err)
		}

		if _, ok := settled[id]; ok {
			want[payment.From] -= payment.Amount + payment.Fee
			want[*payment.To] += payment.Amount
		}
	}

	for n, node := range s.w.nodes {
		for owner, units := range want {
			var got wire.Wallet

			s.w.fetch(t, n, "/api/wallets/"+owner.String(), &got)

			if len(got.Entries) != 1 || got.Entries[0].Balance != units {
				t.Errorf("%s at %s: got the entries %+v, want one with %d units", owner, node.Name, got.Entries, units)
			}
		}
	}
}
