package cli

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// A block is a fenced block of a page: commands as a reader would paste them.
type block struct {
	commands string
	stays    string // what it says once it is up, if it runs until it is stopped
	stops    bool   // what ran so far ends first
}

// blocks are the sh blocks of a page, each with the comment right before it.
func blocks(page string) (out []block) {
	fence := regexp.MustCompile("(?s)(?:<!-- ([^\n]*) -->\n)?```sh\n(.*?)```")
	for _, m := range fence.FindAllStringSubmatch(page, -1) {
		b := block{commands: m[2], stops: strings.Contains(m[1], "stops the one before")}
		if _, says, ok := strings.Cut(m[1], "runs until stopped; says: "); ok {
			b.stays = says
		}
		out = append(out, b)
	}
	return out
}

// A page is a quick start that is run from its first line to its last, as its reader would: a shell, and what runs until it is
// stopped in terminals of their own.
type page struct {
	file   string
	home   string   // of the reader's terminal
	env    []string // where the machine of the tests is another than the reader's
	blocks int      // at least; a page whose blocks are not found tells nothing
	says   []string
	differ *strings.Replacer // where the reader's text is another than the test's, such as ports; nil: nowhere
}

func TestTheWalletsQuickStart(t *testing.T) {
	t.Parallel()

	page{"wallet.md", "demo/you", nil, 12, []string{
		"5.998 TUSD left of 8 TUSD each day", "closing     48.4985 TUSD", "deposited 50 TUSD", "is settled",
		"memo: rent for May", "signer: ", "withdrew ", "settled in height 1",
	}, nil}.run(t)
}

// TestTheOperatorsQuickStart joins a test network by the address and hash that it prints.
func TestTheOperatorsQuickStart(t *testing.T) {
	t.Parallel()

	r := newReader(t, "TMPDIR="+t.TempDir())
	said := begin(t, r.shell(context.WithoutCancel(t.Context()), "exec paradox testnet up --intents 0")).until(" --hash ")
	m := regexp.MustCompile(`(?s)home: (\S+);.*--network (\S+) --hash (\w+)`).FindStringSubmatch(said)
	if m == nil {
		t.Fatalf("got\n%s\nwant a home, an address and a hash in it", said)
	}

	// Other programs may have the usual ports.
	env := []string{
		"NODE=" + m[2], "HASH=" + m[3], "PARADOX_CLOCK_NTP=,", "PARADOX_P2P_PUBLIC=false",
		"PARADOX_API_LISTEN=" + freeAddress(t), "PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0",
	}
	node := page{"operator.md", "mine", env, 5, []string{
		"has the hash that you gave", "member key", "ok    chain", "answers in", "in step with the network",
		"this node     observer", "healthy", "4 of 4 other members", "api.listen", "deposited 50 TUSD", "is settled",
	}, nil}.run(t)

	calm(t, node.said.String())
	logs, err := filepath.Glob(filepath.Join(m[1], "logs", "*.log"))
	if err != nil || len(logs) != 5 {
		t.Fatalf("%d logs of the network, %v; want 5", len(logs), err)
	}
	for _, path := range logs {
		b, err := os.ReadFile(path)
		must(t, err)
		calm(t, string(b))
	}
}

func TestTheAuditorsQuickStart(t *testing.T) {
	needs.Program(t, "curl", "curl")
	t.Parallel()

	page{"auditor.md", "demo/you", nil, 7, []string{"closing  ", "re-executed from 1", "all as computed here", "batch.car: ", "INSOLVENT"}, nil}.run(t)
}

// run gives the last process that runs until it is stopped.
func (p page) run(t *testing.T) *process {
	needs.Time(t)
	needs.Unix(t)

	b, err := os.ReadFile("../docs/" + p.file)
	must(t, err)
	text := string(b)
	if p.differ != nil {
		text = p.differ.Replace(text)
	}

	dir := t.TempDir()
	bin := filepath.Join(dir, "bin")
	must(t, os.Mkdir(bin, 0o700))
	must(t, os.Symlink(self(t), filepath.Join(bin, "paradox")))
	env := append(os.Environ(), asParadox+"=1", "PATH="+bin+":"+os.Getenv("PATH"))
	shell := func(commands string) *exec.Cmd {
		cmd := exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-c", commands)
		cmd.Dir, cmd.Env = dir, append(env, p.env...)
		return cmd
	}

	var other *process // what was started last in a terminal of its own
	var typed, said strings.Builder
	// One shell for all blocks, since they share variables; a block that must run beside them ends the part before it.
	run := func() {
		out, err := shell("set -eu\n" + typed.String()).CombinedOutput()
		said.Write(out)
		if err != nil {
			t.Fatalf("%v after:\n%s", err, said.String())
		}
	}

	list := blocks(text)
	if len(list) < p.blocks {
		t.Fatalf("%s has %d blocks of commands, want %d or more", p.file, len(list), p.blocks)
	}
	for _, b := range list {
		if b.stays == "" {
			typed.WriteString(b.commands)
			continue
		}

		run()
		typed.Reset()
		typed.WriteString("export PARADOX_HOME=$PWD/" + p.home + "\n") // that terminal still has it
		if b.stops {
			other.stop()
		}
		other = begin(t, shell("exec "+strings.TrimSpace(b.commands)))
		other.until(b.stays)
	}

	run()
	for _, want := range p.says {
		if !strings.Contains(said.String(), want) {
			t.Errorf("got\n%s\nwant %q in it", said.String(), want)
		}
	}
	return other
}
