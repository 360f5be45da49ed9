package move

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move/unsettled"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// In a file of version 1, the keys are followed by the frames of the vote log and the unsettled height, and a snapshot.
const (
	votesMagic  = "paradox/votes/1\n"
	heightMagic = "paradox/open/1\n"
	// noState stands in place of the snapshot if nothing was settled.
	noState = "paradox/no-state\n"

	// maxVotes bounds the vote log. It has the votes of one height, at most 40 kB for each view.
	maxVotes = 64 << 20
)

// readVotes reads the frame of the vote log, and returns nil if there is none.
func readVotes(in *bufio.Reader) ([]byte, error) {
	return readFrame(in, votesMagic, "vote log", maxVotes)
}

// readHeight reads the frame of the unsettled height, and returns nil if there is none.
func readHeight(in *bufio.Reader) (*unsettled.Height, error) {
	data, err := readFrame(in, heightMagic, "unsettled height", unsettled.MaxBytes)
	if err != nil || data == nil {
		return nil, err
	}

	h, err := unsettled.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%w: its unsettled height: %w", keys.ErrDamaged, err)
	}

	return h, nil
}

// isSnapshotNext reports whether a snapshot follows, and not noState. A whole file has one of the two.
func isSnapshotNext(in *bufio.Reader) (bool, error) {
	next, err := in.Peek(len(noState)) // A snapshot is longer.
	if err != nil {
		return false, Incomplete(fmt.Errorf("reading its state: %w", err))
	}

	return string(next) != noState, nil
}

// inVersion1 is In for the rest of a file of version 1.
func inVersion1(
	c *config.Config, f *network.File, in *bufio.Reader, sealed []byte, pass keys.Passphrase,
) (*keys.Keys, *snapshot.Info, error) {
	votes, err := readVotes(in)
	if err != nil {
		return nil, nil, err
	}

	height, err := readHeight(in)
	if err != nil {
		return nil, nil, err
	}

	hasState, err := isSnapshotNext(in)
	if err != nil {
		return nil, nil, err
	}

	var state *os.File

	if hasState {
		var discard func()
		if state, discard, err = spoolState(c, f, in); err != nil {
			return nil, nil, err
		}
		defer discard()
	}

	// A file that does not open leaves nothing: the next one may be another, and would inherit its vote log.
	var info *snapshot.Info

	k, err := keys.RestoreAfter(c.KeyDir(), sealed, pass, func() (err error) {
		if state != nil {
			info, err = snapshot.ImportDir(c.DataDir(), f, state)
			if err != nil && !errors.Is(err, snapshot.ErrHasState) { // An interrupted attempt has brought the state.
				return err
			}
		}

		if height != nil {
			// The cutoffs are attached under the hash of the keys.
			if err := importCutoffs(c, f, height.Detach(sha256.Sum256(sealed)), true); err != nil {
				return err
			}

			if err := height.Import(c.DataDir(), f); err != nil {
				return err
			}
		}

		if err := importVotes(c, votes); err != nil {
			return err
		}

		return noteSource(c, sealed)
	})

	return k, info, err
}

// checkVersion1 is Check for the rest of a file of version 1.
func checkVersion1(in *bufio.Reader) error {
	votes, err := readVotes(in)
	if err != nil {
		return err
	}

	if votes != nil {
		if err := records.CheckVotes(votes); err != nil {
			return fmt.Errorf("%w: its vote log: %w", keys.ErrDamaged, err)
		}
	}

	if _, err := readHeight(in); err != nil {
		return err
	}

	if hasState, err := isSnapshotNext(in); err != nil || !hasState {
		return err
	}

	return snapshot.Check(in)
}
