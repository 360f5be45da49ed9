//go:build hostile

// A measurement of a network under attack, which `make hostile` runs: it needs both processors of a small machine for itself.

package testnet

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ipfs/go-cid"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/test/e2e/hostile"
	"github.com/phantom-paradox/paradox/testnet/traffic"
)

const (
	hostileTime  = 15 * time.Minute
	eachHostile  = 5  // peers of each kind: 45 in all
	honestPays   = 20 // payments, one after the other, in peace and under attack
	payTime      = time.Minute
	allActive    = time.Minute // until peers of each kind have done something
	memoryBound  = 400 << 20   // bytes of a member
	newestBlocks = 16
)

// init makes the test's binary a group of hostile peers where the test has started it as such.
func init() {
	if os.Getenv(role) == "hostile" {
		if err := besiege(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// orders has what a group of hostile peers is told on its standard input, which stays open while it attacks.
type orders struct {
	Network string               `json:"network"` // the network file
	Node    string               `json:"node"`    // whose API names the newest blocks
	Wallets []ed25519.PrivateKey `json:"wallets"`
	Kinds   []hostile.Kind       `json:"kinds"`
}

// besiege attacks until its input ends, and then prints what was done. A line says when peers of each kind have begun.
func besiege(in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	r := bufio.NewReader(in)
	line, err := r.ReadBytes('\n')
	if err != nil {
		return err
	}

	var o orders
	if err := json.Unmarshal(line, &o); err != nil {
		return err
	}
	text, err := os.ReadFile(o.Network)
	if err != nil {
		return err
	}
	file, err := network.Parse(text)
	if err != nil {
		return err
	}

	node, err := client.New(o.Node)
	if err != nil {
		return err
	}
	defer node.Close()

	g, err := hostile.Attack(ctx, hostile.GroupConfig{
		File: file, Wallets: o.Wallets, Kinds: o.Kinds, Each: eachHostile, Blocks: func(ctx context.Context) []cid.Cid { return blocks(ctx, node) },
	})
	if err != nil {
		return err
	}

	idle := func(d hostile.Deeds) bool { return d.Done == 0 }
	for end := time.Now().Add(allActive); slices.ContainsFunc(g.Deeds(), idle) && time.Now().Before(end); {
		<-time.After(tick)
	}
	fmt.Fprintln(out, "attacking")
	_, _ = io.Copy(io.Discard, r)

	if err := json.NewEncoder(out).Encode(g.Deeds()); err != nil {
		return err
	}
	return g.Close()
}

// blocks returns the newest batches.
func blocks(ctx context.Context, node *client.Client) (list []cid.Cid) {
	status, err := node.Status(ctx)
	if err != nil {
		return nil
	}
	for h := status.Height; h > 0 && len(list) < newestBlocks; h-- {
		if r, err := node.Round(ctx, h); err == nil {
			if c, err := cid.Decode(r.Header.Batch); err == nil {
				list = append(list, c)
			}
		}
	}
	return list
}

// Four members are attacked by 45 peers, five of every kind that a stranger can be. Honest payments settle, no member
// is lost, and memory has a bound.
// With -v it prints the figures of docs/performance.md; HOSTILE_KINDS=1 adds each kind alone.
func TestHonestPaymentsSettleAmongHostilePeers(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), hostileTime)
	defer cancel()
	var out bytes.Buffer
	o := upOptions(asNodes(t), filepath.Join(t.TempDir(), "home"), 1)
	o.Observers, o.Out = 0, &out

	o.ended = func(ctx context.Context, r *running, _ *driver) error {
		people := r.settings.wallets().Traders
		s := &siege{t: t, running: r, from: people[0], to: people[1], rich: people[2:]}
		quiet := s.pay(ctx)
		quiet.log("in peace")

		hoarders := s.rich[eachHostile:]
		s.hoard(ctx, hoarders)
		s.pay(ctx).log(fmt.Sprintf("beside %d wallets whose intents rest", len(hoarders)))

		if os.Getenv("HOSTILE_KINDS") != "" {
			for _, k := range hostile.Kinds() {
				s.among(ctx, k)
			}
		}

		under := s.among(ctx, hostile.Kinds()...)
		if under.memory > memoryBound {
			t.Errorf("a member uses %d MB, want at most %d", under.memory>>20, memoryBound>>20)
		}
		return nil
	}
	if _, err := Up(ctx, o); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	if strings.Contains(out.String(), "died") {
		t.Errorf("a member died:\n%s", &out)
	}
}

// A siege is a network, two honest wallets, and those of attackers.
type siege struct {
	*running
	t        *testing.T
	from, to traffic.Wallet
	rich     []traffic.Wallet
}

// among has honest wallets pay while peers of these kinds attack. The peers run in a process of their own, with what the others leave of the
// processors: strangers have machines of their own, and their work is not the members'.
func (s *siege) among(ctx context.Context, kinds ...hostile.Kind) *measure {
	s.t.Helper()
	o := orders{Network: filepath.Join(s.o.Home, networkFile), Node: "http://" + s.settings.Nodes[0].API, Kinds: kinds}
	for _, w := range s.rich {
		o.Wallets = append(o.Wallets, w.Key)
	}
	line, err := json.Marshal(o)
	if err != nil {
		s.t.Fatal(err)
	}

	self, err := os.Executable()
	if err != nil {
		s.t.Fatal(err)
	}
	c := exec.CommandContext(ctx, "nice", "-n", "19", self)
	c.Env, c.Stderr = append(os.Environ(), role+"=hostile"), os.Stderr
	in, _ := c.StdinPipe()
	pipe, _ := c.StdoutPipe()
	if err := c.Start(); err != nil {
		s.t.Fatal(err)
	}

	out := bufio.NewReader(pipe)
	fmt.Fprintf(in, "%s\n", line)
	if begun, err := out.ReadString('\n'); err != nil {
		s.t.Fatalf("the hostile peers have not begun: %q, %v", begun, err)
	}

	under := s.pay(ctx)
	s.admitsNewcomers(ctx)
	_ = in.Close()
	var done []hostile.Deeds
	if err := json.NewDecoder(out).Decode(&done); err != nil {
		s.t.Fatal(err)
	}
	if err := c.Wait(); err != nil {
		s.t.Fatal(err)
	}

	under.log(fmt.Sprintf("among %d hostile peers", eachHostile*len(kinds)))
	for _, d := range done {
		s.t.Logf("    %-15s %7d done, %7d refused: %s", d.Kind, d.Done, d.Refused, d.Why)
		if d.Done == 0 {
			s.t.Errorf("peers of the kind %q have done nothing, want an attack: %s", d.Kind, d.Why)
		}
	}
	return under
}

// admitsNewcomers checks that a new node completes its handshake with each member, and that a new wallet is served.
func (s *siege) admitsNewcomers(ctx context.Context) {
	s.t.Helper()
	probes, err := p2p.Probe(ctx, s.file.Prefix(), "newcomer", s.file.Bootstrap)
	for _, p := range probes {
		err = errors.Join(err, p.Err)
	}
	if err != nil {
		s.t.Errorf("a new node: got %v, want it connected", err)
	}

	wallet, err := peers.Connect(ctx, s.file)
	if err != nil {
		s.t.Fatalf("a new wallet: got %v, want it connected", err)
	}
	defer wallet.Close()
	if _, err := wallet.Client().Wallet(ctx, s.from.Public()); err != nil {
		s.t.Errorf("a new wallet: got %v, want its balance", err)
	}
}

// A measure is what honest wallets and operators see.
type measure struct {
	t       *testing.T
	settled []time.Duration // of each payment, from hand-in, the shortest first
	views   uint32          // that heights took beyond their first
	memory  uint64          // bytes of the largest member
	busy    float64         // processors that the members use together
}

func (m *measure) median() time.Duration { return m.settled[len(m.settled)/2] }

func (m *measure) log(when string) {
	m.t.Logf("%s: settled after %s (median) and %s (longest), %d views lost, %d MB in the largest member, %.2f processors", when,
		m.median().Round(time.Millisecond), m.settled[len(m.settled)-1].Round(time.Millisecond), m.views, m.memory>>20, m.busy)
}

// pay hands in payments at the members in turn, each when the one before has settled.
func (s *siege) pay(ctx context.Context) *measure {
	s.t.Helper()
	m := &measure{t: s.t}
	start, used := time.Now(), s.used()
	for n := range honestPays {
		began := time.Now()
		height, err := s.payOnce(ctx, s.nodes[n%len(s.nodes)])
		if err != nil {
			s.t.Fatalf("payment %d: got %v, want it settled", n, err)
		}
		m.settled = append(m.settled, time.Since(began))

		r, err := s.nodes[n%len(s.nodes)].Round(ctx, height)
		if err != nil {
			s.t.Fatal(err)
		}
		m.views += r.Header.View
	}

	m.busy = (s.used() - used).Seconds() / time.Since(start).Seconds()
	for n := range s.nodes {
		m.memory = max(m.memory, resident(s.t, s.supervisor.PID(n)))
	}
	slices.Sort(m.settled)
	return m
}

func (s *siege) payOnce(ctx context.Context, node *client.Client) (height uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, payTime)
	defer cancel()
	net, from := s.file.Intents(), s.from.Public()
	nonce, err := node.Nonce(ctx, from, from)
	if err != nil {
		return 0, err
	}

	b := &draft.Builder{From: from, Signer: from, Nonce: nonce.Next, Now: time.Now()}
	made, err := b.Pay(net, "1", net.Mints[0].Symbol, s.to.Public().String())
	if err != nil {
		return 0, err
	}
	signed, err := intent.Sign(s.from.Key, net, *made)
	if err != nil {
		return 0, err
	}

	got, err := node.Submit(ctx, []*intent.Signed{signed})
	if err != nil {
		return 0, err
	}
	if got[0].ID == nil {
		return 0, fmt.Errorf("refused: %s", got[0].Detail)
	}
	is, err := node.Await(ctx, *got[0].ID, client.Settled)
	if err != nil || is.State != client.Settled {
		return 0, fmt.Errorf("got %+v, %w", is, err)
	}
	return is.Accepted.Height, nil
}

// proc reads numbers of a process from a file under /proc, after skipping so many.
func proc(t *testing.T, pid int, file string, skip, count int) []uint64 {
	t.Helper()
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	if err != nil {
		t.Fatal(err)
	}
	fields := strings.Fields(string(text))[skip:]
	out := make([]uint64, count)
	for i := range out {
		if _, err := fmt.Sscan(fields[i], &out[i]); err != nil {
			t.Fatal(err)
		}
	}
	return out
}

// resident returns the bytes that a process holds in memory.
func resident(t *testing.T, pid int) uint64 {
	t.Helper()
	return proc(t, pid, "statm", 1, 1)[0] * uint64(os.Getpagesize())
}

// used returns the processor time of all members until now.
func (s *siege) used() (sum time.Duration) {
	const ticksPerSecond = 100 // USER_HZ, the same on all systems that Go runs on
	for n := range s.nodes {
		times := proc(s.t, s.supervisor.PID(n), "stat", 13, 2)
		sum += time.Duration(times[0]+times[1]) * time.Second / ticksPerSecond
	}
	return sum
}
