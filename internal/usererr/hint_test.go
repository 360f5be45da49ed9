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
