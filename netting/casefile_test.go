package netting

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// largeCase returns a case of payments and sales among many wallets.
func largeCase(moves, wallets int) *Case {
	c := &Case{FeeAccount: "fees"}
	for i := range moves {
		n := uint64(i)
		m := Move{ID: name("t", i), From: name("w", 2*i%wallets), To: name("w", (2*i+1)%wallets), Asset: "U"}
		m.Amount, m.Fee, m.Nonce = n<<40, n%3, n+1
		if i%5 == 0 {
			m.Kind, m.Signer, m.Item, m.Ask, m.Quantity, m.SellerNonce = Sale, "k", "V", name("a", i), n+2, n+3
		}
		c.Moves = append(c.Moves, m)
	}
	return c
}

func TestALargeCaseIsReadBackWithFewAllocations(t *testing.T) {
	want := largeCase(20_000, 100)
	text := append([]byte("\ufeff"), want.JSON()...)

	var got *Case
	var err error
	allocations := testing.AllocsPerRun(1, func() { got, err = ParseCase(text) })
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got another case, %v, want the one that was written", err)
	}
	if allocations > 10_000 {
		t.Errorf("got %.0f allocations, want fewer than one for two moves", allocations)
	}
}

func TestNamesBeyondTheSharedOnesAreKept(t *testing.T) {
	l := moveLog{names: make([]string, maxSharedNames-1)}
	a, b := strings.Repeat("A", minSharedName), strings.Repeat("B", minSharedName)
	l.add(&packedMove{id: []byte("t"), names: [6][]byte{[]byte(a), []byte(b), []byte(a)}})
	if got, want := l.unpack(), []Move{{ID: "t", From: a, To: b, Asset: a}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTransfersSettleEveryPosition(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	f := NewFlows("", false)
	for range 500 {
		f.Add(name("w", random.IntN(40)), name("w", random.IntN(40)), random.Uint64N(100))
	}

	net, transfers, paid := f.Net(), f.Transfers(), Int128{}
	for _, tr := range transfers {
		f.AddSum(tr.To, tr.From, tr.Amount)
		paid = paid.Add(tr.Amount)
	}
	if f.Net() != (Int128{}) || paid != net || len(transfers) >= f.Wallets() {
		t.Errorf("got %d transfers of %s that leave %s, want fewer than 40 of %s that leave 0",
			len(transfers), paid, f.Net(), net)
	}
}

func BenchmarkReadCase(b *testing.B) {
	text := largeCase(100_000, 10_000).JSON()
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		if _, err := ReadCase(bytes.NewReader(text)); err != nil {
			b.Fatal(err)
		}
	}
}
