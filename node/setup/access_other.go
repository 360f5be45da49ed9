//go:build !unix

package setup

import "io/fs"

// isOwned reports false, because permission bits do not decide who has access on this system.
func isOwned(fs.FileInfo) bool { return false }
