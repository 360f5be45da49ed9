//go:build unix

package setup

import (
	"io/fs"
	"os"
	"syscall"
)

// isOwned reports whether a file belongs to the user of this process.
func isOwned(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid()
}
