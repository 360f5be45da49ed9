//go:build unix

package execkey

import (
	"os"
	"slices"
	"syscall"
)

// maxGenerations bounds the search for a program's descendants.
const maxGenerations = 32

// killTree kills a program and its descendants. The child of a wrapper script would otherwise stay at its prompt, and
// read the user's next line. A process group would be simpler, but only one group can have the terminal and its Ctrl-C.
func killTree(program *os.Process) error {
	// A stopped process starts no further child, and keeps those that it has.
	if err := program.Signal(syscall.SIGSTOP); err != nil {
		return err
	}

	tree := []int{program.Pid}

	for known, round := 0, 0; known < len(tree) && round < maxGenerations; round++ {
		known = len(tree)

		for pid, parent := range parents() {
			if slices.Contains(tree, parent) && !slices.Contains(tree, pid) {
				_ = syscall.Kill(pid, syscall.SIGSTOP) // It may have ended, or belong to another user.
				tree = append(tree, pid)
			}
		}
	}

	for _, pid := range slices.Backward(tree[1:]) {
		_ = syscall.Kill(pid, syscall.SIGKILL) // The same applies here.
	}

	return program.Kill()
}
