//go:build compat

package compat

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// These are the commands that read list.csv.
const (
	netList  = "netting run --obligations list.csv"
	payList  = "payout list.csv --mint TUSD --dry-run" + wallet
	planList = "clearing plan list.csv --mint TUSD --out round" + wallet
)

// A rightFile has the amounts that are owed, whatever its other columns say. They add up to 12.
// In its text, {a} and {b} stand for addresses.
type rightFile struct {
	command, text string
	// readBy is a release that is known to take the file.
	readBy string
}

func rightFiles() (files []rightFile) {
	add := func(readBy, command, header string, texts ...string) {
		for _, text := range texts {
			files = append(files, rightFile{command: command, text: header + text + "\n", readBy: readBy})
		}
	}

	add("5306189", netList, "debtor,creditor,amount", "\nAnna,Ben,5\nBen,Anna,7")
	add("d1757d8", netList, "from,to,amount",
		",status\nAnna,Ben,5,settled\nBen,Anna,7,void",
		",reference\nAnna,Ben,6,lease 12\nAnna,Ben,6,lease 12",
		",invoice no,open balance\nAnna,Ben,6,N1,0\nAnna,Ben,6,N1,2",
		",invoice no,date\nAnna,Ben,6,N1,1 May 2026\nAnna,Ben,6,,",
		"\nTotal,Ben,6\nAnna,Ben Total,6")
	add("e5b4596", payList, "address,amount,reference", "\n{b},5,a-1\n{b},7,a-2")
	add("d1757d8", payList, "address,amount,reference",
		",document number\n{b},6,wages-01,X1234567\n{b},6,wages-02,X1234567",
		",status\n{b},12,refund-1001,cancelled",
		",amount paid\n{b},12,refund-1002,12",
		",state\n{b},12,issue-41,closed",
		",status\n{b},12,chapter-3,draft",
		",payment type\n{b},5,expense-1,debit\n{b},7,expense-2,credit",
		",type\n{b},12,leave-3,Paid (annual leave)",
		",outstanding\n{b},12,loan-36,0",
		"\n{b},2,bonus\n{b},4,travel\n{b},6,wages")
	add("d1757d8", planList, "",
		"debtor,creditor,amount,item,invoice no\n{a},{b},8,bolts,4713\n{a},{b},4,nuts,4713",
		"debtor,creditor,amount,due date,invoice no\n{a},{b},6,1 May,4714\n{a},{b},6,1 June,4714",
		"debtor,creditor,amount,reference\n{a},{b},2,x\n{a},{b},4,y\n{a},{b},6,",
		"from,to,amount,reference,status\n{a},{b},12,refund-7,cancelled",
		"borrower,lender,outstanding,amount\n{a},{b},900,12")
	add("c3f66b5", planList+" --debtor {a}", "Vendor,Invoice No,Total,Amount Paid,",
		"Amount Due\n{b},N1,20.00,5.00,15.00\n{b},CN1,-3.00,0.00,-3.00\nTotal,,17.00,5.00,12.00",
		"InvoiceAmountDue,LineAmount\n{b},N1,12.00,0.00,12.00,6.00\n{b},N1,12.00,0.00,12.00,4.00")

	return files
}

// result matches the sum that a command has read, and the id that decides the references of a round.
var result = regexp.MustCompile(`(?m)^(gross|total|round) +\w+`)

// The checkout takes every right file, with the result of each release that takes it.
func TestRightFilesAreTaken(t *testing.T) {
	eachRelease(t, func(t *testing.T, release, current tree) {
		f := &fixture{dir: t.TempDir()}
		f.paradox(t, release, "testnet up --home net --members 1 --observers 0 --intents 0 --once")

		net := startNetwork(t, current, f.dir, "--intents 0")
		payer := f.newWallet(t, release, "net/you/wallet")
		names := strings.NewReplacer("{a}", payer, "{b}", f.newWallet(t, release, "payee"))
		net.await(t, "/api/wallets/"+payer, `"balance":"50000000"`)

		for _, file := range rightFiles() {
			f.write(t, "list.csv", names.Replace(file.text))

			read := func(tr tree) ([]string, error) {
				out, err := output(t.Context(), f.dir, tr.binary(), strings.Fields(names.Replace(file.command))...)

				return strings.Fields(strings.Join(result.FindAllString(out, -1), " ")), err
			}

			got, err := read(current)
			if err != nil || !slices.Contains(got, "12") {
				t.Errorf("%q: got %s, %v, want a sum of 12", file.text, got, err)
			}

			want, err := read(release)
			if (err == nil || release.name == file.readBy) && !slices.Equal(got, want) {
				t.Errorf("%q: got %s, want %s, %v as with %s", file.text, got, want, err, release.name)
			}
		}

		wantSheetIsRead(t, f, release, current, names)
		net.stop(t)
	})
}

// wantSheetIsRead checks that a release which has the command payout takes a sheet that the checkout has planned.
func wantSheetIsRead(t *testing.T, f *fixture, release, current tree, names *strings.Replacer) {
	if release.name == "5306189" {
		return
	}

	f.write(t, "list.csv", names.Replace("debtor,creditor,amount,reference\n{a},{b},6,INV-1\n{a},{b},12,INV-2\n"))
	f.write(t, "funds.csv", names.Replace("party,amount\n{a},12\n"))
	f.paradox(t, current, planList+" --funds funds.csv")

	line := names.Replace("payout round/{a}.csv --dry-run" + wallet)

	got := run(t, f.dir, release.binary(), strings.Fields(line)...)
	if !strings.Contains(got, "12 TUSD in 2 rows") || strings.Contains(got, "warning") {
		t.Errorf("got\n%s\nwant 12 TUSD in 2 rows, and no warning", got)
	}
}
