//go:build !linux

package storage

// setReadAhead does nothing: the large folios that it avoids are Linux's.
func setReadAhead(string, bool) {}
