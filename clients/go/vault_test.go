package client

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestADraftNamesAFeePayerOnlyIfThereIsOne(t *testing.T) {
	asked := make(chan []string, 1)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked <- r.URL.Query()["fee_payer"]

		_, _ = io.WriteString(w, "{}") // The client reports a failed write.
	}))
	t.Cleanup(node.Close)

	c, err := New(node.URL)
	if err != nil {
		t.Fatal(err)
	}

	for payer, want := range map[intent.Key][]string{{}: nil, {7}: {intent.Key{7}.String()}} {
		if _, err := c.DraftMoveWith(t.Context(), VaultMove{}, DraftOptions{FeePayer: payer}); err != nil {
			t.Fatal(err)
		}

		if got := <-asked; !slices.Equal(got, want) {
			t.Errorf("got fee_payer %q, want %q", got, want)
		}
	}
}
