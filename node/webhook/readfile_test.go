package webhook

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
)

func TestOneFailedReadLosesNoCall(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	for name, c := range map[string]struct {
		suffix, text string
		isKept       func(file string) bool
	}{
		"the last height": {"", "7\n", func(file string) bool { return OpenProgress(file, log).Needed() == 8 }},
		"missed heights": {missedSuffix, "2 4\n", func(file string) bool {
			return OpenProgress(file, log).Status().MissedHeights() == 3
		}},
		"confirmations": {promisesSuffix, `{"height":8,"intents":[{}]}` + "\n", func(file string) bool {
			s := &promises{file: file + promisesSuffix, log: log}
			s.load()

			return len(s.list) == 1
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "webhook")
			if err := os.Mkdir(file+c.suffix, 0o700); err != nil { // it cannot be read as a file
				t.Fatal(err)
			}

			kept := make(chan bool, 1)
			go func() { kept <- c.isKept(file) }()

			synctest.Wait()

			err := errors.Join(os.Remove(file+c.suffix), os.WriteFile(file+c.suffix, []byte(c.text), 0o600))
			if err != nil {
				t.Fatal(err)
			}

			if !<-kept {
				t.Errorf("%s: got nothing after one failed read, want what the file has", name)
			}
		})
	}
}
