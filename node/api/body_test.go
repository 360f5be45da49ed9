package api

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
)

func TestABodyWhoseLinkEndsIsNotPassedOn(t *testing.T) {
	lost := fmt.Errorf("stream reset: connection closed: %w", io.EOF)
	body := io.MultiReader(strings.NewReader("half"), iotest.ErrReader(lost))
	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/api/intents", body)

	bodyFirst(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if got, err := io.ReadAll(r.Body); len(got) > 0 || !errors.Is(err, lost) {
			t.Errorf("got %q and %v, want no bytes and %v", got, err, lost)
		}
	})).ServeHTTP(httptest.NewRecorder(), request)
}
