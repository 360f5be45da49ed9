package paymenthistory

import (
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/journal"
)

// MakeFiles creates what a first payment would add to the directory of an outbox, which outdates the outbox's index.
// Each later writer tries again, and reports its failure.
func MakeFiles(dir string) {
	_ = os.Mkdir(filepath.Join(dir, cacheDir), 0o700)
	_ = journal.Create(dir)
}

// eachOwn visits the intents of the outbox. For a single payee, it can leave out the payments to others.
func (f *Facts) eachOwn(visit func(s *intent.Signed, settled bool)) error {
	if f.payee == nil {
		return f.outbox.Each(visit)
	}

	return f.eachWith(f.payee[:], visit)
}

// eachWith visits at least the outbox's payments with a payee or a memo.
func (f *Facts) eachWith(term []byte, visit func(s *intent.Signed, settled bool)) error {
	return f.outbox.EachWith(term, func(s *intent.Signed, settled bool) bool {
		visit(s, settled)
		return true
	})
}

// addLeftOut adds a payment that eachOwn has not visited.
func (f *Facts) addLeftOut(s *intent.Signed, settled bool) {
	if f.own[f.paymentOf(s).ID] == nil {
		f.Add(s, settled, "")
	}
}
