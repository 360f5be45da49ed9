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

	return checkBody(in)
}

// CheckLength is Check without the passphrase, so it does not open the keys.
func CheckLength(r io.Reader) error {
	in := bufio.NewReader(r)
	if _, err := ReadKeys(in); err != nil {
		return err
	}

	return checkBody(in)
}

// checkBody reads what follows the keys.
func checkBody(in *bufio.Reader) error {
	isOld, err := isVersion1(in)
	if err != nil {
		return err
	}

	if isOld {
		return checkVersion1(in)
	}

	body, err := movefile.NewReader(in)
	if err != nil {
		return err
	}

	if err := body.Essentials(skip); err != nil {
		return err
	}
	return body.History(skip)
}

func skip([]byte) error { return nil }
