package settling

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/ledger"
)

// The journal: "s/j" height generation holds a job, "s/t" height generation what it has under way (integers
// big-endian).

func (j *Job) journalKey() []byte { return j.recordKey("s/j") }
func (j *Job) sentKey() []byte    { return j.recordKey("s/t") }

func (j *Job) recordKey(prefix string) []byte {
	key := binary.BigEndian.AppendUint64([]byte(prefix), j.header.Height)

	return binary.BigEndian.AppendUint32(key, j.header.Generation)
}

type keptJob struct {
	V           int             `cbor:"v"`
	Certificate []byte          `cbor:"certificate"`
	Chunks      [][]byte        `cbor:"chunks"`
	Delay       time.Duration   `cbor:"delay"`
	Stage       lifecycle.Stage `cbor:"stage"`
	Unconfirmed bool            `cbor:"unconfirmed,omitempty"`
}

type keptSent struct {
	V     int    `cbor:"v"`
	Sent  []sent `cbor:"sent"`
	Price uint64 `cbor:"price"`
	Count int    `cbor:"count"`
	Done  int    `cbor:"done"`

	// These are the allowance. The balance does not show the fees of transactions that an endpoint keeps.
	Floor uint64 `cbor:"floor,omitempty"`
	Left  uint64 `cbor:"left,omitempty"`
	Until uint64 `cbor:"until,omitempty"`
}

// Record returns the change by which the journal has the job.
func (j *Job) Record() ledger.Change {
	kept := keptJob{1, j.cert.Encode(), j.chunks, j.delay, j.status.Stage, j.unconfirmed}

	return ledger.Change{Key: j.journalKey(), Value: mustEncode(kept)}
}

// Deletions returns the changes by which the journal forgets the job.
func (j *Job) Deletions() []ledger.Change {
	return []ledger.Change{{Key: j.journalKey()}, {Key: j.sentKey()}}
}

// sentRecord returns the change by which the journal has what is under way.
func (j *Job) sentRecord() ledger.Change {
	kept := keptSent{
		V: 1, Sent: j.sent, Price: j.price, Count: j.status.Transactions, Done: j.status.Confirmed,
		Floor: j.allowance.floor, Left: j.allowance.left, Until: j.allowance.until,
	}

	return ledger.Change{Key: j.sentKey(), Value: mustEncode(kept)}
}

func mustEncode(v any) []byte {
	b, err := cbor.Marshal(v)
	if err != nil {
		panic("chain: encoding a journal record: " + err.Error()) // plain structs
	}
	return b
}

// Load reads the jobs of a journal, and deletes what belongs to none. Their delays begin again now.
func Load(store chain.Store, now time.Time) (jobs []*Job, err error) {
	var bad error

	err = store.Iterate([]byte("s/j"), func(k, v []byte) bool {
		var kept keptJob
		if err := cbor.Unmarshal(v, &kept); err != nil || kept.V != 1 {
			bad = fmt.Errorf("settler: journal record %x: version %d: %w", k, kept.V, err)
			return false
		}

		c, err := ledger.ParseCertificate(kept.Certificate)
		if err != nil {
			bad = fmt.Errorf("settler: journal record %x: %w", k, err)
			return false
		}

		j, err := NewJob(c, kept.Chunks)
		if err != nil {
			bad = fmt.Errorf("settler: journal record %x: %w", k, err)
			return false
		}

		j.Schedule(now, kept.Delay, kept.Unconfirmed)
		j.status.Stage = kept.Stage
		jobs = append(jobs, j)

		return true
	})
	if err == nil && bad == nil {
		bad = sweepOrphans(store, jobs)
	}

	for _, j := range jobs {
		b, gerr := store.Get(j.sentKey())
		if gerr != nil || b == nil {
			err = errors.Join(err, gerr)
			continue
		}

		var kept keptSent
		if uerr := cbor.Unmarshal(b, &kept); uerr != nil {
			bad = errors.Join(bad, fmt.Errorf("settler: transactions of height %d: %w", j.header.Height, uerr))
			continue
		}

		j.sent = kept.Sent
		j.price = kept.Price
		j.allowance = allowance{floor: kept.Floor, left: kept.Left, until: kept.Until}
		j.status.Transactions = kept.Count
		j.status.Confirmed = kept.Done
	}

	return jobs, errors.Join(err, bad)
}

// sweepOrphans deletes what was under way for jobs that are gone.
func sweepOrphans(store chain.Store, jobs []*Job) error {
	known := map[string]bool{}
	for _, j := range jobs {
		known[string(j.sentKey())] = true
	}
	var changes []ledger.Change

	err := store.Iterate([]byte("s/t"), func(k, _ []byte) bool {
		if !known[string(k)] {
			changes = append(changes, ledger.Change{Key: append([]byte(nil), k...)})
		}
		return true
	})
	if err == nil && len(changes) > 0 {
		err = store.Write(changes)
	}

	if err != nil {
		return fmt.Errorf("settler: clearing the journal: %w", err)
	}

	return nil
}
