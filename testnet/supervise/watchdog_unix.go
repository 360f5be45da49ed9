//go:build unix

package supervise

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// A watchdog is a shell that kills a child when the launcher ends without having released it. Only Linux has a signal
// for the death of a parent. Elsewhere the nodes would outlive a closed terminal, and keep their ports and homes.
type watchdog struct {
	shell *exec.Cmd
	leash io.WriteCloser // The system closes leash when the launcher ends.
}

func watch(p *os.Process) (*watchdog, error) {
	shell := exec.Command("/bin/sh", "-c", "read -r line || kill -KILL "+strconv.Itoa(p.Pid)) //nolint:noctx // see release
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}

	leash, err := shell.StdinPipe()
	if err != nil {
		return nil, err
	}

	return &watchdog{shell: shell, leash: leash}, shell.Start()
}

// release ends the watchdog, and leaves the child alone.
func (w *watchdog) release() {
	fmt.Fprintln(w.leash)
	_ = w.shell.Wait() // It has nothing to report.
}
