// Package move takes a node from one home to another, for instance when its provider takes the machine back. What it writes holds the keys, sealed
// with a passphrase, the vote log, the unsettled height, the cutoffs, and a snapshot (docs/akash.md).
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
	"os"

	"filippo.io/age/armor"

	"github.com/phantom-paradox/paradox/internal/outward"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	maxKeys  = 16 << 10 // bytes of the sealed keys; they have some 1,300
	maxError = 1 << 10  // bytes of an error's text from the running node
)

// noState follows the keys in place of a snapshot when nothing is settled, so that the reader knows
// the end of the file without an end of input. A file may also end with the keys.
const noState = "paradox/no-state\n"

// errBusy means that the node runs and cannot be asked.
var errBusy = fmt.Errorf("%w: the node runs; stop it, or let it answer while it runs: paradox config set admin.listen 127.0.0.1:6060, and start it again", storage.ErrLocked)

// A Sealing is how keys leave a home.
type Sealing struct {
	Ask        keys.Passphrase // of keys that are sealed already
	Passphrase string          // of what is written
	Work       int             // scrypt work factor: keys.SealWork outside tests
}

// Out ends the votes of a home's node for good, and writes its keys and its state. The node may run. If Out fails, it can be called again.
func Out(ctx context.Context, c *config.Config, f *network.File, s Sealing, w io.Writer) error {
	text, err := keys.Backup(c.KeyDir(), s.Ask, s.Passphrase, s.Work)
	if err != nil {
		return err
	}

	if err = records.CheckNetwork(c.DataDir(), f); err == nil {
		err = records.Retire(c.DataDir())
	}
	if errors.Is(err, storage.ErrLocked) {
		err = ask(ctx, c, http.MethodPost, "/retire", io.Discard)
	}
	if err != nil {
		return err
	}

	if _, err := w.Write(text); err != nil {
		return fmt.Errorf("writing the keys: %w", err)
	}
	if err := writeVotes(ctx, c, w); err != nil {
		return fmt.Errorf("the keys are written, the vote log is not: %w; the node votes no more: run this again", err)
	}
	height, err := exportHeight(ctx, c, f)
	if err != nil {
		return fmt.Errorf("the unsettled height is not written: %w; the node votes no more: run this again", err)
	}

	state := &stateWriter{out: w, height: height, label: cutoffsLabel(text)}
	if err := state.writeHome(ctx, c, f); err != nil {
		return fmt.Errorf("the keys are written, the state is not: %w; the node votes no more: run this again", err)
	}
	return nil
}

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

	answer, err := outward.Do(request)
	if err != nil {
		return fmt.Errorf("asking the running node: %w", err)
	}
	defer answer.Body.Close()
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

// In fills a new home with what Out has written. The keys come last, since a node that waits for them starts at once. Info is nil without a state.
// In does not wait for the end of r, which a shell into a container never sends.
func In(c *config.Config, f *network.File, r io.Reader, pass keys.Passphrase) (*keys.Keys, *snapshot.Info, error) {
	if entries, err := os.ReadDir(c.KeyDir()); err == nil && len(entries) > 0 {
		return nil, nil, fmt.Errorf("%s: %w; a key that has voted must not be replaced: take another home", c.KeyDir(), keys.ErrExists)
	}
	if err := os.MkdirAll(c.Home, 0o700); err != nil {
		return nil, nil, fmt.Errorf("home: %w", err)
	}

	in := bufio.NewReader(r)
	text, err := ReadKeys(in)
	if err != nil {
		return nil, nil, err
	}

	votes, err := readVotes(in)
	if err != nil {
		return nil, nil, err
	}
	height, err := readHeight(in)
	if err != nil {
		return nil, nil, err
	}

	next, err := in.Peek(len(noState)) // A snapshot is longer.
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, nil, fmt.Errorf("reading the state: %w", err)
	}
	var state *os.File
	if len(next) > 0 && string(next) != noState {
		var discard func()
		if state, discard, err = spoolState(c, f, in); err != nil {
			return nil, nil, err
		}
		defer discard()
	}

	// A file that does not open leaves nothing: the next one may be another, and would inherit its vote log.
	var info *snapshot.Info
	k, err := keys.RestoreAfter(c.KeyDir(), text, pass, func() (err error) {
		if state != nil {
			info, err = snapshot.ImportDir(c.DataDir(), f, state)
			if err != nil && !errors.Is(err, snapshot.ErrHasState) { // An interrupted attempt has brought the state.
				return err
			}
		}
		if height != nil {
			if err := importCutoffs(c, f, height.Detach(cutoffsLabel(text)), true); err != nil {
				return err
			}
			if err := height.Import(c.DataDir(), f); err != nil {
				return err
			}
		}

		if votes == nil {
			return records.EndWaiver(c.DataDir())
		}
		return records.ImportVotes(c.DataDir(), votes)
	})
	return k, info, err
}

// ReadKeys reads the sealed keys with which a file begins, up to their last line. No two files have the same.
func ReadKeys(in *bufio.Reader) ([]byte, error) {
	var text []byte
	for len(text) < maxKeys && !bytes.HasSuffix(text, []byte(armor.Footer+"\n")) {
		line, err := in.ReadSlice('\n')
		text = append(text, line...)
		if err != nil {
			return nil, fmt.Errorf("%w: it does not begin with keys, as `paradox move out` writes them", keys.ErrDamaged)
		}
	}
	return text, nil
}
