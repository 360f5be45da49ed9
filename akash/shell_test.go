package akash

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"filippo.io/age"
	"filippo.io/age/armor"
	"github.com/gorilla/websocket"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

const someKeys = armor.Header + "\nAAAA\n" + armor.Footer + "\n"

// scripted returns a deployed node whose provider answers each shell with frames, and counts the shells.
func scripted(t *testing.T, frames ...string) (*world, *Container, *atomic.Int32) {
	return scriptedInTurn(t, frames)
}

// scriptedInTurn is scripted with other frames for each shell. The last ones are repeated.
func scriptedInTurn(t *testing.T, turns ...[]string) (*world, *Container, *atomic.Int32) {
	w, shells := newWorld(t), new(atomic.Int32)
	w.server.Provider.Config.Handler = http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		frames := turns[min(int(shells.Add(1)), len(turns))-1]
		conn, err := new(websocket.Upgrader).Upgrade(rw, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()

		if !strings.Contains(r.URL.RawQuery, "--dry-run") {
			_, _, _ = conn.ReadMessage() // The passphrase.
		}
		for _, f := range frames {
			_ = conn.WriteMessage(websocket.BinaryMessage, []byte(f)) // The client may have had enough.
		}
	})

	w.must()
	node, err := w.deployer("").Container()
	if err != nil {
		t.Fatal(err)
	}

	return w, node, shells
}

// The frames begin with their stream's code: d is output, e messages, f the result and g a failure.
func TestABackupCountsOnlyWhenItIsWhole(t *testing.T) {
	const done = `f{"exit_code":0}`
	for says, frames := range map[string][]string{
		"":                         {"d" + someKeys[:9], "", "ea note", "d" + someKeys[9:], done},
		"ended before the command": {"d" + someKeys},
		"does not begin with":      {"d" + someKeys[:40], done},
		"exit code 2: no keys":     {"eno keys\x1b\n", `f{"exit_code":2}`},
		"needs a running":          {`f{"exit_code":0,"message":"no active replicas"}`},
		"does not say why":         {"g"},
		"unreadable":               {"d" + someKeys, "f{}"},
		"more than a node writes":  {"d" + someKeys + strings.Repeat("x", maxBackup), done},
	} {
		_, node, _ := scripted(t, frames...)

		var out bytes.Buffer
		err := node.Backup(t.Context(), "some words", &out)
		if says == "" && (err != nil || out.String() != someKeys) {
			t.Errorf("got %q, %v, want the keys", &out, err)
		}
		if says != "" && (err == nil || !strings.Contains(err.Error(), says)) {
			t.Errorf("got %v, want an error with %q", err, says)
		}
	}
}

func TestACommandHasRunOnlyIfItHasPrintedOrFailed(t *testing.T) {
	const done = `f{"exit_code":0}`
	for _, c := range []struct {
		frames []string
		ran    bool
	}{
		{[]string{done}, false},
		{[]string{"d", "e", done}, false},
		{[]string{"d\n", done}, true},
		{[]string{"ea note", done}, true},
		{[]string{`f{"exit_code":4}`}, true},
	} {
		_, node, _ := scripted(t, c.frames...)

		err := node.run(t.Context(), strings.NewReader("input"), io.Discard, "health")
		if errors.Is(err, ErrShell) == c.ran {
			t.Errorf("%q: got %v, want it to count as run: %t", c.frames, err, c.ran)
		}
	}
}

func TestNoPassphraseGoesToAnUnprovenProvider(t *testing.T) {
	w, node, shells := scripted(t, "d"+someKeys, `f{"exit_code":0}`)
	w.server.On(http.MethodGet, "/akash/cert", akashtest.Says(http.StatusNotFound, ""))
	wantError(t, node.Backup(t.Context(), "some words", io.Discard), ErrImpostor, "--chain-api")

	w.server.Publish([]byte("another certificate"))
	wantError(t, node.Backup(t.Context(), "some words", io.Discard), ErrImpostor, "has not published")
	wantError(t, w.client.Logs(t.Context(), node.lease, LogOptions{}, nil), ErrImpostor)
	if n := shells.Load(); n != 0 {
		t.Errorf("the provider got %d requests, want none", n)
	}
}

func TestAFileWithoutKeysIsNotSent(t *testing.T) {
	_, node, shells := scripted(t)
	for _, text := range []string{"", "{}", someKeys[:40]} {
		wantError(t, node.Restore(t.Context(), "some words", strings.NewReader(text)), ErrNoKeys)
		wantError(t, node.MoveIn(t.Context(), "some words", strings.NewReader(text)), ErrNoKeys)
	}

	if n := shells.Load(); n != 0 {
		t.Errorf("the provider got %d requests, want none", n)
	}
}

// The provider stops reading soon after the last pong, so no long run of input may lie between two.
func TestPongsAccompanyAnUpload(t *testing.T) {
	const frames = 20
	w, node, _ := scripted(t)
	w.server.Provider.Config.Handler = http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		conn, err := new(websocket.Upgrader).Upgrade(rw, r, nil)
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()

		pongs := 0
		conn.SetPongHandler(func(data string) error {
			pongs++
			if data == "still there?" {
				_ = conn.WriteMessage(websocket.BinaryMessage, []byte("ddone")) // A failure fails the client.
				return conn.WriteMessage(websocket.BinaryMessage, []byte(`f{"exit_code":0}`))
			}
			return nil
		})
		for i := range frames {
			if _, _, err := conn.ReadMessage(); err != nil || pongs <= i {
				t.Errorf("frame %d: got %v after %d pongs, want one for each frame", i, err, pongs)
				return
			}
		}

		_ = conn.WriteMessage(websocket.PingMessage, []byte("still there?")) // A failure fails the client.
		_, _, _ = conn.ReadMessage()                                         // It returns when the client has left.
	})

	if err := node.run(t.Context(), bytes.NewReader(make([]byte, frames*shellChunk)), io.Discard); err != nil {
		t.Error(err)
	}
}

func sealedText(t *testing.T, keys string) *bytes.Buffer {
	to, err := age.NewScryptRecipient("some w\u00f6rds")
	if err != nil {
		t.Fatal(err)
	}
	to.SetWorkFactor(4)
	var sealed bytes.Buffer
	armoured := armor.NewWriter(&sealed)
	text, err := age.Encrypt(armoured, to)
	if err == nil {
		_, err = io.WriteString(text, keys)
	}
	if err := errors.Join(err, text.Close(), armoured.Close()); err != nil {
		t.Fatal(err)
	}

	return &sealed
}

// The node seals with a passphrase without the spaces at its ends, and in Unicode's composed form.
func TestKeysThatTheNodeHasAlreadyCountAsGiven(t *testing.T) {
	sealed := sealedText(t, "keys")

	for _, typed := range []string{"some w\u00f6rds", "some w\u00f6rds ", "some wo\u0308rds"} {
		if got := unseal(sealed.Bytes(), typed); string(got) != "keys" {
			t.Errorf("%+q: got %q, want the keys, to compare them with the node's", typed, got)
		}
	}

	const done = `f{"exit_code":0}`
	refused := []string{"ea key is there already", `f{"exit_code":5}`}
	source := fmt.Sprintf(`d{"source":"%x"}`, sha256.Sum256(sealed.Bytes()))

	for says, turns := range map[string][][]string{
		"<nil>":                {refused, {"g"}, {`f{"exit_code":2}`}, {"d" + sealed.String(), done}, {source, done}},
		"not from this file":   {refused, {"d" + sealed.String(), done}, {`d{"source":"other"}`, done}},
		"run this again":       {refused, {"g"}},
		"--await-keys":         {refused, {"d" + sealedText(t, "others").String(), done}},
		"backup does not open": {refused, {"d" + someKeys, done}},
	} {
		_, node, _ := scriptedInTurn(t, turns...)

		err := node.MoveIn(t.Context(), "some w\u00f6rds", strings.NewReader(sealed.String()+"a state"))
		if !strings.Contains(fmt.Sprint(err), says) {
			t.Errorf("a repeated move: got %v, want %s", err, says)
		}
	}
}
