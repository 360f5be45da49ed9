package client

import (
	"os"
	"path/filepath"
	"testing"
)

func TestADamagedRecordStopsOnlyWhatMayRepeatIt(t *testing.T) {
	for file, want := range map[string][3]bool{
		nameOf("rent") + keptSuffix: {true, false, true},
		"a" + openSuffix:            {true, true, true},
		"a" + sentSuffix:            {},
	} {
		p := newPayer(t)
		p.pay("earlier")
		p.restart()
		os.WriteFile(filepath.Join(p.dir, file), []byte("torn"), 0o600)

		var got [3]bool

		refund := p.box.Refund(t.Context(), p.file, p.key, p.receive(), 0)
		for k, sent := range []Sent{p.pay("rent"), p.pay("wage"), refund} {
			got[k] = sent.Err != nil
		}

		if got != want {
			t.Errorf("%s: got errors %v for the rent, a wage and a refund, want %v", file, got, want)
		}

		if results, err := p.box.Resume(t.Context()); len(results) == 0 || err == nil {
			t.Errorf("%s: got %d resumed and %v, want the others and an error", file, len(results), err)
		}
	}
}

func TestTheRecordsOfAnOldNetworkStopNoPayment(t *testing.T) {
	p := newPayer(t)
	p.payAndLose("old")
	p.storeUnnamed(openSuffix)

	p.file.Name = "another"
	p.net = p.file.Intents()

	if got := p.pay("new"); got.Err != nil || len(p.states) != 1 {
		t.Errorf("got %v and %d payments, want 1", got.Err, len(p.states))
	}
}
