package practice

import (
	"strings"
	"sync"
)

// Bounds of a container's log. A provider reads lines with a bufio.Scanner, which takes 64 kB.
const maxLogLines, maxLogLine = 2_000, 64 << 10

// A containerLog keeps the last lines that one process has written.
type containerLog struct {
	mu      sync.Mutex
	lines   []string
	dropped int    // dropped counts the lines before the first one that is kept.
	partial string // partial is the line that is being written.
	closed  bool
	grown   chan struct{} // grown is closed and replaced at each change.
}

func newLog() *containerLog { return &containerLog{grown: make(chan struct{})} }

func (l *containerLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for part := range strings.Lines(l.partial + string(p)) {
		line, whole := strings.CutSuffix(part, "\n")
		if l.partial = line[:min(len(line), maxLogLine)]; whole {
			l.lines, l.partial = append(l.lines, l.partial), ""
		}
	}

	extra := max(len(l.lines)-maxLogLines, 0)
	l.lines, l.dropped = l.lines[extra:], l.dropped+extra
	close(l.grown)
	l.grown = make(chan struct{})

	return len(p), nil
}

// close marks the end of the process. Nothing is written afterwards.
func (l *containerLog) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.partial != "" {
		l.lines = append(l.lines, l.partial)
	}

	l.closed = true
	close(l.grown)
}

// read calls each for the last tail lines. With follow it goes on until the process ends, each fails,
// or left is closed.
func (l *containerLog) read(tail int, follow bool, left <-chan struct{}, each func(string) error) {
	l.mu.Lock()
	next := l.dropped + len(l.lines) - tail
	l.mu.Unlock()

	for {
		l.mu.Lock()
		lines, closed, grown := l.lines[max(next-l.dropped, 0):], l.closed, l.grown
		next = l.dropped + len(l.lines)
		l.mu.Unlock()

		for _, line := range lines {
			if each(line) != nil {
				return
			}
		}
		if closed || !follow {
			return
		}

		select {
		case <-grown:
		case <-left:
			return
		}
	}
}
