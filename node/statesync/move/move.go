// Package move takes a node from one home to another, for instance when its provider takes the machine back. Its file
// has the keys, sealed with a passphrase, the vote log, the webhook's progress and the database, and it names the
// settings that the new home needs (docs/spec/move.md).
//
// The old home votes no more before the keys leave it. The new one is silent for a height if the other
// members can decide without it, since the file may have been taken in before; otherwise it relies on the log.
package move

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/statesync/homeproof"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	maxKeys  = 16 << 10 // bytes of the sealed keys; they have some 1,300
	maxError = 1 << 10  // bytes of an error's text from the running node
)

// errBusy means that the node runs and cannot be asked.
var errBusy = usererr.Remedy(fmt.Errorf("%w: the node runs", storage.ErrLocked),
	"stop it, or let it answer while it runs: paradox config set admin.listen 127.0.0.1:6060, and start it again")

// errOtherRelease means that the listener lacks a route.
var errOtherRelease = errors.New("admin.listen leads to a node of another release, or to another program; " +
	"stop the node, or start it again with this binary")

// Snapshot writes a snapshot of a home: from its data directory, or, while the node runs, from its operator's listener.
func Snapshot(ctx context.Context, c *config.Config, f *network.File, w io.Writer) error {
	_, err := snapshot.ExportDir(c.DataDir(), f, w)
	if !errors.Is(err, storage.ErrLocked) {
		return err
	}
	return ask(ctx, c, http.MethodGet, "/snapshot", w)
}

// ask sends a request to the running node's operator's listener, and copies the answer.
func ask(ctx context.Context, c *config.Config, method, path string, w io.Writer) error {
	if c.Admin.Listen == "" {
		return errBusy
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://"+c.Admin.Listen+path, nil)
	if err != nil {
		return fmt.Errorf("admin.listen: %w", err)
	}

	if err := homeproof.Add(c, request); err != nil {
		return err
	}

	answer, err := httpclient.Do(request)
	if err != nil {
		return fmt.Errorf("asking the running node: %w", err)
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusNotFound {
		return errOtherRelease
	}
	if answer.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(io.LimitReader(answer.Body, maxError))
		return fmt.Errorf("the running node refuses: %w", parseRefusal(text))
	}

	if _, err := io.Copy(w, answer.Body); err != nil {
		return fmt.Errorf("reading the running node's answer: %w", err)
	}
	return nil
}

// parseRefusal turns the body of an error response into an error, and restores the sentinel on which callers branch.
func parseRefusal(body []byte) error {
	text := string(bytes.TrimSpace(body))
	if text == snapshot.ErrNothingSettled.Error() {
		return snapshot.ErrNothingSettled
	}
	return errors.New(text)
}

// Incomplete returns the error of input that ends before its state begins, for a reason such as "it is empty".
func Incomplete(reason error) error {
	return usererr.Mark(keys.ErrDamaged, usererr.Advise(fmt.Errorf("the file is not a whole move: %w", reason),
		usererr.Prose("run `paradox move out` again in the old home"),
		usererr.Prose("only if that home is gone, use `paradox keys restore`, which brings the keys but no state, "+
			"history, votes, waiting intents or webhook's progress")))
}

// ReadKeys reads the sealed keys with which a file begins, up to their last line. No two files have the same.
func ReadKeys(in *bufio.Reader) ([]byte, error) {
	var text []byte
	for !bytes.HasSuffix(text, []byte(armor.Footer+"\n")) {
		line, err := in.ReadSlice('\n')
		if text = append(text, line...); err != nil || len(text) > maxKeys {
			return nil, Incomplete(errors.New("it does not begin with sealed keys"))
		}
	}
	return text, nil
}

// isVersion1 reports whether what follows the keys is of version 1. Keys alone are what a killed Out leaves.
func isVersion1(in *bufio.Reader) (bool, error) {
	next, err := in.Peek(len(movefile.Magic))

	switch {
	case errors.Is(err, io.EOF):
		return false, Incomplete(errors.New("it has only the keys"))
	case err != nil:
		return false, Incomplete(fmt.Errorf("only the keys have arrived: %w", err))
	}

	return string(next) != movefile.Magic, nil
}
