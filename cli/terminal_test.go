//go:build linux

package cli

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// atShell runs its arguments as an interactive shell would, and then reads and shows the next line.
const atShell = `trap : INT; sh -c 'echo "pid $$."; exec "$@"' - "$@"
echo "ended $?."; read line; echo "shell got <$line>"`

// A sitting is a command at a pseudo-terminal, which a shell reads after it.
type sitting struct {
	t           *testing.T
	screen, tty *os.File
	modes       unix.Termios // modes are those from before the command.
	shown       []byte
}

// sit types some text ahead, and starts a command in a directory.
func sit(t *testing.T, dir, ahead string, args ...string) *sitting {
	s := &sitting{t: t}
	s.screen, s.tty = terminal(t)
	s.modes = s.currentModes()
	s.types(ahead)

	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", atShell, "-"}, args...)...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), asParadox+"=1", "PARADOX_HOME="+dir)
	cmd.Stdin = s.tty
	cmd.Stdout = s.tty
	cmd.Stderr = s.tty
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // It is killed if it still runs.

	return s
}

func (s *sitting) currentModes() unix.Termios {
	modes, err := unix.IoctlGetTermios(int(s.tty.Fd()), unix.TCGETS)
	must(s.t, err)

	return *modes
}

func (s *sitting) types(text string) {
	_, err := s.screen.WriteString(text)
	must(s.t, err)
}

// between waits until the screen shows two texts, and returns what stands between them.
func (s *sitting) between(first, second string) string {
	s.t.Helper()

	for end := time.Now().Add(patience); time.Now().Before(end); {
		_, rest, hasFirst := bytes.Cut(s.shown, []byte(first))
		if text, _, hasSecond := bytes.Cut(rest, []byte(second)); hasFirst && hasSecond {
			return string(text)
		}

		if n, _ := unix.Poll([]unix.PollFd{{Fd: int32(s.screen.Fd()), Events: unix.POLLIN}}, 1000); n > 0 {
			chunk := make([]byte, 4096)
			n, err := s.screen.Read(chunk)
			must(s.t, err)

			s.shown = append(s.shown, chunk[:n]...)
		}
	}

	s.t.Fatalf("got the screen %q, want %q and %q", s.shown, first, second)

	return ""
}

func (s *sitting) answers(prompt, text string) {
	s.t.Helper()
	s.between(prompt, "")
	s.types(text)
}

func (s *sitting) terminate() {
	pid, err := strconv.Atoi(s.between("pid ", "."))
	must(s.t, err)
	must(s.t, syscall.Kill(pid, syscall.SIGTERM))
}

// ends checks the exit code, that the terminal is as before, and that the shell gets the next line and nothing else.
func (s *sitting) ends(code int) {
	s.t.Helper()

	if got := s.between("ended ", "."); got != strconv.Itoa(code) {
		s.t.Errorf("got exit %s and the screen %q, want exit %d", got, s.shown, code)
	}

	if got := s.currentModes(); got != s.modes {
		s.t.Errorf("got the modes %+v, want %+v", got, s.modes)
	}

	s.types("next\r")

	if got := s.between("shell got <", ">"); got != "next" {
		s.t.Errorf("the shell got %q, want the next line", got)
	}

	for word := range strings.FieldsSeq(pastedPhrase) {
		if bytes.Contains(s.shown, []byte(word)) {
			s.t.Errorf("got the screen %q, want it without %q", s.shown, word)
		}
	}
}

func TestNoRestOfASecretReachesTheShell(t *testing.T) {
	t.Parallel()

	const (
		recovers = "wallet new --recover " + pastedAccount
		opens    = "wallet address --key sealed.json"
		asked    = "recovery phrase"
	)

	rows := strings.ReplaceAll(pastedPhrase, " ", "\r") + "\r"

	for name, c := range map[string]struct {
		command, prompt, typed string
		isTerminated           bool
		code                   int
	}{
		"a phrase in rows":        {command: recovers, prompt: asked, typed: rows},
		"with blanks and a note":  {command: recovers, prompt: asked, typed: strings.ReplaceAll(rows, "\r", "\r\n") + "dawn"},
		"a long note":             {command: recovers, prompt: asked, typed: rows + strings.Repeat(rows, 100)},
		"three answers at once":   {command: recovers + " --seal", prompt: asked, typed: rows + "bronze dawn\rbronze dawn\r"},
		"Ctrl-C":                  {command: recovers, prompt: asked, typed: "soccer\rnews\x03", code: exitFailed},
		"SIGTERM":                 {command: recovers, prompt: asked, typed: "soccer", isTerminated: true, code: exitFailed},
		"a new passphrase":        {command: "wallet new --seal", prompt: "new passphrase", typed: rows, code: exitUsage},
		"a passphrase and a rest": {command: opens, prompt: "passphrase of", typed: "long enough\r" + rows},
		"a wrong passphrase":      {command: opens, prompt: "passphrase of", typed: rows, code: exitUsage},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			sh := newShell(t)
			sh.secret = func(string) (string, error) { return "long enough", nil }
			sh.expect(exitOK, "", "wallet", "new", "--seal", "--key", filepath.Join(sh.home, "sealed.json"))

			s := sit(t, sh.home, "", append([]string{self(t)}, strings.Fields(c.command)...)...)
			s.answers(c.prompt, c.typed)

			if c.isTerminated {
				s.terminate()
			}

			s.ends(c.code)
		})
	}
}

func TestALineAfterAnInterruptLeavesTheEchoOn(t *testing.T) {
	t.Parallel()

	s := sit(t, t.TempDir(), "", self(t), "wallet", "new", "--recover", pastedAccount)
	s.answers("recovery phrase", "\x03")
	s.answers("interrupted", "\r")
	s.between("ended ", ".")

	if got := s.currentModes(); got != s.modes {
		t.Errorf("got the modes %+v, want %+v", got, s.modes)
	}
}

// writeSigner writes a script that runs a second one as its child, and returns their directory.
func writeSigner(t *testing.T, child string) string {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "child"), []byte(child), 0o600))

	// Another process writes the executable, so that no fork of a parallel test holds it open.
	write := exec.CommandContext(t.Context(), "sh", "-c", `printf '#!/bin/sh\nsh child\nexit $?\n' > sign; chmod +x sign`)
	write.Dir = dir
	must(t, write.Run())

	return dir
}

func TestASignerLeavesTheTerminalAsItWas(t *testing.T) {
	t.Parallel()

	const asksForPIN = `exec </dev/tty; stty -echo; printf 'PIN: ' >/dev/tty; read pin; [ "$pin" = 1234 ] && echo `

	for name, c := range map[string]struct {
		typed, flag  string
		isTerminated bool
		code         int
	}{
		"success": {typed: "1234\rsoccer\rnews"},
		"failure": {typed: "soccer\rnews\r", code: exitFailed},
		"timeout": {typed: "soccer", flag: "--timeout=3s", code: exitFailed},
		"Ctrl-C":  {typed: "soccer\x03", code: exitFailed},
		"SIGTERM": {typed: "soccer", isTerminated: true, code: exitFailed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			dir := writeSigner(t, asksForPIN+pastedAccount)
			command := "wallet address"

			if c.flag != "" {
				command = "history --node=http://127.0.0.1:1 " + c.flag
			}

			// The program asks at the terminal although the command's input is not one.
			args := []string{"sh", "-c", `exec "$@" </dev/null`, "-", self(t)}
			s := sit(t, dir, "", append(args, strings.Fields(command+" --key=exec:./sign")...)...)
			s.answers("PIN: ", c.typed)

			if c.isTerminated {
				s.terminate()
			}

			s.ends(c.code)
		})
	}
}

func TestTheNextCommandStaysIfNoSecretWasAskedFor(t *testing.T) {
	t.Parallel()

	for _, args := range [][]string{{"version"}, {"wallet", "address", "--key=exec:./sign"}} {
		s := sit(t, writeSigner(t, "echo "+pastedAccount), "ls\r", append([]string{self(t)}, args...)...)
		if got := s.between("shell got <", ">"); got != "ls" {
			t.Errorf("%s: the shell got %q, want the line that was typed ahead", args, got)
		}
	}
}

func TestABackgroundJobWithASignerIsNotStopped(t *testing.T) {
	t.Parallel()

	job := []string{"sh", "-mc", `"$@" & wait $!`, "-", self(t), "wallet", "address", "--key=exec:./sign"}
	sit(t, writeSigner(t, "echo "+pastedAccount), "", job...).ends(exitOK)
}
