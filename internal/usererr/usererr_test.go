package usererr_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

func TestAClassSurvivesWrappingAndAddsNoText(t *testing.T) {
	locked := usererr.InUse.Errorf("locked")
	err := usererr.Remedy(fmt.Errorf("opening: %w", locked), "stop process %d", 7)
	if got, want := err.Error(), "opening: locked; stop process 7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	for target, want := range map[error]bool{
		locked: true, usererr.InUse: true, usererr.Input: false, usererr.InUse.Errorf("locked"): false,
	} {
		if got := errors.Is(err, target); got != want {
			t.Errorf("errors.Is(%v): got %v, want %v", target, got, want)
		}
	}
	if err := usererr.Input.Wrap(nil); err != nil {
		t.Errorf("wrapping nil: got %v, want nil", err)
	}
}

func TestARemedyFollowsAQuestion(t *testing.T) {
	if got, want := usererr.Remedy(errors.New("is it up?"), "start it").Error(), "is it up? start it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
