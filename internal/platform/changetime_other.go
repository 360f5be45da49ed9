//go:build !unix && !windows

package platform

// ChangeTime returns 0, because this system has no time of change that a program cannot set.
func ChangeTime(string) int64 { return 0 }
