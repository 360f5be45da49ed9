package rollcall

import (
	"encoding/json"
	"log/slog"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// bucketName and recordKey are part of the format of a data directory.
	bucketName = "rollcall"
	recordKey  = "roll"
	// storeEvery is how often growing counts are stored, and so how much of them a crash can lose.
	storeEvery = time.Hour
)

// A record is what a node stores of the roll, as JSON.
type record struct {
	Epoch   uint32           `json:"epoch"`
	Counts  []liveness.Count `json:"counts"`
	Remover liveness.Remover `json:"remover"`
}

// extends reports whether a record differs from an older one only by counts that have grown.
func (r record) extends(old record) bool {
	for _, was := range old.Counts {
		hasGrown := func(c liveness.Count) bool {
			return c.Key == was.Key && c.Since == was.Since && c.Counted >= was.Counted
		}
		if r.Epoch != old.Epoch || !slices.ContainsFunc(r.Counts, hasGrown) {
			return false
		}
	}

	return slices.Equal(r.Remover.Signed, old.Remover.Signed) && slices.Equal(r.Remover.Vetoed, old.Remover.Vetoed)
}

// A disk keeps the record. A crash may shorten a count, but never brings back one that was reset.
type disk struct {
	store *storage.Store

	newest, stored record
	storedAt       time.Time
}

// openDisk returns the disk and its record, which is empty if it cannot be read. No start fails for the sake of counts.
func openDisk(store *storage.Store, log *slog.Logger) (*disk, record) {
	r, err := readRecord(store)
	if err != nil {
		log.Warn("the counts of absences cannot be read, and begin at 0", "err", err)

		r = record{}
	}

	return &disk{store: store, newest: r, stored: r, storedAt: time.Now()}, r.clone()
}

func readRecord(store *storage.Store) (r record, err error) {
	bucket, err := store.Bucket(bucketName)
	if err != nil {
		return r, err
	}

	data, err := bucket.Get([]byte(recordKey))
	if data != nil {
		err = json.Unmarshal(data, &r)
	}

	return r, err
}

func writeRecord(store *storage.Store, r record) error {
	bucket, err := store.Bucket(bucketName)
	if err != nil {
		return err
	}

	data, err := json.Marshal(r)
	if err != nil {
		return err
	}

	return bucket.Set([]byte(recordKey), data, storage.Durable)
}

func (r record) clone() record {
	r.Remover.Signed = slices.Clone(r.Remover.Signed)
	r.Remover.Vetoed = slices.Clone(r.Remover.Vetoed)

	return r
}

// update takes the newest record, and stores it unless that can wait.
func (d *disk) update(r record) error {
	d.newest = r.clone()
	if r.extends(d.stored) && time.Since(d.storedAt) < storeEvery {
		return nil
	}

	return d.flush()
}

// flush stores the newest record if it has changed. Health reports a failure.
func (d *disk) flush() error {
	const job = "storing the counts of absences"

	if d.newest.extends(d.stored) && slices.Equal(d.newest.Counts, d.stored.Counts) {
		return d.store.Jobs().Report(job, nil)
	}

	err := writeRecord(d.store, d.newest)
	if err == nil {
		d.stored = d.newest
		d.storedAt = time.Now()
	}

	return d.store.Jobs().Report(job, err)
}
