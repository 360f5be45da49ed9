package settlementbench

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Bounds of the design, beside what is measured: wallets of a chunk by its pages, lamports of a height by its wallets, units.
func leastWallets() map[int]int { return map[int]int{1: 600, 8: 550} }
func mostLamports() map[int]uint64 {
	return map[int]uint64{20: 5000, 350: 5000, 1000: 10_000, 3000: 30_000}
}
func mostUnits() map[string]uint64 {
	return map[string]uint64{"certify, 15 signatures": 200_000, "certify, 21 signatures": 275_000}
}

func TestMeasure(t *testing.T) {
	needs.SVM(t)

	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	so, err := filepath.Abs("../../../program/vault.so")
	if err != nil {
		t.Fatal(err)
	}
	if new := os.Getenv("VAULT_SO"); new != "" {
		so = new
	}

	program := newKey("program").PublicKey()
	s, err := svm.Start(ctx, svm.Config{Dir: "../../../program/svm", Programs: map[solana.PublicKey]string{program: so}, Control: true})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	f, err := Measure(ctx, s, program)
	if err != nil {
		t.Fatal(err)
	}

	text, err := json.MarshalIndent(f, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s", text)
	for _, p := range f.Packing {
		if p.Wallets < leastWallets()[p.Pages] || p.Bytes > solana.MaxTransactionSizeV1 {
			t.Errorf("%+v: want at least %d wallets in %d bytes", p, leastWallets()[p.Pages], solana.MaxTransactionSizeV1)
		}
	}
	for _, u := range f.Units {
		if most := mostUnits()[u.Name]; u.Units == 0 || u.Units > most && most > 0 {
			t.Errorf("%s: %d units, want at most %d", u.Name, u.Units, most)
		}
	}

	if f.Rent.Entry != 108*6960 {
		t.Errorf("an entry's rent is %d, want %d", f.Rent.Entry, 108*6960)
	}
	for _, h := range f.Heights {
		if most := mostLamports()[h.Wallets]; h.Members == 7 && h.Lamports > most {
			t.Errorf("%+v: want at most %d lamports", h, most)
		}
	}
}
