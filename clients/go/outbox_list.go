package client

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/intent"
)

// Each calls visit with every intent that was signed for a reference, in no order, and with whether
// [Outbox.SubmitAll] has seen it settled. It must not run beside other calls of the outbox.
// It visits all that can be read, and returns the first error.
func (o *Outbox) Each(visit func(signed *intent.Signed, settled bool)) error {
	var first error

	for _, dir := range []string{o.dir, filepath.Join(o.dir, settledDir)} {
		files, err := os.ReadDir(dir)
		first = cmp.Or(first, unlessMissing(err))

		for _, f := range files {
			name, kept := strings.CutSuffix(f.Name(), keptSuffix)
			if !kept {
				continue
			}

			isSettled := dir != o.dir // Only the settled attempt moves there.
			attempts, err := readAttempts(dir, name, keptSuffix, !isSettled)
			first = cmp.Or(first, err)

			for _, s := range attempts {
				visit(s, isSettled)
			}
		}
	}

	if first != nil {
		return fmt.Errorf("reading an outbox: %w", first)
	}

	return nil
}

// An OutboxReader reads an outbox without its lock, so it also works while another process has that open.
type OutboxReader struct{ dir string }

// ReadOutbox returns a reader of the outbox in a directory. One that does not exist is empty.
func ReadOutbox(dir string) OutboxReader { return OutboxReader{dir: dir} }

// Lookup is [Outbox.Lookup] without a draft.
func (r OutboxReader) Lookup(reference string) (signed *intent.Signed, settled bool, err error) {
	return (&Outbox{dir: r.dir}).Lookup(reference, nil)
}

// Each is [Outbox.Each]. An intent that settles meanwhile may be visited twice.
func (r OutboxReader) Each(visit func(signed *intent.Signed, settled bool)) error {
	return (&Outbox{dir: r.dir}).Each(visit)
}

// Unanswered returns the sessions and revokes whose calls have ended without an answer, or are running.
func (r OutboxReader) Unanswered() (list []*intent.Signed) {
	files, _ := os.ReadDir(r.dir) // A call reports an outbox that cannot be read.

	for _, f := range files {
		if name, isOpen := strings.CutSuffix(f.Name(), openSuffix); isOpen {
			if stored, _ := readRecord(r.dir, name, openSuffix); stored != nil && !needsReference(stored.last().Kind) {
				list = append(list, stored.last())
			}
		}
	}

	return list
}

// EachWith is [OutboxReader.Each] for at least the payments with a payee or a memo, until visit returns false. It
// reads few other records, and the newest first. It builds the outbox's index if that is outdated.
func (r OutboxReader) EachWith(term []byte, visit func(signed *intent.Signed, settled bool) bool) error {
	all := newIndexes(r.dir)
	dirs := [2]string{r.dir, filepath.Join(r.dir, settledDir)}

	var (
		files [2][]string
		first error
	)

	for side, index := range []*dirindex.Index{all.open, all.settled} {
		active, activeErr := index.Find(dirindex.Active) // These include the records that cannot be read.
		tagged, err := index.Find(termTag(string(term)))
		files[side] = append(active, tagged...)
		first = cmp.Or(first, activeErr, err)
	}

	seen := map[string]bool{}
	readOnce := func(dir, file string) (*record, error) {
		if seen[dir+file] {
			return nil, nil
		}

		seen[dir+file] = true

		return readFile(dir, file)
	}

	// The directories take turns, since either can have the newest payment.
	for turn := 0; turn < 2*max(len(files[0]), len(files[1])); turn++ {
		side := turn % 2
		at := len(files[side]) - 1 - turn/2

		if at < 0 || filepath.Ext(files[side][at]) != keptSuffix {
			continue
		}

		file := files[side][at]

		stored, err := readOnce(dirs[side], file)
		if stored == nil && err == nil && side == 0 { // It may have settled since the lookup.
			side = 1
			stored, err = readOnce(dirs[side], file)
		}

		first = cmp.Or(first, err)

		isLast := func(s *intent.Signed) bool { return !visit(s, side == 1) }
		if stored != nil && slices.ContainsFunc(stored.attempts, isLast) {
			break
		}
	}

	if first != nil {
		return fmt.Errorf("reading an outbox: %w", first)
	}

	return nil
}
