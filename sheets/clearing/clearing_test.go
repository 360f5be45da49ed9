package clearing

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

const header = "debtor,creditor,amount,reference\n"

func party(name any) intent.Key {
	seed := sha256.Sum256(fmt.Append(nil, name))
	return intent.Key(ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey))
}

func options() Options {
	mints := []intent.Mint{{Mint: intent.Key{1}, Symbol: "USD", Decimals: 2}}
	n := &intent.Network{Name: "test", FeeBps: 100, Mints: mints}
	return Options{Network: n, Mint: "USD", Contacts: addressbook.Book{"A": party("A"), "B": party("B"), "C": party("C")}}
}

func mustRead(t testing.TB, text, name string) *Round {
	t.Helper()
	o := options()
	o.Name = name
	r, err := Read(strings.NewReader(text), o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// emptyWallets returns a view in which no party has anything.
func emptyWallets(r *Round) *View {
	v := &View{Wallets: map[intent.Key]*client.Wallet{}}
	for _, d := range r.Debts {
		v.Wallets[d.Debtor], v.Wallets[d.Creditor] = new(client.Wallet), new(client.Wallet)
	}
	return v
}

func TestReferencesBelongToOneRound(t *testing.T) {
	references := func(text, name string) map[string]bool {
		set := map[string]bool{}
		for _, d := range mustRead(t, header+text, name).Debts {
			set[d.Reference] = true
		}
		return set
	}

	const list = "A,B,1,\nA,B,1,\nB,C,2,Café\n"
	first := references(list, "")
	if got := references("B,C,2.00,Café\nA,B,1,\n"+party("A").String()+",B,1,\n", ""); len(first) != 3 ||
		!reflect.DeepEqual(got, first) {
		t.Errorf("the same debts in another order: got %v, want the three of %v", got, first)
	}

	for _, other := range []map[string]bool{references(list, "april"), references(list+"C,A,1,\n", "")} {
		for reference := range other {
			if first[reference] {
				t.Errorf("two rounds share %q, want no shared reference", reference)
			}
		}
	}
}

func TestDepositsAreTheNetAndTheFees(t *testing.T) {
	all := mustRead(t, header+"A,B,100,\nB,C,90,\nC,A,80,\n", "")
	rest, err := all.Without([]intent.Key{party("C")})
	if err != nil {
		t.Fatal(err)
	}

	for r, want := range map[*Round]map[intent.Key]uint64{
		all:  {party("A"): 2100, party("B"): 0, party("C"): 0},
		rest: {party("A"): 10100, party("B"): 0},
	} {
		got := map[intent.Key]uint64{}
		for _, p := range r.Positions(emptyWallets(r)) {
			got[p.Party] = p.Deposit
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got the deposits %v, want %v", got, want)
		}
	}
}

func TestAnInvoiceThatAnotherRoundHasSettledIsInNoSheet(t *testing.T) {
	b := newBooks()
	b.settle(b.follow(t, header+"A,B,1,7\nA,B,2,\n", ""))

	r := b.follow(t, header+"A,B,1,7\nA,B,2,\nA,C,1,7\n", "")
	sheet := string(r.Sheets(noNames)[party("A")])
	d := r.Debts[0]
	if d.State != PaidEarlier || strings.Contains(sheet, d.Reference) || strings.Count(sheet, "clr-") != 2 {
		t.Errorf("got %s and\n%s\nwant %s and the last two debts", r.Debts[0].State, sheet, PaidEarlier)
	}
}

func noNames(intent.Key) string { return "" }

func TestWhatARoundRefuses(t *testing.T) {
	limits := network.Params{MaxIntents: 1100, MaxBatchBytes: 4 << 20, MaxWallets: 3}
	for text, want := range map[string]string{
		header + "A,Zed,1,":           "line 2",
		header + "A,A,1,":             "line 2: it moves nothing",
		header + "A,B,0.001,":         "more than 2 decimal places",
		header + "A,B,1,x\nA,B,2,x":   "lines 2 and 3 have the same parties and reference",
		"from,to,amount (JPY)\nA,B,1": `names "JPY"`,

		"All amounts in cents\n" + header + "A,B,100,": `line 1 names the unit "cents"`,
		header + "# in JPY\nA,B,100,":                  `line 2 names the unit "JPY"`,

		header + "A,B,1,\nB,C,1,":                      "4 balances for one height",
		header + strings.Repeat("A,B,1,\n", 1025):      "1025 debts of " + party("A").String(),
		header + strings.Repeat("A,B,1\nB,A,1\n", 551): "1102 debts for one height",
	} {
		r, err := Read(strings.NewReader(text), options())
		if err == nil {
			err = r.Check(limits)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.60q: got %v, want %q", text, err, want)
		}
	}
}

func FuzzSheetsCanBePaid(f *testing.F) {
	f.Add(header + "A,B,1.5,=x\nB,A,2,\"a, b\"\n")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := Read(strings.NewReader(text), options())
		if err != nil {
			return
		}

		for _, sheet := range r.Sheets(noNames) {
			s, err := payout.Read(strings.NewReader(string(sheet)), r.net, "")
			if err != nil || len(s.Problems()) > 0 {
				t.Errorf("got %v for the sheet\n%s\nwant no problem", err, sheet)
			}
		}
	})
}

func BenchmarkPlan100000Debts(b *testing.B) {
	var parties []string
	for k := range 1000 {
		parties = append(parties, party(k).String())
	}
	text, random := []byte(header), rand.New(rand.NewPCG(1, 2))
	for k := range 100_000 {
		creditor := parties[(k+1+random.IntN(999))%1000]
		text = fmt.Appendf(text, "%s,%s,%d.50,invoice %d\n", parties[k%1000], creditor, random.IntN(1000), k)
	}

	for b.Loop() {
		r := mustRead(b, string(text), "")
		r.Positions(emptyWallets(r))
		if err := r.Check(network.Params{MaxIntents: 100_000, MaxBatchBytes: 64 << 20, MaxWallets: 3000}); err != nil {
			b.Fatal(err)
		}
		r.Sheets(noNames)
	}
}
