package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
)

const (
	// quiet is how long a build may take before it is worth a word: later starts compile nothing, and are as silent as the program itself.
	quiet = time.Second
	// quietIdle is the same for a build of which nothing has come yet: Go reads the sources, which a slow disk can make long.
	quietIdle = 4 * time.Second
	// linePause is the time between two lines of progress where it is no terminal that reads them.
	linePause = 15 * time.Second
	barWidth  = 20
	// page names the step after the build of a network on this machine.
	page = "a page to open"
	// downloading begins the lines of a go command that name a module.
	downloading = "go: downloading "
)

// progress turns what the go command prints into one line that tells how far the build is.
type progress struct {
	out      io.Writer
	terminal bool // the line is redrawn
	cold     bool // the first build of this checkout, which takes long
	then     string
	began    time.Time

	mu       sync.Mutex
	packages map[string]bool // to compile, or compiled; the program's own comes last
	done     int             // of the packages
	modules  map[string]bool // downloaded; two go commands may each name the same
	other    []string        // lines that are no progress: errors and warnings
	spoken   time.Time       // when the last line was printed; zero: none yet
	drawn    string          // what the redrawn line has
}

func newProgress(out io.Writer, terminal, cold bool, args []string, began time.Time) *progress {
	return &progress{out: out, terminal: terminal, cold: cold, then: whatComes(args), began: began, packages: map[string]bool{}, modules: map[string]bool{}}
}

// whatComes returns what the program will do once it is built.
func whatComes(args []string) string {
	if strings.Contains(" "+strings.Join(args, " ")+" ", " testnet up ") {
		return page
	}
	return "your command"
}

// isTerminal reports whether a line can be redrawn there.
func isTerminal(f *os.File) bool {
	info, err := f.Stat()
	name := os.Getenv("TERM") // Windows sets none
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && name != "" && name != "dumb"
}

// line takes a line of go build -v: a package that it compiles, a module that it downloads, or what is wrong.
func (p *progress) line(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case strings.HasPrefix(text, downloading):
		p.modules[text] = true
	case text == "" || strings.ContainsAny(text, " \t:#"): // no path of a package has these
		p.other = append(p.other, text)
	default:
		p.packages[text] = true
		p.done++
	}
}

// download takes a line of a go command beside the build, whose errors the build has too: only a download counts.
func (p *progress) download(text string) {
	if strings.HasPrefix(text, downloading) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.modules[text] = true
	}
}

// expect takes the name of a package that is to be compiled. Packages come after those that they import.
func (p *progress) expect(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if name != "" {
		p.packages[name] = true
	}
}

// show prints the progress if it is time to, and reports whether anything was ever printed.
func (p *progress) show(now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	first := p.spoken.IsZero()
	took := now.Sub(p.began)
	if first && !p.cold && (took < quiet || took < quietIdle && p.done+len(p.modules) == 0) {
		return false
	}

	if first {
		p.announce()
		p.spoken = now
	}

	state := p.state(took)
	switch {
	case p.terminal && state != p.drawn:
		// The terminal cuts what is wider than it is, instead of wrapping it.
		fmt.Fprintf(p.out, "\r\x1b[K\x1b[?7l%s\x1b[?7h", state)
		p.drawn = state
	case !p.terminal && now.Sub(p.spoken) >= linePause:
		_, text, _ := strings.Cut(state, " ") // without the bar
		fmt.Fprintln(p.out, text)
		p.spoken = now
	}
	return true
}

// announce prints what happens and how long it may take. At a terminal the redrawn line is enough for a build that is not the first.
func (p *progress) announce() {
	switch {
	case p.cold:
		fmt.Fprintln(p.out, "Compiling Paradox. The first time this takes a few minutes, later starts take seconds.")
		if p.then == page {
			fmt.Fprintln(p.out, "Then a network starts on this machine, and the address of its status page appears here. Open it.")
		}
	case !p.terminal:
		fmt.Fprintln(p.out, "Compiling what has changed in Paradox.")
	}
}

// state returns the line: a bar, what is done, the time it took, and what comes next. It has fewer than 80 columns.
func (p *progress) state(took time.Duration) string {
	text, full := "reading the sources", 0
	of, counted := len(p.packages), p.packages[module]
	if counted {
		full = barWidth * p.done / of
	}

	switch {
	case counted && of-p.done <= 1: // the program's own package is a few lines
		text, full = "linking", barWidth
	case counted:
		text = fmt.Sprintf("%d of %s", p.done, count(of, "package"))
	case p.done > 0:
		text = count(p.done, "package")
	case len(p.modules) > 0:
		text = count(len(p.modules), "module") + " downloaded"
	}

	return fmt.Sprintf("%s%s %s, %s; then %s", strings.Repeat("█", full), strings.Repeat("░", barWidth-full), text, took.Round(time.Second), p.then)
}

// end clears the line, prints all that was no progress, and sums up a build that was not interrupted.
func (p *progress) end(now time.Time, whole bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.terminal && !p.spoken.IsZero() {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
	if !whole {
		return
	}

	for _, line := range p.other {
		fmt.Fprintln(p.out, line)
	}
	if !p.spoken.IsZero() && p.done > 0 && len(p.other) == 0 {
		fmt.Fprintf(p.out, "Compiled %s in %s.\n", count(p.done, "package"), now.Sub(p.began).Round(time.Second))
	}
}

func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
