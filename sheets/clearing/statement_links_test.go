package clearing

import (
	"strings"
	"testing"
)

func TestWithoutANodeAReceiptIsNamedByItsID(t *testing.T) {
	const list = header + "A,B,4,D-1"

	b := newBooks()
	b.settle(b.follow(t, list, ""))

	r := b.follow(t, list, "")
	id := r.Debts[0].ID.String()

	for node, wantLink := range map[string]bool{"": false, "https://node.example": true} {
		s := r.Statements(r.Positions(emptyWallets(r)), node, noNames)[party("A")]

		page, err := s.HTML()
		if err != nil || strings.Contains(string(page), "<a href") != wantLink {
			t.Errorf("got %v and\n%s\nwant a link: %t", err, page, wantLink)
		}

		for _, got := range []string{string(page), string(s.CSV()), string(r.Report(node, noNames))} {
			if !strings.Contains(got, id) || strings.Contains(got, node+"/api/intents/"+id) != wantLink {
				t.Errorf("got\n%s\nwant %s, as a link: %t", got, id, wantLink)
			}
		}
	}
}
