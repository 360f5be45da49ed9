package resuming

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestOnlyTheHomesOperatorEndsWhatTheyHaveSeen(t *testing.T) {
	home := t.TempDir()
	lost := Silence{Loss: "a new disk", Run: "1"}
	halted := Silence{Halt: "a twin", Loss: "a new disk", Run: "1"}
	moved := Silence{Halt: "moved", Moved: true, Run: "1"}

	for name, c := range map[string]struct {
		home            string
		seen, is, after Silence
		refusal         string
	}{
		"a loss":           {home, lost, lost, Silence{Loss: lost.Loss, Accepted: true, Run: "2"}, ""},
		"a halt":           {home, halted, halted, Silence{Loss: lost.Loss, Run: "2"}, ""},
		"a lasting cause":  {home, halted, halted, Silence{Halt: "a twin", Run: "2"}, "stopped voting again"},
		"a failed write":   {home, lost, lost, Silence{Loss: lost.Loss, Run: "2"}, "still silent"},
		"another home":     {t.TempDir(), lost, lost, Silence{}, "own home"},
		"a new halt":       {home, lost, halted, Silence{}, "has changed"},
		"an unseen risk":   {home, halted, lost, Silence{}, "has changed"},
		"a key that moved": {home, moved, moved, Silence{}, "has changed"},
	} {
		var state atomic.Pointer[Silence]

		state.Store(&c.is)

		node := httptest.NewServer(Server{
			Home: home, Silence: func() Silence { return *state.Load() }, Restart: func(string) { state.Store(&c.after) },
		}.Before(http.NotFoundHandler()))
		t.Cleanup(node.Close)

		err := Client{Home: c.home, Listen: node.Listener.Addr().String()}.Resume(t.Context(), c.seen)
		if (err == nil) != (c.refusal == "") || (err != nil && !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%s: got %v, want the refusal %q", name, err, c.refusal)
		}

		want := c.after.Run != ""
		if got := state.Load() == &c.after; got != want {
			t.Errorf("%s: got a restart: %t, want %t", name, got, want)
		}
	}
}

func FuzzARequestWithoutATokenIsRefused(f *testing.F) {
	f.Add(`{"token":"","seen":{"halt":"a twin"}}`)

	node := Server{Home: f.TempDir(), Silence: func() Silence { return Silence{Halt: "a twin"} }}

	f.Fuzz(func(t *testing.T, body string) {
		answer := httptest.NewRecorder()
		node.serveResume(answer, httptest.NewRequest(http.MethodPost, route, strings.NewReader(body)))

		if answer.Code != http.StatusForbidden {
			t.Errorf("got the status %d, want 403", answer.Code)
		}
	})
}

func TestANodeThatCouldNotStartAgainIsNotStopped(t *testing.T) {
	home := t.TempDir()
	halted := Silence{Halt: "a twin", Run: "1"}
	full := errors.New("the disk is full")
	node := httptest.NewServer(Server{
		Home: home, Silence: func() Silence { return halted }, CheckRestart: func() error { return full },
		Restart: func(string) { t.Error("got a restart, want none") },
	}.Before(http.NotFoundHandler()))
	t.Cleanup(node.Close)

	err := Client{Home: home, Listen: node.Listener.Addr().String()}.Resume(t.Context(), halted)
	if err == nil || !strings.Contains(err.Error(), full.Error()) {
		t.Errorf("got %v, want %v", err, full)
	}
}
