//go:build unix && !linux

package supervise

import (
	"os"
	"os/exec"
	"syscall"
)

// detach gives the child a group of its own, so that Ctrl-C reaches the launcher alone.
func detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

func askToStop(p *os.Process) error { return p.Signal(syscall.SIGTERM) }

// tether lets the child die with the launcher.
func tether(p *os.Process) (release func(), err error) {
	w, err := watch(p)
	return w.release, err
}
