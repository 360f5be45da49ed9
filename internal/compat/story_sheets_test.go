//go:build compat

package compat

import "fmt"

// A remark is a further column of a payout sheet, with the values that people give to rows that are owed and to
// rows that are not.
type remark struct {
	purpose, title string
	owed, notOwed  []string
}

func remarks() []remark {
	return []remark{
		{"wage", "Status", []string{"Open", "Approved", ""}, []string{"Paid", "PAID", "Void", "bezahlt"}},
		{"wage", "Paid", []string{"no", ""}, []string{"yes", "TRUE"}},
		{"expense", "Payment status", []string{"Unpaid", "Due"}, []string{"Paid", "Voided"}},
		{"INV", "Status", []string{"Open"}, []string{"Paid", "Cancelled", "Disputed", "On hold"}},
		{"INV", "Amount Paid", []string{"0", ""}, []string{"2"}},
		{"refund", "status", []string{"cancelled", "returned"}, nil},
		{"bounty", "state", []string{"closed", "merged"}, nil},
		{"leave", "type", []string{"Paid (annual leave)", "Sick"}, nil},
		{"wage", "Hours", []string{"1", "2"}, nil},
	}
}

// paySheets pays drawn sheets, and sometimes runs the same command again.
func paySheets(s *story) {
	s.join("Firm", 900)

	for number := range 8 {
		column := pick(s, remarks()...)
		rows := []string{"address,amount,reference," + column.title}
		topic := "sheet that is owed in full"
		truth := amounts{}

		for k := range 2 + s.random.IntN(2) {
			payee := pick(s, "Acme", "Bolt")
			value := pick(s, column.owed...)

			if column.notOwed != nil && s.oneIn(3) {
				topic = "sheet with rows that are not owed"
				value = pick(s, column.notOwed...)
			} else {
				truth[payee] += 2
			}

			rows = append(rows, fmt.Sprintf("%s,2,%s-%d,%s", payee, column.purpose, 1000+10*number+k, value))
		}

		s.log.Reset()

		file := fmt.Sprintf("sheet-%d.csv", number)
		s.write(file, rows...)

		line := "payout --mint TUSD " + file + pick(s, "", " --skip-problems")
		seen := s.pay(line)

		if s.oneIn(3) {
			for payee, amount := range s.pay(line).got {
				seen.got[payee] += amount
			}
		}

		seen.topic = topic
		seen.truth = truth
		s.record(seen)
	}
}
