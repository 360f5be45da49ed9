package payout

import (
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func testNetwork() *intent.Network {
	mints := []intent.Mint{{Mint: intent.Key{1}, Symbol: "USD", Decimals: 6}, {Mint: intent.Key{2}, Symbol: "GEM"}}
	return &intent.Network{Name: "test", Mints: mints}
}

// read reads a file in which @ stands for an address.
func read(text, mint string) (*Sheet, error) {
	return Read(strings.NewReader(strings.ReplaceAll(text, "@", intent.Key{8}.String())), testNetwork(), mint)
}

func TestFilesAsPeopleSaveThem(t *testing.T) {
	for _, text := range []string{
		"@,1200.5,a",
		"\ufeffName;Reference;Amount;Address\r\nBob;a;1.200,50;@\r\n;;;\r\n",
		"address,amount,reference,token\n@,1200.50 USD,a,USD",
	} {
		s, err := read(text, "USD")
		want := Row{To: intent.Key{8}, Mint: testNetwork().Mints[0], Amount: 1_200_500_000, Reference: "a", Memo: "a"}
		if err != nil || len(s.Rows) != 1 {
			t.Fatalf("%q: got %+v, %v, want one row", text, s, err)
		}
		if want.Line, want.State = s.Rows[0].Line, Unpaid; !reflect.DeepEqual(*s.Rows[0], want) {
			t.Errorf("%q: got %+v, want %+v", text, *s.Rows[0], want)
		}
	}
}

func TestRowsWithProblems(t *testing.T) {
	for rows, want := range map[string]string{
		"@,1,":                           "no reference",
		"@x,1,a":                         "not a valid address",
		"@,0.0000001,a":                  "decimal",
		"@,-1,a":                         "negative",
		"@,5 GEM,a":                      "would be paid in USD",
		"@,1,Café":                       "cannot be a memo",
		"@,1,a\n@,1,a":                   "has the same reference",
		strings.Repeat("5", 88) + ",1,a": "88 characters", // a secret key in the wrong column is not repeated
	} {
		s, err := read("address,amount,reference\n"+rows, "USD")
		if err != nil {
			t.Fatalf("%q: %v", rows, err)
		}

		for _, r := range s.Rows {
			if r.State != Invalid || !strings.Contains(r.Detail, want) {
				t.Errorf("%q: got %s, %q, want %s, %q", rows, r.State, r.Detail, Invalid, want)
			}
		}
	}
}

func TestTheResultHasNoFormulas(t *testing.T) {
	s, err := read("address,amount,reference\n@,1,=1+1", "USD")
	var got strings.Builder
	if err != nil || s.WriteResult(&got) != nil || !strings.Contains(got.String(), ",1,USD,'=1+1,unpaid,") {
		t.Errorf("got %q, %v, want the reference as a text", &got, err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add("address;amount;reference;memo\n@;1,5;a;b\n@;2;a;")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := read(text, "USD")
		if err != nil {
			return
		}

		seen := map[string]bool{"": true}
		for _, r := range s.In(Unpaid) {
			if seen[r.Reference] {
				t.Errorf("line %d: got the reference %q, want one of its own", r.Line, r.Reference)
			}
			seen[r.Reference] = true
		}
	})
}
