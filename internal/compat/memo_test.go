//go:build compat

package compat

import (
	"sync"
	"testing"
)

// oncePerTree returns a function that computes its result once for each tree. Callers must not change the result.
// If the computation fails its test, the next caller computes again, and so reports the same failure.
func oncePerTree[T any](compute func(*testing.T, tree) T) func(*testing.T, tree) T {
	var mu sync.Mutex

	results := map[tree]T{}

	return func(t *testing.T, tr tree) T {
		mu.Lock()
		defer mu.Unlock()

		if _, known := results[tr]; !known {
			results[tr] = compute(t, tr)
		}

		return results[tr]
	}
}
