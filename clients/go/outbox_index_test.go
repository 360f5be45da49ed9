package client

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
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
