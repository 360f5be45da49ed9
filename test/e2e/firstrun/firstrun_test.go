package firstrun

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/platform"
)

var (
	program = flag.String("program", "", "the paradox to run; the default is to build it")
	upFlags = flag.String("up", "", "further flags of paradox testnet up")
)

const (
	root = "../../.."
	// timeout bounds the whole test. It suits an emulator on a busy machine.
	timeout = 8 * time.Minute
	poll    = 100 * time.Millisecond
)

// A user types commands in a directory.
type user struct {
	t            *testing.T
	ctx          context.Context
	program, dir string
	home         string // home is that of the network.
	variables    map[string]string
}

func newUser(t *testing.T) *user {
	t.Helper()

	u := &user{t: t, program: *program, dir: t.TempDir(), variables: map[string]string{}}
	u.home = filepath.Join(u.dir, "Zoë's [demo]")

	if u.program == "" {
		u.program = filepath.Join(u.dir, "paradox.exe")

		build := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", u.program, root+"/cmd/paradox")
		if out, err := build.CombinedOutput(); err != nil {
			t.Fatalf("building the program: %v\n%s", err, out)
		}
	}

	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	t.Cleanup(u.awaitNodesEnd)
	u.ctx = ctx

	return u
}

func (u *user) check(err error) {
	u.t.Helper()

	if err != nil {
		u.t.Fatal(err)
	}
}

func (u *user) command(line string) *exec.Cmd {
	words := strings.Fields(os.Expand(line, func(name string) string { return u.variables[name] }))
	cmd := exec.CommandContext(u.ctx, u.program, words[1:]...)
	cmd.Dir = u.dir
	cmd.Env = append(os.Environ(), "PARADOX_HOME="+filepath.Join(u.home, "you"))

	return cmd
}

// types runs a line, which is a command or NAME=$(command), and returns its output.
func (u *user) types(line string) string {
	u.t.Helper()

	if name, inner, ok := strings.Cut(line, "=$("); ok {
		u.variables[name] = strings.TrimSpace(u.types(strings.TrimSuffix(inner, ")")))
		return ""
	}

	var complaint strings.Builder

	cmd := u.command(line)
	cmd.Stderr = &complaint

	out, err := cmd.Output()
	if err != nil {
		u.t.Fatalf("%s: got %v, want success\n%s%s", line, err, out, &complaint)
	}

	return string(out)
}

// A launcher is a running paradox testnet up.
type launcher struct {
	*exec.Cmd

	t     *testing.T
	lines <-chan string
}

func (u *user) launch(line string) *launcher {
	u.t.Helper()

	cmd := u.command(line)
	cmd.Args = append(cmd.Args, "--home", u.home)

	out, err := cmd.StderrPipe()
	u.check(err)

	cmd.Stdout = cmd.Stderr
	u.check(cmd.Start())
	u.t.Cleanup(func() { _ = cmd.Wait() }) // The test's context has ended it.

	l := &launcher{Cmd: cmd, t: u.t, lines: linesOf(out)}
	l.until(platform.Here.Export("PARADOX_HOME", filepath.Join(u.home, "you")))

	return l
}

// linesOf reads ahead, so that the launcher does not wait for the test. A pipe of Windows holds only 4 KiB.
func linesOf(r io.Reader) <-chan string {
	lines := make(chan string, 10_000)

	go func() {
		defer close(lines)

		for s := bufio.NewScanner(r); s.Scan(); {
			lines <- s.Text()
		}
	}()

	return lines
}

func (l *launcher) until(text string) {
	l.t.Helper()

	for line := range l.lines {
		if l.t.Log(line); strings.Contains(line, text) {
			return
		}
	}

	l.t.Fatalf("the launcher has ended, want it to say %q first", text)
}

func (u *user) lockOf(node string) string {
	return filepath.Join(u.home, "nodes", node, "data", "LOCK")
}

// kill kills the process whose number is in a node's lock file.
func (u *user) kill(node string) {
	u.t.Helper()

	text, err := os.ReadFile(u.lockOf(node))
	u.check(err)

	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	u.check(err)

	process, err := os.FindProcess(pid)
	u.check(err)
	u.check(errors.Join(process.Kill(), process.Release()))
}

// awaitNodesEnd waits until no node holds its lock.
func (u *user) awaitNodesEnd() {
	u.t.Helper()

	nodes, err := os.ReadDir(filepath.Join(u.home, "nodes"))
	u.check(err)

	late := time.Now().Add(time.Minute)
	ticks := time.Tick(poll)

	for _, node := range nodes {
		lock, err := os.Open(u.lockOf(node.Name()))
		u.check(err)

		for filelock.TryLock(lock) != nil {
			if now := <-ticks; now.After(late) {
				u.t.Errorf("%s still runs, want it to end with its launcher", node.Name())
				u.kill(node.Name())

				break
			}
		}

		u.check(filelock.Release(lock))
	}
}

func (u *user) expect(got, want string) {
	u.t.Helper()

	if !strings.Contains(got, want) {
		u.t.Fatalf("got\n%s\nwant %q in it", got, want)
	}
}

func TestTheReadmesNetworkPaysAndSurvivesKills(t *testing.T) {
	u := newUser(t)

	readme, err := os.ReadFile(root + "/README.md")
	u.check(err)

	lines := regexp.MustCompile(`(?m)^(\w+=\$\()?paradox [^\r\n]+`).FindAllString(string(readme), -1)
	up := lines[0]
	u.expect(up, "testnet up")

	network := u.launch(up + " " + *upFlags)
	printed := map[string]string{}

	for _, line := range lines[1:] {
		printed[line] = u.types(line)
	}

	throughPeers := lines[len(lines)-1]
	u.expect(throughPeers, "--node peers")
	u.expect(printed[throughPeers], "is settled")
	u.expect(printed["paradox wallet history"], "-30.1 TUSD")
	u.expect(string(readme), "`-30.1 TUSD`")
	u.expect(u.types("paradox withdraw 10 TUSD --yes"), "withdrew 10 TUSD")

	// Without two of the four members nothing is confirmed, so they must come back with their votes.
	for _, member := range []string{"member3", "member4"} {
		u.kill(member)
		network.until(member + " died")
	}

	u.types("paradox pay 2 TUSD $bob --wait confirmed --yes")

	u.check(network.Process.Kill())
	_, err = network.Process.Wait()
	u.check(err)
	u.awaitNodesEnd()

	network = u.launch(up + " --intents 0")
	u.types("paradox pay 4 TUSD $bob --wait settled --yes")
	u.expect(u.types("paradox balance --key bob.json"), "30.925 TUSD")

	if runtime.GOOS != "windows" { // There, Ctrl-C takes a console.
		u.check(network.Process.Signal(os.Interrupt))
		u.check(network.Wait())
	}
}
