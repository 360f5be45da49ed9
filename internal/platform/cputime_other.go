//go:build !unix && !windows

package platform

import (
	"errors"
	"time"
)

// ProcessorTime returns an error, because this system does not report a process's processor time.
func ProcessorTime() (time.Duration, error) { return 0, errors.ErrUnsupported }
