package ledger

import (
	"runtime"
	"sync"
)

// onAllCores divides a list of n into parts of at least share elements, one per core, and calls do for each. The result of do must not depend on
// where the list is divided.
func onAllCores(n, share int, do func(from, to int)) {
	workers := min(runtime.GOMAXPROCS(0), n/share)
	if workers < 2 {
		do(0, n)
		return
	}

	var wg sync.WaitGroup
	for w := range workers {
		wg.Go(func() { do(n*w/workers, n*(w+1)/workers) })
	}
	wg.Wait()
}
