package console

import (
	"time"

	"golang.org/x/sys/windows"
)

const controllingPath = "CONIN$"

// hideEcho does nothing: a console echoes only during a read, and term.ReadPassword turns that off.
func hideEcho(int) error { return nil }

func discardInput(fd int) error { return windows.FlushConsoleInputBuffer(windows.Handle(fd)) }

// unreadInput returns the number of events that wait to be read.
func unreadInput(fd int) int {
	var n uint32

	_ = windows.GetNumberOfConsoleInputEvents(windows.Handle(fd), &n) // A console that is gone has none.

	return int(n)
}

// awaitLine reports false, because a console also signals events that a read would block on, such as a released key.
func awaitLine(int, time.Duration) bool { return false }

// awaitInput reports whether there is input to discard within a timeout.
func awaitInput(fd int, timeout time.Duration) bool {
	event, err := windows.WaitForSingleObject(windows.Handle(fd), uint32(timeout.Milliseconds()))
	return err == nil && event == windows.WAIT_OBJECT_0
}

// isForeground reports true, because Windows has no job control.
func isForeground(int) bool { return true }
