package client

import (
	"fmt"
	"os"
	"strings"
)

// Unfinished returns the payments and asks that 0.10.0 or an earlier release has stored without a reference, and that
// may count.
func (r OutboxReader) Unfinished() (list []*UnfinishedError, _ error) {
	files, err := os.ReadDir(r.dir)
	if unlessMissing(err) != nil {
		return nil, fmt.Errorf("reading an outbox: %w", err)
	}

	for _, f := range files {
		name, isOpen := strings.CutSuffix(f.Name(), openSuffix)
		if !isOpen {
			continue
		}

		stored, err := readRecord(r.dir, name, openSuffix)
		if err != nil {
			return nil, err
		}

		if stored != nil && stored.isUnfinished() {
			list = append(list, &UnfinishedError{Reference: unnamedPrefix + name, Earlier: stored.last()})
		}
	}

	return list, nil
}
