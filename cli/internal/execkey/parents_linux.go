package execkey

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
)

// parents returns the parent of each process that it can read.
func parents() map[int]int {
	found := map[int]int{}
	entries, _ := os.ReadDir("/proc") // Without it, only the program itself is killed.

	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}

		stat, _ := os.ReadFile("/proc/" + entry.Name() + "/stat") // The process may have ended.
		afterName := stat[bytes.LastIndexByte(stat, ')')+1:]

		var (
			state  string
			parent int
		)

		if _, err := fmt.Sscan(string(afterName), &state, &parent); err == nil {
			found[pid] = parent
		}
	}

	return found
}
