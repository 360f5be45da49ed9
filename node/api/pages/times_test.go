package pages

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/wire"
)

// closedEarly is a Source whose item has changed hands in a height that was due at 90 s, and has settled at 7 s.
type closedEarly struct{ anyItem }

func (closedEarly) Item(_ context.Context, item string, _ wire.Page) (*wire.Item, error) {
	return &wire.Item{Item: item, History: []wire.ItemOwner{{Height: 1, Time: 90}}}, nil
}

func (closedEarly) Round(context.Context, uint64) (*wire.Round, error) {
	return &wire.Round{Settlement: wire.Settlement{Time: 7}}, nil
}

func TestAnOwnerIsNotYoungerThanItsSettlement(t *testing.T) {
	site, err := New(Config{Source: closedEarly{}, Files: os.DirFS(".."), Network: &intent.Network{}, Window: true,
		Logger: slog.Default(), Catalogues: func() *catalogue.Set { return catalogue.NewSet(nil, nil) }})
	if err != nil {
		t.Fatal(err)
	}

	mux := http.NewServeMux()
	site.Register(mux)

	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/item/"+testMint.String()+"/cup", nil))

	if got := w.Body.String(); !strings.Contains(got, when(7)) {
		t.Errorf("got %s, want %q in it", got, when(7))
	}
}
