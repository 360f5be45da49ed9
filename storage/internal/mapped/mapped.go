// Package mapped flushes files that another package of this process writes through a memory mapping.
package mapped

// A File is an open file that this process has mapped whole. It is for one goroutine.
type File interface {
	// Flush makes the bytes that were written so far reach the disk before any that are written later, to any file.
	// The mapping must not change during the call.
	Flush() error
	// Close closes the file, and leaves the mapping alone.
	Close() error
}

// A System has the calls that an operating system needs beyond msync.
type System struct {
	// Open opens a mapped file. Its owner can still delete it.
	Open func(path string) (File, error)
	// Drain waits until everything that was flushed on the volume of a directory survives a loss of power.
	Drain func(dir string) error
}
