// Package console reads secrets at a terminal, and leaves that terminal as it found it.
//
// A terminal keeps the input that a program does not read, and gives it to the shell, which shows it, runs it and saves
// it in its history. So once a secret has been asked for, Close discards that input. It is not discarded earlier,
// because a script may send several answers at once.
package console

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
)

const (
	// pastePause is the silence after which a paste counts as complete. Terminals and SSH deliver one in pieces.
	pastePause = 250 * time.Millisecond
	// maxPasteTime bounds the wait for that silence.
	maxPasteTime = 5 * time.Second
	// maxAhead bounds the input that is kept for later prompts, in bytes.
	maxAhead = 64 << 10
)

// A Console is a terminal during one command. Lend and Close do nothing on a nil Console.
type Console struct {
	file *os.File
	fd   int

	// mu guards the fields below. No blocking read holds it, so an interrupted command can still close the console.
	mu sync.Mutex
	// ahead is the input that has arrived with a secret, after its line. Reads take it first.
	ahead bytes.Buffer
	// saved has the modes to restore. It is nil unless a prompt or a program is using the terminal.
	saved *term.State
	// mayHoldSecret is set once unread input may be part of a secret.
	mayHoldSecret bool
	isClosed      bool
}

// New returns the console of a file, or nil if the file is not a terminal.
func New(file *os.File) *Console {
	fd := int(file.Fd())
	if !term.IsTerminal(fd) {
		return nil
	}

	return &Console{file: file, fd: fd}
}

// Controlling returns the terminal at which a child process can ask whatever its standard input is, or nil.
func Controlling() *Console {
	file, err := os.OpenFile(controllingPath, os.O_RDWR, 0)
	if err != nil {
		return nil
	}

	return New(file)
}

// Read reads visible input, such as a confirmation.
func (c *Console) Read(p []byte) (int, error) {
	c.mu.Lock()
	n, _ := c.ahead.Read(p) // It fails only if it is empty.
	c.mu.Unlock()

	if n > 0 {
		return n, nil
	}

	return c.file.Read(p)
}

// ReadSecret shows a prompt, and reads one line without echo. The echo stays off for the rest of a paste, which it
// keeps for later reads.
func (c *Console) ReadSecret(out io.Writer, prompt string) (string, error) {
	if err := c.hide(); err != nil {
		return "", fmt.Errorf("turning off the terminal's echo: %w", err)
	}
	defer c.Restore()

	if prompt != "" {
		fmt.Fprint(out, prompt)
		defer fmt.Fprintln(out)
	}

	start, isWhole := c.takeLine()
	if isWhole {
		return start, nil
	}

	rest, err := term.ReadPassword(c.fd)
	if err != nil {
		return "", err
	}

	c.readAhead()

	return start + string(rest), nil
}

// HasMore reports whether further lines have arrived with the last secret.
func (c *Console) HasMore() bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	return bytes.ContainsRune(c.ahead.Bytes(), '\n')
}

func (c *Console) hide() error {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.isClosed {
		return os.ErrClosed
	}

	state, err := term.GetState(c.fd)
	if err != nil {
		return err
	}

	c.saved = state
	c.mayHoldSecret = true

	return hideEcho(c.fd)
}

// takeLine returns what was read ahead of the next line, and reports whether that is all of it.
func (c *Console) takeLine() (string, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	line, _ := c.ahead.ReadString('\n') // It fails only if the line has no end.

	return strings.CutSuffix(line, "\n")
}

// readAhead reads whole lines until the input pauses.
func (c *Console) readAhead() {
	line := make([]byte, 4096)

	for end := time.Now().Add(maxPasteTime); time.Now().Before(end) && awaitLine(c.fd, pastePause); {
		n, err := c.file.Read(line)
		if err != nil {
			return
		}

		c.mu.Lock()
		c.ahead.Write(line[:min(n, maxAhead-c.ahead.Len())])
		c.mu.Unlock()
	}
}

// Lend is called before a program runs that may ask for a secret. The returned function is called after it has ended,
// and restores the terminal's modes.
func (c *Console) Lend() (takeBack func(hasFailed bool)) {
	if c == nil || !isForeground(c.fd) {
		return func(bool) {}
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	c.saved, _ = term.GetState(c.fd) // A terminal that has hung up has no modes to restore.
	typedAhead := unreadInput(c.fd)

	return func(hasFailed bool) {
		c.Restore()

		c.mu.Lock()
		defer c.mu.Unlock()

		// Input that was there before, and that the program has not touched, is the user's next command.
		if hasFailed || typedAhead == 0 || unreadInput(c.fd) != typedAhead {
			c.mayHoldSecret = true
		}
	}
}

// Restore undoes what a prompt or a program has done to the terminal's modes.
func (c *Console) Restore() {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.saved != nil && isForeground(c.fd) {
		_ = term.Restore(c.fd, c.saved) // Nothing can be done if it fails.
	}

	c.saved = nil
}

// Close discards unread input if a secret was asked for, and restores the terminal's modes.
func (c *Console) Close() {
	if c == nil {
		return
	}

	c.mu.Lock()
	c.isClosed = true
	mustDiscard := c.mayHoldSecret
	c.mu.Unlock()

	if mustDiscard && isForeground(c.fd) {
		for end, hasMore := time.Now().Add(maxPasteTime), true; hasMore && time.Now().Before(end); {
			hasMore = awaitInput(c.fd, pastePause)
			hasMore = discardInput(c.fd) == nil && hasMore
		}
	}

	c.Restore()
}
