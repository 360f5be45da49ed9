package execkey

import (
	"context"
	"os"
	"os/exec"
	"strconv"
)

// killTree kills a program and its descendants. The child of a batch file would otherwise stay at its prompt.
func killTree(program *os.Process) error {
	ctx, cancel := context.WithTimeout(context.Background(), 5*orphanWait)
	defer cancel()

	if exec.CommandContext(ctx, "taskkill", "/T", "/F", "/PID", strconv.Itoa(program.Pid)).Run() == nil {
		return nil
	}

	return program.Kill()
}
