package client

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// Each calls visit with every intent that was signed for a reference, in no order, and with whether
// [Outbox.SubmitAll] has seen it settled. It must not run beside other calls of the outbox.
// It visits all that can be read, and returns the first error.
func (o *Outbox) Each(visit func(signed *intent.Signed, settled bool)) error {
	return o.eachIn(visit, o.dir, filepath.Join(o.dir, settledDir))
}

func (o *Outbox) eachIn(visit func(signed *intent.Signed, settled bool), dirs ...string) error {
	var first error

	for _, dir := range dirs {
		files, err := os.ReadDir(dir)
		first = cmp.Or(first, unlessMissing(err))

		for _, f := range files {
			name, kept := strings.CutSuffix(f.Name(), keptSuffix)
			if !kept {
				continue
			}
			r, err := readRecord(dir, name, keptSuffix)
			first = cmp.Or(first, err)

			for k := 0; r != nil && k < len(r.attempts); k++ {
				visit(r.attempts[k], dir != o.dir)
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

// EachUnsettled is [OutboxReader.Each] without the settled references, which it does not read.
func (r OutboxReader) EachUnsettled(visit func(signed *intent.Signed)) error {
	return (&Outbox{dir: r.dir}).eachIn(func(s *intent.Signed, _ bool) { visit(s) }, r.dir)
}
