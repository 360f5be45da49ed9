package cli

import (
	"crypto/rand"
	"os"
	"slices"
	"strings"
)

// A jobQueue gives references to the payments of a scenario, as the queue of a backend does. An outbox in PostgreSQL
// takes no payment without one. The queue has the references of uncertain calls by their amounts.
type jobQueue map[int][]string

// run makes the payments of a step, under .ci/postgres as jobs. The next equal payment repeats an uncertain job.
func (q jobQueue) run(pay func(string, []scenarioPayment) []string, node string, payments []scenarioPayment) []string {
	if os.Getenv("PARADOX_TEST_POOLER") == "" {
		return pay(node, payments)
	}

	jobs := slices.Clone(payments)
	given := map[int]string{}

	for k, p := range jobs {
		if p.Refund || strings.TrimSpace(p.reference()) != "" {
			continue
		}

		given[k] = rand.Text()
		if waiting := q[p.Amount]; len(waiting) > 0 {
			given[k] = waiting[0]
			q[p.Amount] = waiting[1:]
		}

		jobs[k].Reference = new(given[k])
	}

	ends := pay(node, jobs)
	for k, end := range ends {
		if reference, ok := given[k]; ok && end == "uncertain" {
			q[jobs[k].Amount] = append(q[jobs[k].Amount], reference)
		}
	}

	return ends
}
