package health

import (
	"time"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/wire"
)

// logLossShown is how long a dropped line is reported. A quiet node logs seldom, so a reader that is
// gone does not show in every minute.
const logLossShown = 10 * time.Minute

// logLoss follows the number of dropped log lines.
type logLoss struct {
	lines uint64
	grew  time.Time // grew is when that number was last seen to grow.
}

// logChecks rates the reader of the log. There is no such check until a line is dropped. The caller
// holds hm.mu.
func (hm *Monitor) logChecks(now time.Time) []wire.Check {
	if hm.DroppedLogLines == nil {
		return nil
	}
	if lines := hm.DroppedLogLines(); lines > hm.logLoss.lines {
		hm.logLoss = logLoss{lines: lines, grew: now}
	}
	if hm.logLoss.lines == 0 {
		return nil
	}

	detail := "the node has dropped " + plural.Count(hm.logLoss.lines, "line") + " that the log's reader did not take"
	if now.Sub(hm.logLoss.grew) >= logLossShown {
		return []wire.Check{check("log", wire.Healthy, detail+", but none lately", "")}
	}
	return []wire.Check{check("log", wire.Degraded, detail,
		"Check the program that reads the node's standard error. The node works without it.")}
}
