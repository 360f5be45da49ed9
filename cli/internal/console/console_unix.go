//go:build unix

package console

import (
	"errors"
	"time"

	"golang.org/x/sys/unix"
)

const controllingPath = "/dev/tty"

// hideEcho turns the echo off, and keeps the editing of lines and Ctrl-C.
func hideEcho(fd int) error {
	modes, err := unix.IoctlGetTermios(fd, getModes)
	if err != nil {
		return err
	}

	modes.Lflag &^= unix.ECHO
	modes.Lflag |= unix.ICANON | unix.ISIG
	modes.Iflag |= unix.ICRNL

	return unix.IoctlSetTermios(fd, setModes, modes)
}

// discardInput discards all unread input, including a line that has not been ended.
func discardInput(fd int) error {
	modes, err := unix.IoctlGetTermios(fd, getModes)
	if err != nil {
		return err
	}

	return unix.IoctlSetTermios(fd, flushAndSetModes, modes)
}

// unreadInput returns the size of the whole lines that wait to be read.
func unreadInput(fd int) int {
	n, _ := unix.IoctlGetInt(fd, countInput) // A terminal that has hung up has none.
	return n
}

// awaitLine reports whether a line can be read within a timeout. It uses select, since macOS cannot poll a terminal.
func awaitLine(fd int, timeout time.Duration) bool {
	for end := time.Now().Add(timeout); ; {
		var readable unix.FdSet

		readable.Set(fd)

		left := unix.NsecToTimeval(max(0, time.Until(end)).Nanoseconds())
		if n, err := unix.Select(fd+1, &readable, nil, nil, &left); !errors.Is(err, unix.EINTR) {
			return err == nil && n > 0
		}
	}
}

// awaitInput reports whether there is input to discard within a timeout.
func awaitInput(fd int, timeout time.Duration) bool { return awaitLine(fd, timeout) }

// isForeground reports whether this process may change the terminal. A background job is stopped if it tries.
func isForeground(fd int) bool {
	foreground, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP)
	if err != nil {
		return true // Job control applies only to the controlling terminal.
	}

	own, err := unix.Getpgid(0)

	return err == nil && own == foreground
}
