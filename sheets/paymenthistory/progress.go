package paymenthistory

import "slices"

// progress is how far a home has accounted for its wallet. It rests on the word of nodes, and a false one would
// switch off the check for hidden payments. So with several nodes, a home stores only what two readings share.
type progress struct {
	// Height is the height up to which the home has seen all payments, or the user has ruled out the rest.
	Height uint64 `json:"height"`
	// Floor is the nonce of the wallet's key up to which all are accounted for. Above lists higher ones.
	Floor uint64   `json:"floor"`
	Above []uint64 `json:"above,omitempty"`
	// Outcomes has those of the outbox's unseen payments, by id. One that has none had not settled up to Height.
	Outcomes map[string]outcome `json:"outcomes"`
}

func (p progress) hasNonce(nonce uint64) bool {
	return nonce <= p.Floor || slices.Contains(p.Above, nonce)
}

// sharedWith returns what holds if at least one of two readings is true.
func (p progress) sharedWith(other progress) progress {
	shared := progress{Height: min(p.Height, other.Height), Floor: min(p.Floor, other.Floor)}

	for _, nonce := range slices.Sorted(slices.Values(slices.Concat(p.Above, other.Above))) {
		if p.hasNonce(nonce) && other.hasNonce(nonce) && !shared.hasNonce(nonce) {
			shared.Above = append(shared.Above, nonce)
		}
	}

	if p.Outcomes == nil || other.Outcomes == nil {
		return shared
	}

	shared.Outcomes = map[string]outcome{}

	for _, outcomes := range []map[string]outcome{p.Outcomes, other.Outcomes} {
		for id, o := range outcomes {
			// The home itself has noted a cancel.
			if o == uncertain || o == cancelled || p.Outcomes[id] == other.Outcomes[id] {
				shared.Outcomes[id] = o
			}
		}
	}

	return shared
}

// StoreShared stores the progress that two results of [Sources.Account] share. The caller holds the outbox.
func (f *Facts) StoreShared(other *Facts) error {
	f.witness = other

	m, err := readMemory(f.Dir)
	if err != nil {
		return err
	}

	m.progress = f.progress.sharedWith(*other.progress)

	return m.write(f.Dir)
}

// AcceptIncomplete stores that the user has ruled out what the history lacks, so that no later run asks.
func (f *Facts) AcceptIncomplete() error {
	if f.witness == nil || (f.doubted == nil && f.witness.doubted == nil) {
		return nil
	}

	for _, reading := range []*Facts{f, f.witness} {
		if reading.doubted != nil {
			reading.doubted.advance()
		}
	}

	return f.StoreShared(f.witness)
}
