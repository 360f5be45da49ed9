//go:build !darwin && !windows

package mapped

// Native returns nil, because msync is enough on this system.
func Native() *System { return nil }
