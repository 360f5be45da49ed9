package usererr_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

func TestSplitTakesTheHintsOutOfAWrappedMessage(t *testing.T) {
	inner := usererr.Advise(usererr.Input.Errorf("no entry"), usererr.Command("open one", "wallet", "open"))
	outer := usererr.Advise(fmt.Errorf("paying: %w; nothing was sent", inner), usererr.Repeat("repeat it"))
	err := errors.Join(outer, usererr.Remedy(errors.New("is it up?"), "start it"))

	cause, hints := usererr.Split(err, err.Error())
	if want := "paying: no entry; nothing was sent\nis it up?"; cause != want {
		t.Errorf("got the cause %q, want %q", cause, want)
	}

	if got, want := fmt.Sprint(hints), "[open one: paradox wallet open repeat it start it]"; got != want {
		t.Errorf("got the hints %s, want %s", got, want)
	}
}

type fieldError struct{ problem, separator, remedy string }

func (e fieldError) Error() string      { return e.problem + e.separator + e.remedy }
func (e fieldError) Hint() usererr.Hint { return usererr.Hint{Text: e.remedy} }

func TestSplitTakesTheRemedyOfAField(t *testing.T) {
	err := fmt.Errorf("reading: %w", errors.Join(
		fieldError{"a is empty", "; ", "set a"}, fieldError{"b is 7", ". ", "Use 8."}, fieldError{"c is odd", "", ""}))

	cause, hints := usererr.Split(err, err.Error())
	if want := "reading: a is empty\nb is 7\nc is odd"; cause != want {
		t.Errorf("got the cause %q, want %q", cause, want)
	}

	if got, want := fmt.Sprint(hints), "[set a Use 8.]"; got != want {
		t.Errorf("got the hints %s, want %s", got, want)
	}
}
