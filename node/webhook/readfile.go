package webhook

import (
	"errors"
	"io/fs"
	"os"
	"time"
)

// A file that is not read at the start is overwritten later, and the calls that it stands for are lost. So a
// failed read is repeated for two seconds, which delays only the start of a node whose disk fails.
const (
	readAttempts = 5
	readPause    = 500 * time.Millisecond
)

// readFile is os.ReadFile with repetitions.
func readFile(name string) ([]byte, error) {
	for attempt := 1; ; attempt++ {
		data, err := os.ReadFile(name)
		if err == nil || errors.Is(err, fs.ErrNotExist) || attempt == readAttempts {
			return data, err
		}

		time.Sleep(readPause)
	}
}
