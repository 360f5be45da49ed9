package payout

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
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

func TestUnitsAreNeverDropped(t *testing.T) {
	gem, usd := intent.Key{2}.String(), intent.Key{1}.String()
	for text, want := range map[string]string{
		"address,Amount (JPY),reference\n@,5,a\n@,5,b":          `file: the header has the amounts in "JPY"`,
		"address,amount [cents],reference\n@,5,a":               `file: the header has the amounts in "cents"`,
		"address,amount (base units),reference,mint\n@,5,a,USD": `file: the header has the amounts in "base units"`,
		"address,Amount (GEM),reference\n@,5,a":                 "file: the header has the amounts in GEM, and they would",
		"who,amount (JPY),why\n@,5,a":                           `file: the header has the amounts in "JPY"`,
		"to,amount,ref\n@,5,a\nto,amount (JPY),ref\n@,5,b":      `file: the header has the amounts in "JPY"`,
		"All in EUR\nto,amount,ref\n@,5,a":                      `file: line 1 names the unit "EUR"`,
		"to,amount,ref\n@,5,a\n# in cents":                      `file: line 3 names the unit "cents"`,
		"to,amount,ref\n,JPY,\n@,5,a":                           `file: line 2 names the unit "JPY"`,
		"@,5,b\nto,amount,ref\n@,5,a":                           "file: line 1 is a payment above the header",

		"Name,Konto,Betrag,Zweck\nA,@,5,a\nB,@,5,b": "file: line 1 is neither a payment nor a header",
		"Konto;Betrag (JPY);Zweck\n@;5;a":           "file: line 1 is neither a payment nor a header",
		"address,amount_jpy,reference\n@,5,a":       "file: line 1: the header has no column amount",

		"token_type,token_address,to,amount,ref\nspl," + gem + ",@,5,a": `row: the column "token_address" names`,
		"to,amount,ref,asset\n@,5,a,BONK":                               `row: the column "asset" names "BONK"`,
		"to,amount,ref,payout coin\n@,5,a,BONK":                         `row: the column "payout coin" names "BONK"`,
		"to,amount,ref,mint,currency\n@,5,a,USD,XOF":                    `row: the column "currency" names "XOF"`,
		"to,amount,ref,mint,x\n@,5,a,USD,cents":                         `row: the column "x" names "cents"`,
		"to,amount,ref,x\n@,5,a,GEM":                                    `row: the column "x" names "GEM"`,
		"to,amount,ref,\n@,5,a,€":                                       `row: the column "without a title" names "€"`,
		"to,amount (GEM),ref,mint\n@,5,a,USD":                           `row: the column "amount (GEM)" names "GEM"`,
		"to,amount,cents,ref\n@,12,50,a":                                `row: the column "cents" names "50"`,
		"to,amount,ref,note\n@,12,50,a,":                                "row: the amount may be 12,50",
		"@,1,200.50":                                                    "row: the amount may be 1,200.50",

		"USD payout\nto,Amount (in usd),ref\n@,5,a":                     "5 USD",
		"token_type,token_address,to,amount,ref\nspl," + usd + ",@,5,a": "5 USD",
		"to,amount (net),ref,name\n@,5,123,Wei":                         "5 USD",
		"to,amount,ref,mint,invoice currency\n@,5,a,GEM,EUR":            "5 GEM",
	} {
		s, err := read(text, "USD")
		got := fmt.Sprint("file: ", err)
		if err == nil {
			r := s.Rows[0]
			if got = "row: " + r.Detail; r.State == Unpaid {
				got = intent.FormatUnits(r.Amount, r.Mint)
			}
		}

		if !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestTitlesAboutAmountsMustBeUnderstood(t *testing.T) {
	for title, refused := range map[string]bool{
		"in 000s": true, "Amounts x1000": true, "Betrag in Yen": true, "Payroll ('000)": true, "Payroll × 1,000": true,
		"All in Quetzales": true, "Figures in lakhs": true, "Montants en milliers": true, "Currency: BONK": true,
		"Payroll in XOF": true, "Payroll in yen": true, "March (in dozens)": true, "Amounts are in USD x 10^3": true,
		"Amounts in USD hundreds": true, "# in 1000s": true, "Unit,Kwacha": true,

		"Payroll March 2026": false, "Staff in Berlin": false, "Amounts due in March": false, "Batch 3/100": false,
		"Amounts in USD": false, "Total amount: 5,000": false, "Amounts owed to suppliers": false, "Box 1000": false,
		"All amounts are in whole USD (net)": false, "Amounts paid in 2026": false, "Business unit: Sales": false,
		"Sterling Ltd": false, "Bonus for Li Yuan": false, "Euro Logistics GmbH": false, "CAD team, March": false,
		"Unit: Sales": false, "In progress": false, "Total: Engineering": false, "# the $5 fee is included": false,
	} {
		if _, err := read(title+"\nto,amount,ref\n@,5,a", "USD"); (err != nil) != refused {
			t.Errorf("%q: got %v, want refused: %t", title, err, refused)
		}
	}
}

func TestAWordIsAUnitOnlyWhereUnitsStand(t *testing.T) {
	for text, note := range map[string]string{
		"name,to,amount,ref\nYuan,@,5,a":           "",
		"name,to,amount,ref\nSterling,@,5,a":       "",
		"to,amount,ref,\n@,5,a,Yen":                "",
		"to,amount,ref,unit\n@,5,a,4B":             "",
		"to,amount,ref,unit\n@,5,a,M":              "",
		"to,amount,ref,asset\n@,5,a,Forklift":      "",
		"to,amount,ref,token id\n@,5,a,17":         "",
		"to,amount (May; USD),ref\n@,5,a":          "",
		"to,amount (May),ref\n@,5,a":               `"May" in the column "amount (May)" is not taken for a unit`,
		"to,Amount (YTD),ref\n@,5,a":               `"YTD"`,
		"to,amount,department,ref\n@,5,CAD,a":      `"CAD" in the column "department"`,
		"to,amount,ref,project\n@,5,a,GEM\n@,1,b,": `line 2 is paid in USD; "GEM"`,
	} {
		s, err := read(text, "USD")
		if err != nil {
			t.Errorf("%q: got %v, want it read", text, err)

			continue
		}

		got := strings.Join(s.Doubts(), "\n")
		if len(s.Problems()) > 0 || !strings.Contains(got, note) || (note == "") != (got == "") {
			t.Errorf("%q: got %q and the doubts %q, want no problem and %q", text, s.Rows[0].Detail, got, note)
		}
	}
}

func TestAColumnCanBeIgnored(t *testing.T) {
	text := "to,amount,ref,Asset,token\n" + intent.Key{8}.String() + ",5,a,BONK,abc"
	m := openitems.Options{Mapping: userfile.Mapping{Ignore: []string{"asset", "token"}}}

	s, err := ReadMapped(strings.NewReader(text), testNetwork(), "USD", m, nil)
	if err != nil || len(s.Problems()) > 0 || len(s.Reading.Columns.Ignored) != 2 {
		t.Errorf("got %+v, %v, want no problem and two ignored columns", s, err)
	}
}

func TestAnIgnoredAddressMayBeAMint(t *testing.T) {
	for title, cells := range map[string]map[string]State{
		"contract":         {intent.Key{9}.String(): Invalid, intent.Key{1}.String(): Unpaid, "C-17": Unpaid},
		"contract address": {intent.Key{2}.String(): Invalid, "0x" + strings.Repeat("a0", 20): Invalid},
		"x":                {intent.Key{2}.String(): Invalid, intent.Key{9}.String(): Unpaid, "@": Unpaid},
		"validator":        {intent.Key{9}.String(): Unpaid},
		"from wallet":      {intent.Key{9}.String(): Unpaid},
	} {
		for cell, want := range cells {
			s, err := read("to,amount,ref,mint,"+title+"\n@,5,a,USD,"+cell, "")
			if err != nil || s.Rows[0].State != want {
				t.Errorf("%s with %s: got %v, or another state than %s", title, cell, err, want)
			}
		}
	}
}

func TestAnAmountThatMayBeCutIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"to,amount,ref,note\n@,1,50,a":            "line 2: the amount is read as 1, and 50 as the next column",
		"to,amount,ref,note\n@,1,b,a\n@,2,5,a":    "line 3: the amount is read as 2,",
		"to,amount,ref\n@,1,50":                   "",
		"to,amount,ref,note\n@,1,50,a\n@,1.5,b,c": "",
	} {
		s, err := read(text, "USD")
		if err != nil {
			t.Fatal(err)
		}

		if got := strings.Join(s.Doubts(), "\n"); !strings.HasPrefix(got, want) || (want == "") != (got == "") {
			t.Errorf("%q: got the doubts %q, want %q", text, got, want)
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
