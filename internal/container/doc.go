// Package container adapts the program to hosts on which the operator controls only the image and
// its environment, such as Akash's providers: a volume that belongs to root, and a shell and
// updates that need a running process.
package container

// The environment variables that the program reads before its command line.
const (
	// UserEnv has the numeric user that a process of root becomes. The image sets it.
	UserEnv = "PARADOX_CONTAINER_USER"

	// StayUpEnv is true if the process must outlive the failures of its node.
	StayUpEnv = "PARADOX_STAY_UP"
)
