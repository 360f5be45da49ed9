package testnet

import (
	"path/filepath"

	"github.com/phantom-paradox/paradox/internal/platform"
)

// exportLine returns the shell command after which other commands use the testnet in a home.
func exportLine(home string) string {
	return platform.Here.Export("PARADOX_HOME", filepath.Join(home, clientDir))
}
