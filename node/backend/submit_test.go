package backend

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/mempool"
)

// On a full disk no submitted intent can be stored. A thousand of them make one line, and the next failure after a success is news.
func TestIntentsThatCannotBeStoredMakeOneLine(t *testing.T) {
	var log bytes.Buffer
	logger, unstored := slog.New(slog.NewTextHandler(&log, nil)), new(storeFailures)
	for round := 1; round <= 2; round++ {
		for range 1000 {
			unstored.note(t.Context(), logger, fmt.Errorf("%w: the disk is full", mempool.ErrDisk))
		}
		if got := strings.Count(log.String(), "\n"); got != round {
			t.Errorf("got %d lines, want %d", got, round)
		}
		unstored.note(t.Context(), logger, nil)
	}
}
