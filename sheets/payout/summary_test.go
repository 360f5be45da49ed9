package payout

import "testing"

func TestTheSummaryTellsPaidNowFromPaidBefore(t *testing.T) {
	now := &Row{State: Paid}
	may := &Row{State: Paid, PaidBefore: "2026-05-31"}
	june := &Row{State: Paid, PaidBefore: "2026-06-30"}

	for want, rows := range map[string][]*Row{
		"0 paid":            nil,
		"1 paid, 1 invalid": {now, {State: Invalid}},
		"1 paid (0 paid now, 1 paid before on 2026-05-31)":                 {may},
		"3 paid (1 paid now, 2 paid before from 2026-05-31 to 2026-06-30)": {june, now, may},
	} {
		if got := (&Sheet{Rows: rows}).Summary(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
