package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/move"
)

// A member has moved twice, and its operator picks the file of the first move before that of the second.
func TestAnOlderFileDoesNotLendItsVoteLogToANewerOne(t *testing.T) {
	c := newCluster(t, 1)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	out := func(from *config.Config, pass string) []byte {
		var file bytes.Buffer
		c.halt(0)
		must(move.Out(t.Context(), from, c.file, move.Sealing{Passphrase: pass, Work: 4}, &file))
		return file.Bytes()
	}
	in := func(to *config.Config, file []byte, pass string) error {
		_, _, err := new(move.Options).In(to, c.file, bytes.NewReader(file),
			func(string) (string, error) { return pass, nil })
		return err
	}
	newHome := func() *config.Config { return &config.Config{Home: filepath.Join(t.TempDir(), "volume")} }

	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	c.settled(c.take(0, c.pay(a, b, 1000)))
	first := &config.Config{Home: filepath.Join(c.dir, "0")}
	c.writeKeys(0, first.KeyDir())
	older := out(first, "older words")

	second := c.config(0, false)
	second.Settings.Home = newHome().Home
	must(in(second.Settings, older, "older words"))
	must(c.startConfig(0, second))
	c.settled(c.take(0, c.pay(a, b, 2000)))
	newer := out(second.Settings, "newer words")

	t.Run("only a whole file passes the check", func(t *testing.T) {
		check := func(file []byte) error {
			return move.Check(bytes.NewReader(file), func(string) (string, error) { return "newer words", nil })
		}
		if err := check(newer); err != nil {
			t.Errorf("got %v, want no damage", err)
		}

		for back := 1; back < 400; back += 7 {
			changed := bytes.Clone(newer)
			changed[len(newer)-back] ^= 1
			if cut, flipped := check(newer[:len(newer)-back]), check(changed); cut == nil || flipped == nil {
				t.Errorf("%d bytes from the end: got %v for a cut and %v for a change, want errors", back, cut, flipped)
			}
		}
	})

	t.Run("its passphrase was another", func(t *testing.T) {
		home := newHome()
		if err := in(home, older, "newer words"); !errors.Is(err, keys.ErrPassphrase) {
			t.Fatalf("got %v, want %v", err, keys.ErrPassphrase)
		}
		if _, err := os.Stat(home.DataDir()); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the data directory: got %v, want none from a file that did not open", err)
		}
	})

	t.Run("it was killed before the keys", func(t *testing.T) {
		for _, next := range []struct {
			file []byte
			pass string
			want records.Waiver
		}{{older, "older words", records.Carried}, {newer, "newer words", records.NoWaiver}} {
			home := newHome()
			err := errors.Join(in(home, older, "older words"), os.RemoveAll(home.KeyDir()),
				in(home, next.file, next.pass))
			_, loss, unread := records.Silence(home.DataDir())
			if err != nil || unread != nil || loss.Reason == "" || loss.Waiver != next.want {
				t.Errorf("%s: got the loss %+v, %v, %v, want the waiver %d", next.pass, loss, err, unread, next.want)
			}
		}
	})
}
