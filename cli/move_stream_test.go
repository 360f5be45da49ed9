//go:build unix

package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// openPipe returns the reading end of a pipe that holds text and stays open, as a provider's shell
// leaves standard input.
func openPipe(t *testing.T, text string) *os.File {
	t.Helper()
	r, w, err := os.Pipe()
	must(t, err)
	t.Cleanup(func() { must(t, errors.Join(r.Close(), w.Close())) })
	_, err = io.WriteString(w, text)
	must(t, err)

	return r
}

func TestKeysLeaveAndArriveWithoutAnEndOfInput(t *testing.T) {
	s := newShell(t)
	env := []string{"PARADOX_NETWORK=" + s.networkFile()}
	run := func(home, input string, args ...string) string {
		t.Helper()
		in := openPipe(t, input)
		for i := range args {
			args[i] = strings.Replace(args[i], "/dev/stdin", fmt.Sprintf("/dev/fd/%d", in.Fd()), 1)
		}

		var out, said bytes.Buffer
		a := &app{in: in, out: &out, err: &said, environ: env, userDir: s.home, sealWork: quickWork}
		if code := execute(t.Context(), a, append(args, "--home", filepath.Join(s.home, home))); code != 0 {
			t.Fatalf("paradox %q: got exit %d, want 0: %s", args, code, &said)
		}

		return out.String()
	}

	const pass = "some words\n"
	run("first", "", "keys", "new")
	backup := run("first", pass, "keys", "backup", "--seal", "/dev/stdin")
	run("restored", backup+pass, "keys", "restore", "-", "--passphrase-file", "/dev/stdin")
	file := run("first", pass, "move", "out", "-", "--yes", "--seal", "/dev/stdin")
	run("moved", pass+file, "move", "in", "-")

	for _, home := range []string{"restored", "moved"} {
		if got, want := run(home, "", "keys", "show"), run("first", "", "keys", "show"); got != want {
			t.Errorf("%s has the keys\n%swant\n%s", home, got, want)
		}
	}
}

func TestAStreamThatStallsIsGivenUp(t *testing.T) {
	for _, sent := range []string{"", "half"} {
		synctest.Test(t, func(t *testing.T) {
			r, w := io.Pipe()
			defer w.Close()
			begin := time.Now()
			in := &stallingReader{ctx: t.Context(), in: io.MultiReader(strings.NewReader(sent), r)}
			got, err := io.ReadAll(in)
			if waited := time.Since(begin); string(got) != sent || !errors.Is(err, errStalled) || waited != time.Minute {
				t.Errorf("got %q, %v after %v, want %q, %v after a minute", got, err, waited, sent, errStalled)
			}
		})
	}
}
