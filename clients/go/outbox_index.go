package client

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/intent"
)

// indexes finds the records of an outbox without listing its directories (docs/spec/outbox-index.md). Each change
// of a file in those goes through its index, which is otherwise built again.
type indexes struct {
	// open is that of the outbox's own directory, and settled that of settledDir.
	open, settled *dirindex.Index
}

func newIndexes(dir string) indexes {
	indexOf := func(dir string, entryOf func(*record) dirindex.Entry) *dirindex.Index {
		return dirindex.New(dir, func(file string) dirindex.Entry { return describe(dir, file, entryOf) })
	}

	withMark := func(r *record) dirindex.Entry {
		r.readMark(dir)
		return r.openEntry()
	}

	return indexes{open: indexOf(dir, withMark), settled: indexOf(filepath.Join(dir, settledDir), (*record).entry)}
}

// batch runs a task that changes many records, and stores each index once.
func (x indexes) batch(task func()) { x.open.Batch(func() { x.settled.Batch(task) }) }

// makeFolders creates the folders of an outbox ahead of their first files, since each new one outdates the index.
func makeFolders(dir string) {
	for _, folder := range []string{settledDir, marksDir, receiptsDir, holdsDir, keysDir} {
		_ = os.Mkdir(filepath.Join(dir, folder), 0o700) // It usually exists, and its first file tries again.
	}
}

// nonceTag returns the tag of the references with a nonce. Two keys that begin alike only cost a read.
func nonceTag(key nonceKey) string {
	return fmt.Sprintf("%x%x-%03d", key.wallet[:4], key.signer[:4], key.nonce)
}

// termTag returns the tag of the references with a payee, a memo, or the stem of a refund's memo.
func termTag(term string) string { return nameOf(term)[:16] }

// entry returns what an index has of a record. Each process reads all that no caller has named, to sweep them.
func (r *record) entry() dirindex.Entry {
	last := r.last()
	tags := []string{nonceTag(keyOf(r))}

	if r.suffix != keptSuffix || r.isNamedByContent() {
		tags = append(tags, dirindex.Active)
	}

	for _, s := range r.attempts { // A correction has other terms.
		if s.Kind == intent.Pay {
			tags = append(tags, termTag(string(s.To[:])))
		}

		if s.Kind == intent.Pay && s.Memo != "" {
			tags = append(tags, termTag(s.Memo))
		}
	}

	if stem, isRefund := refundStemOf(last); isRefund {
		tags = append(tags, termTag(stem))
	}

	slices.Sort(tags)

	return dirindex.Entry{Name: r.name + r.suffix, Tags: slices.Compact(tags), Written: r.written}
}

// openEntry is entry for a record in the outbox's own directory, where a restart looks for those that have not ended.
func (r *record) openEntry() dirindex.Entry {
	e := r.entry()
	if r.suffix == keptSuffix && !r.hasEnded() {
		e.Tags = append(e.Tags, dirindex.Open)
	}

	return e
}

// reopened returns what the index has to learn when an ended reference goes on.
func (r *record) reopened() []dirindex.Entry {
	return []dirindex.Entry{{Name: r.name + keptSuffix, Tags: []string{dirindex.Open}}}
}

// activeEntry returns the entry of a file that each process reads.
func activeEntry(file string) []dirindex.Entry {
	return []dirindex.Entry{{Name: file, Tags: []string{dirindex.Active}}}
}

// describe returns the entry of any file of an outbox. One that cannot be read is active, so that it is reported.
func describe(dir, file string, entryOf func(*record) dirindex.Entry) dirindex.Entry {
	if suffix := filepath.Ext(file); suffix == offerSuffix || suffix == withdrawalSuffix {
		return activeEntry(file)[0]
	}

	switch r, err := readFile(dir, file); {
	case err != nil:
		return activeEntry(file)[0]
	case r == nil:
		return dirindex.Entry{}
	default:
		return entryOf(r)
	}
}

// readFile returns the record in a file, or nil if the file is gone or of another kind.
func readFile(dir, file string) (*record, error) {
	suffix := filepath.Ext(file)
	if suffix != keptSuffix && suffix != openSuffix && suffix != sentSuffix {
		return nil, nil
	}

	return readRecord(dir, strings.TrimSuffix(file, suffix), suffix)
}

// readFiles returns the records in some files of the outbox's own directory, and the errors of the damaged ones.
func (o *Outbox) readFiles(files []string) ([]*record, damage, error) {
	var records []*record

	damaged := damage{}

	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		switch r, err := readFile(o.dir, file); {
		case errors.Is(err, errDamaged):
			damaged[filepath.Join(o.dir, file)] = err
		case err != nil:
			return nil, nil, fmt.Errorf("reading an outbox: %w", err)
		case r != nil:
			records = append(records, r)
		}
	}

	return records, damaged, nil
}

// findFiles returns the files of the outbox's own directory that may have a tag.
func (o *Outbox) findFiles(tag string) ([]string, error) {
	files, err := o.indexes.open.Find(tag)
	if err != nil {
		return nil, fmt.Errorf("reading an outbox: %w", err)
	}

	return files, nil
}

// readSharing returns the records with a nonce that are not known to be settled. The caller holds o.mu.
func (o *Outbox) readSharing(key nonceKey) ([]*record, error) {
	files, err := o.findFiles(nonceTag(key))
	if err != nil {
		return nil, err
	}

	records, damaged, err := o.readFiles(files)
	maps.Copy(o.damaged, damaged)

	return only(records, func(r *record) bool { return keyOf(r) == key }), err
}

// changeBoth runs a task that can add files to the outbox's own directory and to settledDir. The removed ones are
// those of the first.
func (o *Outbox) changeBoth(task func() error, open, settled []dirindex.Entry, removed ...string) error {
	return o.indexes.settled.Change(func() error { return o.indexes.open.Change(task, open, removed...) }, settled)
}
