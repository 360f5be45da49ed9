//go:build compat

package compat

import "os"

// databaseVariable has the URL of the PostgreSQL that .ci/postgres runs.
const databaseVariable = "PARADOX_TEST_POSTGRES"

// readLimit is the limit of a read, in seconds. A client may wait one second for its database.
const readLimit = 3

// shareDatabase is a job that shares its connection or its pool with the store, and reads payments in a transaction.
func shareDatabase(s *story) {
	if os.Getenv(databaseVariable) == "" {
		s.t.Fatalf("got no %s, want the test to run under .ci/postgres, as its make targets do", databaseVariable)
	}

	s.join("Firm", 100)
	s.join("Acme", 1)

	markPrizes(s, "JavaScript", "database.mjs", false, true)
	markPrizes(s, "Python", "database.py", false)
}

// markPrizes runs the job on a connection and on a pool, each once for every value of wrapped.
func markPrizes(s *story, language, program string, wrapped ...bool) {
	var calls []call

	for _, shares := range shuffled(s, "connection", "pool") {
		for _, isWrapped := range wrapped {
			c := drawPayments(s, "read on a shared "+shares+" in "+language, 2)
			c.Method = pick(s, "status", "waitFor")
			c.Limit = readLimit + s.random.IntN(3)
			c.Shares = shares
			c.Size = 1 + s.random.IntN(3)
			c.IsWrapped = isWrapped
			calls = append(calls, c)
		}
	}

	results := s.runProgram(program, calls...)
	paid := s.paidByMemo()

	for k, c := range calls {
		seen := stepOf(c, results[k], paid)
		seen.got["marks"] = results[k].Marks
		seen.truth["marks"] = float64(c.Count)
		s.record(seen)
	}
}
