package move

import (
	"bufio"
	"io"

	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/statesync/movefile"
)

// Check returns an error unless what Out has written opens with the passphrase and is whole. It writes
// nothing. It needs no network file, so it does not verify the state.
func Check(r io.Reader, pass keys.Passphrase) error {
	in := bufio.NewReader(r)
	text, err := ReadKeys(in)
	if err != nil {
		return err
	}
	if err := keys.CheckBackup(text, pass); err != nil {
		return err
	}

	if isVersion1(in) {
		return checkVersion1(in)
	}

	body, err := movefile.NewReader(in)
	if err != nil {
		return err
	}

	skip := func([]byte) error { return nil }
	if err := body.Essentials(skip); err != nil {
		return err
	}
	return body.History(skip)
}
