package webhook

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// missedSuffix names the file of the missed heights, beside that of the last height. It has one
	// line per gap, with its first and last height.
	missedSuffix = ".missed"
	// firstSuffix names the file of the height at which the calls began.
	firstSuffix = ".first"
	// maxMissed bounds the gaps that are remembered. Beyond it the last one grows, and the heights
	// that it then includes are delivered a second time.
	maxMissed = 1024
)

// HomeFile is the name of the progress in a node's home.
const HomeFile = "webhook"

// HomeFiles returns the names of all files that a webhook keeps in a home. A copy of a running webhook loses no call
// if it reads them in this order.
func HomeFiles() []string {
	return []string{HomeFile, HomeFile + missedSuffix, HomeFile + promisesSuffix, HomeFile + firstSuffix}
}

// Progress records which heights the service has taken. The pruner and the health check read it
// while a Caller writes it. It is safe for concurrent use.
type Progress struct {
	file string
	log  *slog.Logger
	jobs jobs.Board // jobs has the results of storing the webhook's files.

	writing sync.Mutex // writing is held while the missed heights are changed and stored.
	mu      sync.Mutex // mu guards begun and status.
	begun   bool
	status  Status
}

// Status is the state of the deliveries.
type Status struct {
	// First is the height at which the calls began, or 0 if that is not known. Earlier heights are never delivered.
	First uint64
	// Height is the height up to which all are delivered or missed.
	Height uint64
	// Missed are the heights that the node did not hold when their turn came, in ascending order.
	// They are delivered once a peer or a gateway provides their batches.
	Missed []wire.Gap
	// Failing is the time of the first failure since the last delivery, or zero.
	Failing time.Time
	// Problem describes the last failure. It contains no address, so it may be shown to anyone.
	Problem string
	// Failures counts the failed attempts since the start.
	Failures uint64
	// Gone reports whether the service has answered with 410, which ends the calls until a restart.
	Gone bool
}

// MissedHeights returns the number of missed heights.
func (s Status) MissedHeights() (n uint64) {
	for _, g := range s.Missed {
		n += g.Last - g.First + 1
	}
	return n
}

// OpenProgress reads the progress that is stored in a file. A damaged file is logged, since a
// webhook is no reason to keep a node from starting.
func OpenProgress(file string, log *slog.Logger) *Progress {
	p := &Progress{file: file, log: log}
	b, err := readFile(file)
	if err == nil {
		p.status.Height, err = strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64)
	}
	if p.begun = err == nil; !p.begun && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the last height that the webhook took cannot be read; calls begin with the next height", "err", err)
	}

	if b, err = readFile(file + firstSuffix); err == nil && p.begun {
		p.status.First, _ = strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64) // No call depends on it.
	}

	if b, err = readFile(file + missedSuffix); err == nil {
		p.status.Missed, err = parseMissed(string(b))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("the heights that the webhook missed cannot all be read", "err", err)
	}
	return p
}

// Jobs returns the results of storing the webhook's files, whose failure stops no calls.
func (p *Progress) Jobs() *jobs.Board { return &p.jobs }

// parseMissed returns the gaps up to the first line that is not one.
func parseMissed(text string) (gaps []wire.Gap, err error) {
	var end uint64
	for line := range strings.Lines(text) {
		var g wire.Gap
		_, err := fmt.Sscan(line, &g.First, &g.Last)
		if err != nil || g.First <= end || g.Last < g.First || len(gaps) == maxMissed {
			return gaps, fmt.Errorf("line %d is not a range of heights above those before it", len(gaps)+1)
		}
		gaps, end = append(gaps, g), g.Last
	}
	return gaps, nil
}

// Status returns the state of the deliveries.
func (p *Progress) Status() Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.status
	s.Missed = slices.Clone(s.Missed)
	return s
}

// Needed returns the first height that is still to be delivered from the node's own records.
func (p *Progress) Needed() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.begun {
		return math.MaxUint64
	}
	return p.status.Height + 1
}

// begin returns the last height that the service took. If it was never called, that is settled.
func (p *Progress) begin(settled uint64) (last uint64, first bool) {
	p.mu.Lock()
	last, begun := p.status.Height, p.begun
	p.mu.Unlock()
	if begun {
		return last, false
	}

	p.beginAt(settled + 1)
	p.advance(settled) // at once: the service may refuse until the node starts again
	return settled, true
}

// beginAt notes that the service hears of no height before this one.
func (p *Progress) beginAt(height uint64) {
	p.mu.Lock()
	p.status.First = height
	p.mu.Unlock()

	p.log.Info("the webhook's calls begin; it hears of no earlier height", "height", height)

	if err := atomicfile.Write(p.file+firstSuffix, fmt.Appendln(nil, height), 0o600); err != nil {
		p.log.Warn("the height at which the webhook's calls began cannot be stored", "err", err)
	}
}

// advance stores the last height that is delivered or missed. A full disk is no reason to stop,
// here or in the node: some calls come twice then.
func (p *Progress) advance(height uint64) {
	p.mu.Lock()
	p.begun, p.status.Height = true, height
	p.mu.Unlock()
	p.passed()

	err := atomicfile.Write(p.file, []byte(strconv.FormatUint(height, 10)+"\n"), 0o600)
	if p.jobs.Report("storing the webhook's progress", err) != nil {
		p.log.Warn("the last height that the webhook took cannot be stored; after a restart its calls come again",
			"height", height, "err", err)
	}
}

// failed notes a failed attempt to deliver the next height.
func (p *Progress) failed(now time.Time, problem string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.status.Failing.IsZero() {
		p.status.Failing = now
	}
	p.status.Problem = problem
	p.status.Failures++
}

// passed notes that the service has taken everything that was due.
func (p *Progress) passed() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.status.Gone {
		p.status.Failing, p.status.Problem = time.Time{}, ""
	}
}

// disable notes that the service wants no more calls.
func (p *Progress) disable(now time.Time) {
	p.mu.Lock()
	p.status.Gone = true
	p.mu.Unlock()
	p.failed(now, statusError(http.StatusGone).Error())
}

// miss adds heights to the missed ones. They must be stored before the last height passes them.
func (p *Progress) miss(g wire.Gap) error {
	return p.changeMissed(func(list []wire.Gap) []wire.Gap {
		n := len(list)
		for n > 0 && (list[n-1].Last+1 >= g.First || n >= maxMissed) {
			n--
			g = wire.Gap{First: min(g.First, list[n].First), Last: max(g.Last, list[n].Last)}
		}
		return append(list[:n], g)
	})
}

// recovered removes a height from the missed ones.
func (p *Progress) recovered(height uint64) error {
	return p.changeMissed(func(list []wire.Gap) (out []wire.Gap) {
		for _, g := range list {
			if height < g.First || height > g.Last {
				out = append(out, g)
				continue
			}

			if g.First < height {
				out = append(out, wire.Gap{First: g.First, Last: height - 1})
			}
			if height < g.Last {
				out = append(out, wire.Gap{First: height + 1, Last: g.Last})
			}
		}
		return out
	})
}

func (p *Progress) changeMissed(change func([]wire.Gap) []wire.Gap) error {
	p.writing.Lock()
	defer p.writing.Unlock()
	list := change(p.Status().Missed)

	var text []byte
	for _, g := range list {
		text = fmt.Appendf(text, "%d %d\n", g.First, g.Last)
	}
	if err := atomicfile.Write(p.file+missedSuffix, text, 0o600); err != nil {
		return fmt.Errorf("storing the missed heights: %w", err)
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	p.status.Missed = list
	return nil
}
