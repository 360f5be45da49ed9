package testnet

import (
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// plainPath matches a path that a POSIX shell takes as it is.
var plainPath = regexp.MustCompile(`^[\w./-]+$`)

// exportLine returns the shell command after which other commands use the testnet in a home.
func exportLine(home string) string {
	dir := filepath.Join(home, clientDir)

	switch {
	case runtime.GOOS == "windows":
		return "$env:PARADOX_HOME = '" + strings.ReplaceAll(dir, "'", "''") + "'"
	case !plainPath.MatchString(dir):
		dir = "'" + strings.ReplaceAll(dir, "'", `'\''`) + "'"
	}

	return "export PARADOX_HOME=" + dir
}
