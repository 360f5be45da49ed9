package client

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// Each calls visit with every intent that was signed for a reference, in no order, and with whether
// [Outbox.SubmitAll] has seen it settled. It must not run beside other calls of the outbox.
func (o *Outbox) Each(visit func(signed *intent.Signed, settled bool)) error {
	for _, dir := range []string{o.dir, filepath.Join(o.dir, settledDir)} {
		files, err := os.ReadDir(dir)
		if unlessMissing(err) != nil {
			return fmt.Errorf("reading an outbox: %w", err)
		}

		for _, f := range files {
			name, kept := strings.CutSuffix(f.Name(), keptSuffix)
			if !kept {
				continue
			}
			r, err := readRecord(dir, name, keptSuffix)
			if err != nil {
				return fmt.Errorf("reading an outbox: %w", err)
			}
			for k := 0; r != nil && k < len(r.attempts); k++ {
				visit(r.attempts[k], dir != o.dir)
			}
		}
	}
	return nil
}
