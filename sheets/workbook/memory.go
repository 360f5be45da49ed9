package workbook

import (
	"runtime"
	"runtime/debug"
	"sync"
)

// gcPercent is how far the heap may grow between collections while a sheet is read. The library holds the whole
// file and allocates for every cell, so Go's default of 100 would double the memory that a large sheet needs.
const gcPercent = 35

// gcSetting keeps two readers from restoring each other's value.
var gcSetting sync.Mutex //nolint:gochecknoglobals // It guards a setting of the whole process.

// collectSooner applies gcPercent until the returned function is called.
func collectSooner() (restore func()) {
	gcSetting.Lock()

	before := debug.SetGCPercent(gcPercent)

	return func() {
		runtime.GC() // Otherwise the next target would be twice a heap that still has the library's data.
		debug.SetGCPercent(before)
		gcSetting.Unlock()
	}
}
