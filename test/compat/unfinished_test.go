//go:build compat

package compat

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// unfinishedLine is a payment without a reference. Its wallet makes no other.
const unfinishedLine = "intent pay 7 TUSD shop --yes --key unfinished.json" + wallet

var madeReference = regexp.MustCompile(`auto-[A-Z2-7]{16}`)

// referenceOfFailure runs a command that must fail, and returns the reference that its error names.
func (f *fixture) referenceOfFailure(t *testing.T, tr tree, line string) string {
	t.Helper()

	_, err := output(command(t.Context(), f.dir, tr.binary(), strings.Fields(line)...))

	reference := madeReference.FindString(fmt.Sprint(err))
	if reference == "" {
		t.Fatalf("paradox %s: got %v, want an error that names a reference", line, err)
	}

	return reference
}

// storeUnfinished loses the submission of a command that has made its own reference, so that its note stays.
func (f *fixture) storeUnfinished(t *testing.T, release tree, net *process) {
	net.await(t, "/api/wallets/"+f.newWallet(t, release, "unfinished"), funded)

	f.Unfinished = f.referenceOfFailure(t, release, unfinishedLine+" --node "+f.front(t, net.api, losing).url)
}

// openUnfinished checks that an equal command stops at the note, and that its advice pays once.
func (f *fixture) openUnfinished(t *testing.T, current tree, net *process) {
	if f.Unfinished == "" {
		return
	}

	if got := f.referenceOfFailure(t, current, unfinishedLine); got != f.Unfinished {
		t.Errorf("an equal command: got the reference %s, want %s", got, f.Unfinished)
	}

	f.paradox(t, current, unfinishedLine+" --wait settled --reference "+f.Unfinished)

	history := net.await(t, "/api/wallets/"+f.address(t, current, "unfinished")+"/history", `"history"`)
	if got := strings.Count(history, `"type":"intent"`); got != 1 {
		t.Errorf("got %d payments, want 1: %s", got, history)
	}
}
