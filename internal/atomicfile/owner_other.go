//go:build !unix

package atomicfile

import (
	"io/fs"
	"os"
)

// giveTo does nothing: a new file inherits the access rights of its directory.
func giveTo(*os.File, fs.FileInfo) {}
