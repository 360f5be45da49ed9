package client

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// The memos are those of docs/spec/request.md. Clients of all releases must find each other's refunds by them.
func TestRefundMemos(t *testing.T) {
	payment := intent.TextID([]byte("a payment"))

	for reference, want := range map[string]string{
		"":         "refund cxvlnc2jkojvde53nwjrrdgvslu5g7p6cm34uildm2yjzp7gmyxu",
		" ":        "refund cxvlnc2jkojvde53nwjrrdgvslu5g7p6cm34uildm2yjzp7gmyxu",
		"return 1": "refund cxvlnc2jkojvde53nwjrrdgvslu5g7p6cm34uild 1691145f9e73ac4c",
	} {
		if got := RefundPartMemo(payment, reference); got != want || len(got) > intent.MaxMemo {
			t.Errorf("%q: got the memo %q, want %q", reference, got, want)
		}
	}
}
