package client

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Building an index replaces the files of all buckets, so an executable one shows that it was not built again.
func TestAnOutboxKeepsItsIndexThroughItsOwnChanges(t *testing.T) {
	p := newPayer(t)
	first := p.pay("first").Signed
	reader := ReadOutbox(p.dir)
	count := func() (payments int) {
		_ = reader.EachWith(first.To[:], func(*intent.Signed, bool) bool { payments++; return true })
		return payments
	}

	count()

	witnesses := []string{filepath.Join(p.dir, "index", "0"), filepath.Join(p.dir, settledDir, "index", "0")}
	for _, path := range witnesses {
		file, err := os.OpenFile(path, os.O_CREATE|os.O_RDONLY, 0o600)
		if err != nil || file.Close() != nil || os.Chmod(path, 0o700) != nil {
			t.Fatal(err)
		}
	}

	p.refuse = intent.NoEntry
	p.pay("refused")
	p.refuse = ""
	p.pay("refused")
	p.pay("forgotten")
	p.send(p.unnamed(p.approval(intent.Key{7})))

	if err := p.box.MarkSettled("first", first); err != nil || p.box.Forget("forgotten") != nil {
		t.Fatal(err)
	}

	p.restart()
	p.pay("last")

	if got := count(); got != 3 {
		t.Errorf("got %d payments, want 3", got)
	}

	for _, path := range witnesses {
		if info, err := os.Stat(path); err != nil || (info.Mode()&0o100 == 0 && os.PathSeparator == '/') {
			t.Errorf("%s: got an index that was built again, want the first one", path)
		}
	}
}

func TestTheRecordOfAProgramWithoutAnIndexHoldsItsNonce(t *testing.T) {
	p := newPayer(t)
	signed := *p.pay("first").Signed
	signed.Nonce = 2

	if err := os.WriteFile(filepath.Join(p.dir, nameOf("theirs")+keptSuffix), signed.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}

	p.restart()

	if got := p.pay("second"); got.Err != nil || got.Signed.Nonce != 3 {
		t.Errorf("got %+v, want the nonce 3", got)
	}
}

func TestARefundIsFoundThatCouldNotBeReadWhenTheIndexWasBuilt(t *testing.T) {
	p := newPayer(t)
	signed := *p.pay("first").Signed
	signed.Memo = "refund " + strings.Repeat("1", refundStem)
	path := filepath.Join(p.dir, nameOf(signed.Memo)+keptSuffix)

	if err := os.Mkdir(path, 0o700); err != nil { // Reading it fails, as in a process that has too many files open.
		t.Fatal(err)
	}

	if _, err := p.box.findFiles(dirindex.Active); err != nil {
		t.Fatal(err)
	}

	repair := func() error { return errors.Join(os.Remove(path), os.WriteFile(path, signed.Encode(), 0o600)) }
	if err := p.box.indexes.open.Change(repair, nil); err != nil {
		t.Fatal(err)
	}

	second := refund{wallet: signed.From, memo: signed.Memo + " 2"}
	if got, err := p.box.unlistedRefunds(second, nil, nonceKey{}); len(got) != 1 {
		t.Errorf("got %d refunds and %v, want 1", len(got), err)
	}
}

func TestAReaderFindsAPaymentThatSettlesWhileItReads(t *testing.T) {
	p := newPayer(t)
	signed := map[string]*intent.Signed{"first": p.pay("first").Signed, "second": p.pay("second").Signed}
	seen := map[intent.Signature]bool{}

	err := ReadOutbox(p.dir).EachWith(signed["first"].To[:], func(visited *intent.Signed, _ bool) bool {
		seen[visited.Sig] = true

		for reference, s := range signed {
			if err := p.box.MarkSettled(reference, s); err != nil {
				t.Fatal(err)
			}
		}

		return true
	})
	if err != nil || len(seen) != 2 {
		t.Errorf("got %d payments and %v, want 2", len(seen), err)
	}
}

func TestACancelWithoutTheLockSeesTheSuccessorThatIsStoredMeanwhile(t *testing.T) {
	p := newPayer(t)
	ask := p.listCup("cup").Signed
	successor := *ask
	successor.Nonce += ledger.NonceWindow

	folder := filepath.Join(p.dir, "index") // A file in its place keeps each index in memory.
	if err := errors.Join(os.RemoveAll(folder), os.WriteFile(folder, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	unlocked := &Outbox{dir: p.dir, outboxState: &outboxState{indexes: newIndexes(p.dir)}}
	move := func(f *offer) error {
		f.Intents = append(f.Intents, storedIntent{Signed: &successor})
		return nil
	}

	if err := errors.Join(unlocked.loadOffers(), p.box.updateOffer(ask, move)); err != nil {
		t.Fatal(err)
	}

	if got, err := unlocked.EndOffer(ask.From, ask.Nonce); got == nil || got.Nonce != successor.Nonce {
		t.Errorf("got %+v and %v, want the nonce %d", got, err, successor.Nonce)
	}
}
