package main

import (
	"os"
	"strings"
	"testing"
)

// TestMain lets the test's binary be a validator.
func TestMain(m *testing.M) {
	if isValidator() {
		main()
		return
	}
	os.Exit(m.Run())
}

func TestEachFormFinishesARun(t *testing.T) {
	for _, l := range []load{
		{form: formPayments, payments: 200, wallets: 20, list: 50, callers: 4},
		{form: formFastest, payments: 200, wallets: 20, list: 1, callers: 8},
		{form: formKVStore, payments: 200, wallets: 20, list: 50, callers: 4},
	} {
		r, err := benchmark(t.Context(), l)
		if err != nil {
			t.Fatalf("%s: got %v, want a report", l.form, err)
		}
		if r.Rate <= 0 || r.Blocks == 0 || (r.Verifications >= 1) != (l.form != formKVStore) {
			t.Errorf("%s: got %+v, want a rate, blocks, and verifications only of payments", l.form, r)
		}
		if l.form != formKVStore && r.ExecutedRate < r.Rate {
			t.Errorf("%s: got %+v, want the execution to end before the indexing", l.form, r)
		}
	}
}

func TestABadLoadNamesItsFlag(t *testing.T) {
	for flag, l := range map[string]load{
		"-form":     {form: "bank", payments: 1, wallets: 2, list: 1, callers: 1},
		"-list":     {form: formPayments, payments: 1, wallets: 2, list: maxList + 1, callers: 1},
		"-callers":  {form: formPayments, payments: 1, wallets: 2, list: 1},
		"-wallets":  {form: formPayments, payments: 1, wallets: 1, list: 1, callers: 1},
		"-payments": {form: formPayments, payments: 2*nonceWindow + 1, wallets: 2, list: 1, callers: 1},
	} {
		if _, err := benchmark(t.Context(), l); err == nil || !strings.HasPrefix(err.Error(), flag) {
			t.Errorf("%+v: got %v, want an error about %s", l, err, flag)
		}
	}
}
