package health

import (
	"fmt"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/wire"
)

// jobChecks reports the background jobs that keep failing. There is no such check while none does.
func (hm *Monitor) jobChecks(now time.Time) []wire.Check {
	failing := hm.Store.Jobs().Failing()
	if hm.Webhook != nil {
		failing = append(failing, hm.Webhook.Jobs().Failing()...)
	}
	if len(failing) == 0 {
		return nil
	}

	words := make([]string, len(failing))
	for i, f := range failing {
		words[i] = fmt.Sprintf("%s has failed %s in %s: %v", f.Job, plural.Count(f.Attempts, "time"),
			now.Sub(f.Since).Round(time.Second), f.Err)
	}

	return []wire.Check{check("jobs", wire.Degraded, strings.Join(words, "; "),
		"Fix the cause that the error names. This check ends when each job has succeeded again, or with a restart.")}
}

// indexChecks reports the progress while an old home is indexed. Its answers are complete meanwhile.
func (hm *Monitor) indexChecks() []wire.Check {
	if hm.IndexProgress == nil {
		return nil
	}

	progress := hm.IndexProgress()
	if progress == "" {
		return nil
	}

	return []wire.Check{check("index", wire.Healthy, progress+"; histories take longer until all are", "")}
}
