//go:build linux && upgrade

package cli

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// releasedBinary builds the last release from the git history.
func releasedBinary(t *testing.T) string {
	t.Helper()

	build := exec.CommandContext(t.Context(), "../.ci/released")
	build.Stderr = os.Stderr

	dir, err := build.Output()
	must(t, err)

	return filepath.Join(strings.TrimSpace(string(dir)), "bin", "paradox")
}

// A venue is where a testnet lives. The methods with a result return the line with which friends join.
type venue interface {
	found() string
	upgrade()
	updateWrongly()
	update()
	move() string
	restore(file string) string
	reset() string
	// command returns the command line that admits, removes or backs up.
	command(words string) string
}

// twice types commands two times, and returns what they have said.
func (r *reader) twice(commands string) string {
	r.t.Helper()

	before := r.said.Len()
	r.types(commands + "\n" + commands)
	return r.said.String()[before:]
}

// isRefused types a command twice, which must exit with a code and say a text each time.
func (r *reader) isRefused(code int, text, command string) string {
	r.t.Helper()

	said := r.twice(command + " || echo exit $?.")
	if strings.Count(said, fmt.Sprintf("exit %d.", code)) != 2 || strings.Count(said, text) < 2 {
		r.t.Fatalf("%s: got\n%s\nwant exit %d and %q, twice", command, said, code, text)
	}
	return said
}

const (
	betterFaucet = " --faucet-units=77"
	guideFlags   = " --name=garden --window=2s --prompt-sessions"
)

// A server is a venue on the host's own machine.
type server struct {
	*reader

	launcher         *process
	home, host, port string
}

func (s *server) line(program, flags string) string {
	return fmt.Sprintf("%s testnet up --home %s --public %s --port %s%s", program, s.home, s.host, s.port, flags)
}

func (s *server) up(program, flags string) string {
	for range 2 {
		if s.launcher != nil {
			s.launcher.stop()
		}

		s.launcher = s.opens(s.line(program, flags), "the network stays up")
	}
	return joinLines.FindStringSubmatch(s.launcher.said.String())[1]
}

func (s *server) command(words string) string {
	return "paradox testnet " + words + " --home " + s.home
}
func (s *server) found() string { return s.up("$RELEASED", "") }
func (s *server) upgrade()      { s.up("paradox", "") }
func (s *server) update()       { s.up("paradox", betterFaucet) }

func (s *server) updateWrongly() {
	s.launcher.stop()
	s.isRefused(exitUsage, "leave the flag out", s.line("paradox", " --window=7s"))
	s.up("paradox", "")
}

func (s *server) move() string {
	s.host = "127.0.61.2"
	return s.up("paradox", "")
}

func (s *server) restore(file string) string {
	s.home = "restored"
	s.twice(s.command("restore " + file + " --passphrase-file pass"))
	return s.up("paradox", "")
}

func (s *server) reset() string {
	s.home = "second"
	return s.up("paradox", guideFlags)
}

// A lease is a venue on paradox akash practice, which runs the program at ./image for any image.
type lease struct{ *reader }

const deployLine = "paradox akash deploy testnet.yaml --window 1ns --yes"

func (l lease) write(program, tag, flags string) {
	l.twice(program + " akash sdl --testnet --image registry.example.com/paradox:" + tag + flags + " > testnet.yaml")
}

func (l lease) joinLine() string {
	said := l.twice("paradox akash status")
	if strings.Contains(said, "other addresses") {
		l.t.Errorf("got\n%s\nwant no warning of the addresses", said)
	}
	return joinLines.FindStringSubmatch(said)[1]
}

func (lease) command(words string) string { return "paradox akash " + words }

func (l lease) found() string {
	l.types(`ln -sf "$RELEASED" image`)
	l.write("$RELEASED", "last", "")
	l.twice(strings.Replace(deployLine, "paradox", "$RELEASED", 1))
	return l.joinLine()
}

func (l lease) upgrade() {
	// This image stands for a release that lacks the flag.
	l.types(`rm image; printf '#!/bin/sh\n"%s" "$@" | grep -v -e --faucet-units\n' "$RELEASED" > image; chmod +x image`)
	l.write("paradox", "last", betterFaucet)
	l.isRefused(exitUsage, "name a newer image", deployLine)
	l.types("ln -sf bin/paradox image")
	l.write("paradox", "new", "")
	l.twice(deployLine)
}

func (l lease) updateWrongly() {
	l.write("paradox", "new", " --window=7s")
	l.isRefused(exitUsage, "leave the flag out", deployLine+" --dry-run")
	l.isRefused(exitUsage, "leave the flag out", deployLine)
	l.write("paradox", "new", "")
	l.twice(deployLine)
}

func (l lease) update() {
	l.write("paradox", "new", betterFaucet)
	l.twice(deployLine)
}

func (l lease) move() string {
	l.isRefused(exitUsage, "`paradox akash backup` and", l.command("move out moved --seal pass --yes"))
	l.types(l.command("backup moved --seal pass"))
	return l.restore("moved")
}

func (l lease) replace(flags string) {
	l.types("paradox akash close --yes")
	l.write("paradox", "new", flags)
	l.twice(deployLine)
}

func (l lease) restore(file string) string {
	l.replace(" --await-keys")
	l.twice(l.command("restore " + file + " --passphrase-file pass"))
	return l.joinLine()
}

func (l lease) reset() string {
	l.replace(guideFlags)
	return l.joinLine()
}

func TestTheLifeOfAPublicTestnet(t *testing.T) {
	released := "RELEASED=" + releasedBinary(t)

	t.Run("on a host", func(t *testing.T) {
		_, port, _ := net.SplitHostPort(freeAddress(t))
		host := newReader(t, released)
		live(t, host, &server{reader: host, home: "demo", host: "127.0.61.1", port: port}, released)
	})

	t.Run("on Akash", func(t *testing.T) {
		address := freeAddress(t)
		host := newReader(t, released, "PARADOX_AKASH_API=http://"+address, "PARADOX_AKASH_KEY=practice-key",
			"PARADOX_HOME="+t.TempDir(), "TMPDIR="+t.TempDir())
		host.types("cp bin/paradox image")
		host.opens("./image akash practice --listen "+address, "answers at")
		live(t, host, lease{host}, released)
	})
}

// A guest is a friend with a node and two wallets.
type guest struct {
	*reader

	node     *process
	line     string
	payments int
}

// runs restarts the node with a line, unless it runs that one.
func (g *guest) runs(line string) {
	if line == g.line {
		return
	}

	for range 2 {
		g.leaves()
		g.node = g.opens(line, "the HTTP API and the status page")
	}

	g.line = line
}

func (g *guest) leaves() {
	if g.node != nil {
		g.node.stop()
	}

	g.line = ""
}

func (g *guest) deposits(faucet string) {
	g.types(`for key in anna ben; do
		paradox wallet fund ` + faucet + ` --key $key.json
		paradox deposit 50 TUSD --key $key.json --yes
		until paradox history --key $key.json | grep deposit; do sleep 1; done
	done`)
}

// pays settles a payment, through the guest's own node if that runs.
func (g *guest) pays(after string) {
	g.t.Helper()
	g.t.Log("a payment after the testnet was", after)
	g.types("until paradox balance --key anna.json; do sleep 1; done")
	if g.line != "" {
		g.types("until paradox status; do sleep 1; done")
	}

	g.payments++
	g.twice(fmt.Sprintf("paradox pay 1 TUSD $(paradox wallet address --key ben.json) --key anna.json "+
		"--reference step-%d --wait settled --yes", g.payments))
}

func live(t *testing.T, host *reader, v venue, released string) {
	host.types("umask 077; echo a long passphrase > pass")

	line := v.found()
	address := func(line string) string { return strings.Fields(line)[4] }
	friend := &guest{reader: newFriend(t, released, "PARADOX_IPFS_GATEWAYS=,")}
	friend.runs(strings.Replace(line, "paradox", "$RELEASED", 1))
	friend.types("paradox wallet new --key anna.json; paradox wallet new --key ben.json")
	friend.deposits(address(line))
	friend.pays("founded")

	friend.asks("testnet")
	host.twice(v.command("admit " + friend.asks("testnet")))
	friend.pays("joined")

	v.upgrade()
	friend.runs(line)
	friend.pays("upgraded")

	v.updateWrongly()
	friend.pays("updated with a wrong file")

	v.update()
	friend.types("paradox wallet new; paradox wallet fund")
	friend.hasSaid("77 TUSD")
	friend.pays("updated with a right file")

	line = v.move()
	friend.isRefused(exitUnreachable, "if its host has a new line, run that", "paradox balance")
	friend.runs(line)
	friend.pays("moved")

	host.twice("rm -f backup; " + v.command("backup backup --seal pass"))
	friend.pays("backed up")

	friend.leaves()
	friend.pays("left by a friend")
	host.twice(v.command("remove bob"))
	friend.runs(line)
	friend.pays("rid of a member")

	line = v.restore("backup")
	friend.runs(line)
	friend.pays("restored")
	friend.types("paradox balance --key ben.json | grep '57 TUSD'") // The three payments after the backup are undone.

	// The friend is a member again, and its new vote log keeps it silent for a height.
	friend.types(`until paradox status --json | grep '"voting":"voting"'; do
		paradox pay 0.01 TUSD $(paradox wallet address --key ben.json) --key anna.json --wait settled --yes
	done`)

	next := v.reset()
	if address(next) == address(line) {
		friend.node.until("has been reset")
		friend.isRefused(exitUnhealthy, "has been reset", "paradox health")
		friend.isRefused(exitUsage, "has been reset", "paradox balance")
	} else {
		friend.types("until { paradox health --json || true; } | grep 'has been reset'; do sleep 1; done")
		friend.types("{ paradox balance --key anna.json --json 2>&1 || true; } | grep 'has been reset'")
	}

	friend.leaves()

	remedy := regexp.MustCompile("`(--home (.*))`").FindStringSubmatch(friend.isRefused(exitUsage, "has been reset", next))
	friend.runs(next + " " + remedy[1])
	friend.env = append(friend.env, "PARADOX_HOME="+remedy[2])
	friend.deposits("")
	friend.pays("reset")
}
