package standby

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

func TestAnswersHaveTheTypesOfTheAPI(t *testing.T) {
	handler := UnhealthyHandler(func() Reason { return Reason{Detail: "no keys", Remedy: "Bring them."} })
	start := wire.Check{Name: "start", Status: wire.Unhealthy, Detail: "no keys", Remedy: "Bring them."}
	for _, c := range []struct {
		path      string
		status    int
		got, want any
	}{
		{"/livez", http.StatusOK, new(wire.Live), &wire.Live{Status: "ok"}},
		{"/health", http.StatusServiceUnavailable, new(wire.Health), wire.NewHealth(start)},
	} {
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, c.path, nil))

		body := json.NewDecoder(answer.Body)
		body.DisallowUnknownFields()
		if err := body.Decode(c.got); err != nil || answer.Code != c.status || !reflect.DeepEqual(c.got, c.want) {
			t.Errorf("%s: got %d, %+v, %v, want %d, %+v", c.path, answer.Code, c.got, err, c.status, c.want)
		}
	}
}
