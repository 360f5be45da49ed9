//go:build !linux

package storage

// useSmallPages does nothing: the large folios that it avoids are Linux's.
func useSmallPages(string) {}
