//go:build unix

package platform

import (
	"syscall"
	"time"
)

// ProcessorTime returns the time that this process has run, in user code and in the system.
func ProcessorTime() (time.Duration, error) {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0, err
	}

	return time.Duration(u.Utime.Nano() + u.Stime.Nano()), nil
}
