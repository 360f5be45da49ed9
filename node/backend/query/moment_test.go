package query

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/wire"
)

func TestMoments(t *testing.T) {
	for text, want := range map[string]moment{"7": {event: 6, whole: true}, "7.3": {event: 7, index: 3}} {
		if got, err := parseMoment(text); err != nil || got != want {
			t.Errorf("parseMoment(%q) = %+v, %v, want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{"0", "", "x", "7.", "7.x", "-1", ".1"} {
		if got, err := parseMoment(text); !errors.Is(err, wire.ErrBadCursor) {
			t.Errorf("parseMoment(%q) = %+v, %v, want %v", text, got, err, wire.ErrBadCursor)
		}
	}
}
