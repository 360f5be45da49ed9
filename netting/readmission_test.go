package netting

// verify nets a batch and requires that netting accepts all of it.
func verify(batch *Case) (*Outcome, error) { return Verify(batch) }

// selectWithReadmission measures what Net leaves behind.
func selectWithReadmission(pool *Case) *Outcome { return Readmission{}.Select(pool) }
