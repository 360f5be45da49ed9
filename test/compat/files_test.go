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
	payList  = "payout list.csv --mint TUSD --dry-run --key unused.json" + wallet
	planList = "clearing plan list.csv --mint TUSD --out list" + wallet
)

// doubtful is the upgrade step for a file in which something speaks against a row.
const doubtful = " --allow-doubtful"

// A rightFile has the amounts that are owed, whatever its other columns say. They add up to 12.
// In its text, {a} and {b} stand for addresses.
type rightFile struct {
	command, text string
	// round is the id of the round that a plan makes of it, which decides the references of its sheets.
	round string
}

func rightFiles() (files []rightFile) {
	add := func(command, header string, texts ...string) {
		for _, text := range texts {
			files = append(files, rightFile{command: command, text: header + text + "\n"})
		}
	}

	add(netList, "debtor,creditor,amount", "\nAnna,Ben,5\nBen,Anna,7")
	add(netList, "from,to,amount",
		",status\nAnna,Ben,5,settled\nBen,Anna,7,void",
		",reference\nAnna,Ben,6,lease 12\nAnna,Ben,6,lease 12",
		",invoice no,open balance\nAnna,Ben,6,N1,0\nAnna,Ben,6,N1,2",
		",invoice no,date\nAnna,Ben,6,N1,1 May 2026\nAnna,Ben,6,,",
		"\nTotal,Ben,6\nAnna,Ben Total,6")
	add(payList, "address,amount,reference", "\n{b},5,a-1\n{b},7,a-2")
	add(payList, "address,amount,reference",
		",document number\n{b},6,wages-01,X1234567\n{b},6,wages-02,X1234567",
		",payment type\n{b},5,expense-1,debit\n{b},7,expense-2,credit",
		"\n{b},2,bonus\n{b},4,travel\n{b},6,wages")
	add(payList+doubtful, "address,amount,reference",
		",status\n{b},12,refund-1001,cancelled",
		",amount paid\n{b},12,refund-1002,12",
		",state\n{b},12,issue-41,closed",
		",status\n{b},12,chapter-3,draft",
		",type\n{b},12,leave-3,Paid (annual leave)",
		",outstanding\n{b},12,loan-36,0")

	// The ids are those that 0.10.0 gives on its frozen network.
	plan := func(round, flags, text string) {
		files = append(files, rightFile{command: planList + flags, text: text + "\n", round: round})
	}

	const bills = "Vendor,Invoice No,Total,Amount Paid,"

	plan("5530f01914e6324f", "", "debtor,creditor,amount,item,invoice no\n{a},{b},8,bolts,4713\n{a},{b},4,nuts,4713")
	plan("048d198ea2ada3cc", doubtful,
		"debtor,creditor,amount,due date,invoice no\n{a},{b},6,1 May,4714\n{a},{b},6,1 June,4714")
	plan("941965aa87ae80f4", doubtful, "debtor,creditor,amount,reference\n{a},{b},2,x\n{a},{b},4,y\n{a},{b},6,")
	plan("81a278f6ccbdbe2c", doubtful, "from,to,amount,reference,status\n{a},{b},12,refund-7,cancelled")
	plan("9ffb9e6cd4872fac", doubtful, "borrower,lender,outstanding,amount\n{a},{b},900,12")
	plan("9ffb9e6cd4872fac", " --debtor {a}",
		bills+"Amount Due\n{b},N1,20.00,5.00,15.00\n{b},CN1,-3.00,0.00,-3.00\nTotal,,17.00,5.00,12.00")
	plan("9ffb9e6cd4872fac", " --debtor {a}"+doubtful,
		bills+"InvoiceAmountDue,LineAmount\n{b},N1,12.00,0.00,12.00,6.00\n{b},N1,12.00,0.00,12.00,4.00")

	return files
}

// result matches the sum that a command has read, and the id that decides the references of a round.
var result = regexp.MustCompile(`(?m)^(gross|total|round) +\w+`)

func TestRightFilesAreTaken(t *testing.T) {
	current := checkout(t)
	f := thaw(t, "testdata/0.10.0")
	f.openFiles(t, current)

	net := startNetwork(t, current, f.dir, "--intents 0")
	names := strings.NewReplacer("{a}", f.address(t, current, "unused"), "{b}", f.address(t, current, "payee"))

	for _, file := range rightFiles() {
		f.write(t, "list.csv", names.Replace(file.text))

		out, err := output(command(t.Context(), f.dir, current.binary(), strings.Fields(names.Replace(file.command))...))

		got := strings.Fields(strings.Join(result.FindAllString(out, -1), " "))
		if err != nil || !slices.Contains(got, "12") || (file.round != "" && !slices.Contains(got, file.round)) {
			t.Errorf("%q: got %s, %v, want a sum of 12 and the round %q", file.text, got, err, file.round)
		}
	}

	net.stop(t)
}
