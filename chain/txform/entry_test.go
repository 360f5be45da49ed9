package txform_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/txform"
	"github.com/phantom-paradox/paradox/chain/txid"
)

func FuzzAnEntryNeverLosesItsPage(f *testing.F) {
	for _, entry := range []string{
		`null`, `7`, `[]`, `{"signature":{},"slot":"9"}`, `{"signature":"a b\u001b[2J","slot":-1,"blockTime":1.5}`,
		`{"signature":"` + strings.Repeat("1", 64) + `"}`, `{"signature":"` + strings.Repeat("z", txid.MaxLength+1) + `"}`,
	} {
		f.Add(entry)
	}

	f.Fuzz(func(t *testing.T, entry string) {
		page := []byte(`[` + entry + `,{"signature":"c0ffee","slot":5,"err":{}}]`)
		if !json.Valid([]byte(entry)) || !json.Valid(page) {
			return
		}

		var got txform.List

		want := txform.Entry{ID: txid.Parse("c0ffee"), Slot: 5, HasSlot: true, Failed: true}
		if err := json.Unmarshal(page, &got); err != nil || len(got) != 2 || got[1] != want {
			t.Fatalf("got %+v, %v, want %+v as the second of two", got, err, want)
		}

		id := got[0].ID
		if id.Key().IsZero() || len(id.Text()) > txid.MaxLength || strings.ContainsAny(id.Hint(), " \x1b<") {
			t.Errorf("got the id %q with the hint %q, want a key, a bounded text and a plain hint", id.Text(), id.Hint())
		}
	})
}
