//go:build unix

package meter

import (
	"syscall"
	"testing"
	"time"
)

// processorTime returns the time that this process has run, in user code and in the system.
func processorTime(b *testing.B) time.Duration {
	b.Helper()

	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}

	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
