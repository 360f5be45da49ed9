package storage

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// setReadAhead tells the kernel whether to read ahead in this process's mapping of a file. Badger writes its logs through mappings. Where the file
// system caches what it reads ahead in large folios, as XFS and recent ext4 do, each flush writes a whole folio: 430 kB were measured for a write of 20 kB.
//
// Badger does not hand out its mappings, so they are looked up. The advice changes no data. So it does no harm if it fails, or if the address
// belongs to another file by then.
func setReadAhead(name string, on bool) {
	advice := uintptr(unix.MADV_RANDOM)
	if on {
		advice = unix.MADV_NORMAL
	}

	name, err := filepath.Abs(name)
	if err == nil {
		name, err = filepath.EvalSymlinks(name)
	}
	if err != nil {
		return
	}

	mappings, _ := os.ReadFile("/proc/self/maps")
	for line := range strings.Lines(string(mappings)) {
		if !strings.HasSuffix(line, " "+name+"\n") {
			continue
		}
		var from, to uintptr
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err == nil {
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, from, to-from, advice)
		}
	}
}
