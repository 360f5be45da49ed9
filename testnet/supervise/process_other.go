//go:build !unix && !windows

package supervise

import (
	"os"
	"os/exec"
)

func detach(*exec.Cmd) {}

// askToStop sends the only signal that every system has; a node's database survives it.
func askToStop(p *os.Process) error { return p.Kill() }

func tether(*os.Process) (release func(), err error) { return func() {}, nil }
