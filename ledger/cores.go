package ledger

import (
	"runtime"
	"sync"
)

// inParallel divides a list of n into parts of at least minPart elements, one per core, and calls do for each. What do writes must not depend on
// where the list is divided.
func inParallel(n, minPart int, do func(from, to int)) {
	workers := min(runtime.GOMAXPROCS(0), n/minPart)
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
