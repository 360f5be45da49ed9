package move

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/snapshot"
)

// Check returns an error unless what Out has written opens with the passphrase and is whole. It writes
// nothing. It needs no network file, so it does not verify the signatures of certificates.
func Check(r io.Reader, pass keys.Passphrase) error {
	in := bufio.NewReader(r)
	text, err := ReadKeys(in)
	if err != nil {
		return err
	}
	if err := keys.CheckBackup(text, pass); err != nil {
		return err
	}

	votes, err := readVotes(in)
	if err != nil {
		return err
	}
	if votes != nil {
		if err := records.CheckVotes(votes); err != nil {
			return fmt.Errorf("%w: its vote log: %w", keys.ErrDamaged, err)
		}
	}
	height, err := readHeight(in)
	if err != nil {
		return err
	}

	// The snapshot's reader reports a failure to read. A release without frames may end with the keys.
	next, err := in.Peek(len(noState))
	if string(next) == noState || len(next) == 0 && errors.Is(err, io.EOF) && votes == nil && height == nil {
		return nil
	}
	return snapshot.Check(in)
}
