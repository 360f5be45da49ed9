package cli

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

// A linked key directory is filled file by file.
func TestAWaitingNodeStartsOnlyWithAllKeys(t *testing.T) {
	t.Parallel()

	c := &config.Config{Home: t.TempDir()}
	c.API.Listen = "127.0.0.1:0"

	must(t, os.Mkdir(c.KeyDir(), 0o700))

	ended, cancel := context.WithCancel(t.Context())
	cancel()

	must(t, keys.WhileAbsent(c.KeyDir(), func() error {
		for _, name := range []string{keys.MemberFile, keys.VRFFile, keys.FeePayerFile} {
			for _, text := range []string{"", "key"} {
				must(t, os.WriteFile(filepath.Join(c.KeyDir(), name), []byte(text), 0o600))

				want := name == keys.FeePayerFile && text != ""
				if got, err := waitForKeys(ended, &app{err: io.Discard}, c); got != want || err != nil {
					t.Errorf("%s with %q: got %t, %v, want %t", name, text, got, err, want)
				}
			}
		}

		return nil
	}))
}
