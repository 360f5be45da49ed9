//go:build upgrade && linux

package years

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet"
	"github.com/phantom-paradox/paradox/wire"
)

var (
	current = flag.String("paradox", "", "the binary of the checkout")
	release = flag.String("release", "", "the binary of release 0.8.0")
)

const (
	memberHome = "net/nodes/member1"
	// timeout bounds each wait. The longest takes some 20 s of processor time.
	timeout = 4 * time.Minute
)

// A net is a testnet of one member, in which the wallets anna and shop have funds.
type net struct {
	tb         testing.TB
	dir        string
	file       *network.File
	api, admin string
	shop       string
	payments   int

	chain, member *process
}

func (n *net) must(errs ...error) {
	n.tb.Helper()

	if err := errors.Join(errs...); err != nil {
		n.tb.Fatal(err)
	}
}

func (n *net) path(parts ...string) string { return filepath.Join(n.dir, filepath.Join(parts...)) }

func (n *net) read(name string) []byte {
	data, err := os.ReadFile(n.path(name))
	n.must(err)

	return data
}

func (n *net) write(name, text string) { n.must(os.WriteFile(n.path(name), []byte(text), 0o600)) }

func (n *net) freeAddress() string {
	ports, err := testnet.FreePorts(n.tb.Context(), 1)
	n.must(err)

	return fmt.Sprint("127.0.0.1:", ports[0])
}

// found returns a stopped net whose homes a binary has created.
func found(tb testing.TB, binary string, flags ...string) *net {
	tb.Helper()

	n := &net{tb: tb, dir: tb.TempDir()}
	n.run(binary, "testnet up --home net --members 1 --observers 0 --intents 3 --once "+strings.Join(flags, " "))

	var settings struct{ Nodes []struct{ API string } }

	file, err := network.Parse(n.read("net/network.json"))
	n.must(err, json.Unmarshal(n.read("net/testnet.json"), &settings))

	n.file = file
	n.api = "http://" + settings.Nodes[0].API
	n.admin = n.freeAddress()
	n.run(binary, "config set admin.listen "+n.admin+" --home "+memberHome)
	n.up(binary, "")

	for _, key := range []string{"anna.json", "shop.json"} {
		n.run(binary, "wallet new --key "+key)
		n.shop = n.run(binary, "wallet address --key "+key)
		n.run(binary, "testnet fund --home net "+n.shop)
		n.run(binary, "wallet deposit 500 TUSD --yes --key "+key)
	}

	n.pay()
	n.down()

	return n
}

func (n *net) command(binary, line string) *exec.Cmd {
	cmd := exec.CommandContext(n.tb.Context(), binary, strings.Fields(line)...)
	cmd.Dir = n.dir
	cmd.Env = []string{"HOME=" + n.dir, "TMPDIR=" + n.dir, "PARADOX_HOME=" + n.path("net/you"), "PARADOX_P2P_MDNS=false"}

	return cmd
}

// run returns the output of a command line that must succeed.
func (n *net) run(binary, line string) string {
	n.tb.Helper()

	out, err := n.command(binary, line).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		n.tb.Fatalf("paradox %s: got %v, want success\n%s%s", line, err, out, exit.Stderr)
	}

	n.must(err)

	return strings.TrimSpace(string(out))
}

// payLine returns the command line of a payment to the shop.
func (n *net) payLine(number int) string {
	return fmt.Sprintf("pay 1 TUSD %s --reference order-%d --key anna.json --wait settled --yes --json", n.shop, number)
}

// pay returns the id of a new payment once it has a receipt, which takes the member's vote.
func (n *net) pay() string {
	n.tb.Helper()

	var paid struct{ ID string }

	n.payments++
	n.must(json.Unmarshal([]byte(n.run(*current, n.payLine(n.payments))), &paid))

	return paid.ID
}

// A process runs until it is stopped, or the test ends.
type process struct {
	cmd   *exec.Cmd
	log   string
	ended chan struct{}
}

func (n *net) start(binary, line string) *process {
	log, err := os.Create(filepath.Join(n.tb.TempDir(), "log"))
	n.must(err)

	p := &process{cmd: n.command(binary, line), log: log.Name(), ended: make(chan struct{})}
	p.cmd.Stdout = log
	p.cmd.Stderr = log
	n.must(p.cmd.Start(), log.Close())

	go func() {
		_ = p.cmd.Wait() // Many are killed.

		close(p.ended)
	}()

	n.tb.Cleanup(func() { <-p.ended })

	return p
}

func (p *process) said() string {
	text, _ := os.ReadFile(p.log)

	return string(text)
}

func (p *process) stop(how os.Signal) {
	_ = p.cmd.Process.Signal(how) // It may have ended.

	<-p.ended
}

// until polls a condition for as long as a process runs.
func (n *net) until(p *process, what string, holds func() bool) {
	n.tb.Helper()

	late := time.After(timeout)

	for poll := time.Tick(10 * time.Millisecond); !holds(); {
		select {
		case <-p.ended:
			if !holds() {
				n.tb.Fatalf("%s: got %s, want %s\n%.5000s", p.cmd, p.cmd.ProcessState, what, p.said())
			}
		case <-late:
			n.tb.Fatalf("%s: want %s within %s; %+v\n%.5000s", p.cmd, what, timeout, n.disk(), p.said())
		case <-poll:
		}
	}
}

func (n *net) awaitLog(p *process, text string) {
	n.tb.Helper()
	n.until(p, text, func() bool { return strings.Contains(p.said(), text) })
}

func (n *net) awaitAnswer(p *process, url, text string) {
	n.tb.Helper()
	n.until(p, text+" from "+url, func() bool { return strings.Contains(n.get(url), text) })
}

// get returns the body of an answer, or nothing if none comes.
func (n *net) get(url string) string {
	request, err := http.NewRequestWithContext(n.tb.Context(), http.MethodGet, url, nil)
	n.must(err)

	answer, err := (&http.Client{Timeout: timeout}).Do(request)
	if err != nil {
		return ""
	}
	defer answer.Body.Close()

	body, _ := io.ReadAll(answer.Body)

	return string(body)
}

// disk returns the member's check of that name.
func (n *net) disk() wire.Check {
	var health wire.Health

	_ = json.Unmarshal([]byte(n.get(n.api+"/health")), &health) // The member may be starting.

	for _, c := range health.Checks {
		if c.Name == "disk" {
			return c
		}
	}

	return wire.Check{}
}

func (n *net) startChain() {
	n.chain = n.start(*current, "testnet chain --home net")
	n.awaitLog(n.chain, "no node runs")
}

func (n *net) startMember(binary, flags string) {
	n.member = n.start(binary, "run --home "+memberHome+" "+flags)
}

func (n *net) awaitSynced() {
	n.tb.Helper()
	n.awaitAnswer(n.member, n.api+"/api/status", `"synced":true`)
}

func (n *net) up(binary, flags string) {
	n.tb.Helper()
	n.startChain()
	n.startMember(binary, flags)
	n.awaitSynced()
}

func (n *net) down() {
	n.member.stop(os.Interrupt)
	n.chain.stop(os.Interrupt)
}

// replace makes one directory a copy of another.
func (n *net) replace(to, from string) {
	n.must(os.RemoveAll(n.path(to)))
	n.run("cp", "-a "+from+" "+to)
}

// newHome makes a home whose node stays on the loopback, and returns the address of its API.
func (n *net) newHome(name string) string {
	const settings = `network = %q
api.listen = %q
p2p.listen = ["/ip4/127.0.0.1/tcp/0"]
p2p.public = false
clock.ntp = []
`

	address := n.freeAddress()
	n.must(os.MkdirAll(n.path(name), 0o700))
	n.write(name+"/config.toml", fmt.Sprintf(settings, n.path("net/network.json"), address))

	return "http://" + address
}
