package cli

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
)

// A leaver is a shell with the files of a node that has moved out.
type leaver struct {
	*shell
	network, old, pass, backup, moved string
}

func newLeaver(t *testing.T) leaver {
	t.Helper()
	s := newShell(t)
	at := func(name string) string { return filepath.Join(s.home, name) }
	l := leaver{s, s.networkFile(), at("old"), at("pass"), at("backup"), at("node.move")}
	s.env = []string{"PARADOX_NETWORK=" + l.network}

	must(t, os.WriteFile(l.pass, []byte("some words\n"), 0o600))
	s.expect(exitOK, "", "keys", "new", "--home", l.old)
	text := s.expect(exitOK, "", "keys", "backup", "--home", l.old, "--seal", l.pass)
	must(t, os.WriteFile(l.backup, []byte(text), 0o600))
	s.expect(exitOK, "", "move", "out", l.moved, "--home", l.old, "--seal", l.pass, "--yes")
	return l
}

func TestKeysWithoutAVoteLogDoNotInheritAWaiver(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)
	home := filepath.Join(l.home, "new")
	l.expect(exitOK, "", "move", "in", l.moved, "--home", home, "--passphrase-file", l.pass)
	must(t, os.RemoveAll(filepath.Join(home, "keys"))) // It was killed before its last step.

	l.expect(exitOK, "", "keys", "restore", l.backup, "--home", home, "--passphrase-file", l.pass)
	_, loss, err := records.Silence(filepath.Join(home, "data"))
	if err != nil || loss.Reason == "" || loss.Waiver != records.NoWaiver {
		t.Errorf("got the loss %+v, %v, want one without a waiver", loss, err)
	}
}

func TestWhatAKilledMoveOutLeavesIsNoMove(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)
	whole, err := os.ReadFile(l.moved)
	must(t, err)

	const advice = "run `paradox move out` again"

	keysEnd := bytes.Index(whole, []byte(movefile.Magic))
	for _, end := range []int{0, 5, keysEnd + 5, len(whole) - 1, keysEnd} {
		must(t, os.WriteFile(filepath.Join(l.home, "cut"), whole[:end], 0o600))

		l.in = string(whole[:end])
		for _, line := range []string{"move in ./cut", "move in - --without-history", "akash move in ./cut"} {
			l.expect(exitUsage, advice, l.words("%s --home ./new --passphrase-file ./pass", line)...)
		}
	}

	l.expect(exitOK, "The keys of", l.words("move in ./node.move --home ./new --passphrase-file ./pass")...)
	l.expect(exitOK, "The keys of", l.words("keys restore ./cut --home ./last-resort --passphrase-file ./pass")...)
}

// A copyingWriter copies a home when a command reports its result. The copy is what a kill then leaves.
type copyingWriter struct{ from, to string }

func (w copyingWriter) Write(p []byte) (int, error) {
	return len(p), filepath.Walk(w.from, func(path string, info os.FileInfo, err error) error {
		if err != nil {
			return err
		}
		to := w.to + path[len(w.from):]
		if info.IsDir() {
			return os.MkdirAll(to, 0o700)
		}
		b, err := os.ReadFile(path)
		return errors.Join(err, os.WriteFile(to, b, 0o600))
	})
}

func TestOnlyTheKilledCommandGoesOnOnceTheKeysAreThere(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)
	newer := filepath.Join(l.home, "newer.move")
	l.expect(exitOK, "", "move", "out", newer, "--home", l.old, "--seal", l.pass, "--yes")
	commands := map[string][]string{
		"init":       {"init", "--network", l.network},
		"other init": {"init", "--network", l.network, "--bootstrap", "/dnsaddr/example.com"},
		"restore":    {"keys", "restore", l.backup, "--passphrase-file", l.pass},
		"move":       {"move", "in", l.moved, "--passphrase-file", l.pass},
		"newer move": {"move", "in", newer, "--passphrase-file", l.pass},
	}

	for _, name := range []string{"init", "restore", "move"} {
		finished, killed := filepath.Join(l.home, name), filepath.Join(l.home, name+"-killed")
		var said bytes.Buffer
		a := &app{out: copyingWriter{finished, killed}, err: &said, environ: l.env, userDir: l.home}
		if code := execute(t.Context(), a, append(commands[name], "--home", finished)); code != exitOK {
			t.Fatalf("%s: got exit %d, want 0: %s", name, code, &said)
		}
		l.expect(5, "take another", append(commands[name], "--home", finished)...)

		for other, args := range commands {
			if other != name {
				l.expect(5, "take another", append(args, "--home", killed)...)
			}
		}
		l.expect(exitOK, killed, append(commands[name], "--home", killed)...)
		l.expect(exitOK, l.expect(exitOK, "", "keys", "show", "--home", finished), "keys", "show", "--home", killed)
		l.expect(5, "take another", append(commands[name], "--home", killed)...)
	}
}

// startMove starts a `move in` that has read all but the last byte of the file. finish sends that byte or breaks off,
// and returns the exit code.
func (l leaver) startMove(home string, out io.Writer) (finish func(whole bool) int) {
	file, err := os.ReadFile(l.moved)
	must(l.t, err)

	in, sender := io.Pipe()
	code := make(chan int, 1)

	go func() {
		defer in.Close()

		a := &app{in: in, out: out, err: io.Discard, environ: l.env, userDir: l.home}
		code <- execute(l.t.Context(), a, []string{"move", "in", "-", "--home", home, "--passphrase-file", l.pass})
	}()

	last := len(file) - 1
	sender.Write(file[:last-1])
	sender.Write(file[last-1 : last]) // It is read only when the command has dealt with the rest.

	return func(whole bool) int {
		if whole {
			sender.Write(file[last:])
		}

		sender.CloseWithError(io.ErrUnexpectedEOF)

		return <-code
	}
}

func TestAMoveThatBrokeOffCanBeRepeated(t *testing.T) {
	t.Parallel()

	l := newLeaver(t)
	_, gone := io.Pipe()
	must(t, gone.Close())

	home := filepath.Join(l.home, "overtaken")
	first := l.startMove(home, io.Discard)
	second := l.startMove(home, io.Discard)

	if got := [2]int{first(true), second(true)}; got != [2]int{} {
		t.Errorf("a repeat that the first attempt overtakes: got the exits %v, want 0 and 0", got)
	}

	home = filepath.Join(l.home, "unreported")
	first = l.startMove(home, io.Discard)
	second = l.startMove(home, gone) // It stores the keys, and cannot report that.
	first(false)
	second(true)
	l.expect(exitOK, "The keys of", "move", "in", l.moved, "--home", home, "--passphrase-file", l.pass)
}
