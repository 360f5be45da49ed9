package spreadsheet

import (
	"encoding/csv"
	"math"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestTextsAreNoFormulas(t *testing.T) {
	amount, balance := uint64(1_500_000), uint64(8_500_000)
	for _, memo := range []string{"=1+1", "+1", "-1", "@SUM(A1)", " =1", "\t=1", "\r=1", "＝1"} {
		var b strings.Builder
		m := Movement{Time: 1_800_000_000, Height: 7, State: "settled", Kind: "pay", Out: true,
			Amount: &amount, Balance: &balance,
			Mint: Mint{Symbol: "USD", Decimals: 6}, Memo: memo}
		if err := Write(&b, []Movement{m}); err != nil {
			t.Fatal(err)
		}

		rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
		if err != nil || len(rows) != 2 {
			t.Fatalf("Write(%q): got %q, %v, want two rows", memo, b.String(), err)
		}

		if got := rows[1][10]; !strings.HasPrefix(got, "'") {
			t.Errorf("the memo %q became the cell %q, want a text", memo, got)
		}
		if got, want := strings.Join(rows[1][:8], "|"), "2027-01-15 08:00:00|7|settled|pay|-1.5||USD|8.5"; got != want {
			t.Errorf("got the cells %s, want %s", got, want)
		}
	}
}

func TestAmountsReadAsInAnIntent(t *testing.T) {
	for decimals := range uint8(19) {
		for _, base := range []uint64{0, 1, 10, 999, 1_000_000, 1_050_000, 1e18, math.MaxUint64} {
			want := intent.FormatUnits(base, intent.Mint{Symbol: "USD", Decimals: decimals})
			if got := amount(&base, Mint{Decimals: decimals}, false) + " USD"; got != want {
				t.Errorf("%d with %d decimals: got %s, want %s", base, decimals, got, want)
			}
		}
	}
}

func FuzzNoSeparatorMakesAFormula(f *testing.F) {
	for _, memo := range []string{"x;=1+1;", "x;@SUM(1+1);", `x;"=1+1";`, "x; +1", "x,=1", "x\t=1", "x\n=1", `";-1`} {
		f.Add(memo)
	}

	f.Fuzz(func(t *testing.T, memo string) {
		var b strings.Builder
		if err := Write(&b, []Movement{{Item: memo, Memo: memo}}); err != nil {
			t.Fatal(err)
		}

		rows, err := csv.NewReader(strings.NewReader(b.String())).ReadAll()
		if err != nil || len(rows) != 2 {
			t.Fatalf("got %q, %v, want two rows", b.String(), err)
		}
		split := strings.FieldsFunc(b.String(), func(r rune) bool { return r == ';' || r == '\t' || r == '\n' })
		for _, cell := range append(rows[1], split...) {
			if start := strings.TrimLeft(cell, ` "`); strings.IndexAny(start, "=+-@") == 0 {
				t.Errorf("the memo %q gives the cell %q, want no formula", memo, cell)
			}
		}
	})
}
