package platform

import (
	"syscall"
	"time"
)

// ProcessorTime returns the time that this process has run, in user code and in the system.
func ProcessorTime() (time.Duration, error) {
	var u syscall.Rusage

	self, err := syscall.GetCurrentProcess()
	if err == nil {
		err = syscall.GetProcessTimes(self, &u.CreationTime, &u.ExitTime, &u.KernelTime, &u.UserTime)
	}

	if err != nil {
		return 0, err
	}

	ticks := func(t syscall.Filetime) int64 { return int64(t.HighDateTime)<<32 | int64(t.LowDateTime) }

	return time.Duration(ticks(u.KernelTime)+ticks(u.UserTime)) * 100 * time.Nanosecond, nil
}
