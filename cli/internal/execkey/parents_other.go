//go:build unix && !linux

package execkey

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// parents returns the parent of each process. If ps fails, only the program itself is killed.
func parents() map[int]int {
	ctx, cancel := context.WithTimeout(context.Background(), orphanWait)
	defer cancel()

	table, _ := exec.CommandContext(ctx, "/bin/ps", "-A", "-o", "pid=", "-o", "ppid=").Output()
	found := map[int]int{}

	for line := range strings.Lines(string(table)) {
		var pid, parent int
		if _, err := fmt.Sscan(line, &pid, &parent); err == nil {
			found[pid] = parent
		}
	}

	return found
}
