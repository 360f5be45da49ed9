// Package needs skips a test that needs more than Go and a moment. Shared fixtures call it, so most tests do not have
// to. make test-all provides everything, and counts a skipped test as failed.
package needs

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
)

// Time skips a test under -short. It is for tests that run a network, or take more than about a second.
func Time(t testing.TB) {
	t.Helper()

	if testing.Short() {
		t.Skip("too long for -short; make test-all runs it")
	}
}

// Program skips a test unless a program is in the PATH. pkg is its package in Debian and Homebrew.
func Program(t testing.TB, name, pkg string) {
	t.Helper()

	if _, err := exec.LookPath(name); err != nil {
		t.Skipf("%s is missing: apt-get install %s, or brew install %[2]s", name, pkg)
	}
}

// Unix skips a test on Windows, which has no sh, no signals and no Solana VM.
func Unix(t testing.TB) {
	t.Helper()

	if runtime.GOOS == "windows" {
		t.Skip("it needs Linux or macOS: wsl --install")
	}
}

// SVM skips a test under -short, and where the Solana VM is not installed.
func SVM(t testing.TB) {
	t.Helper()
	Time(t)
	Unix(t)

	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("Node 26 is missing: install it from nodejs.org, and run make svm-deps")
	}

	for dir, _ := os.Getwd(); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "program", "svm", "node_modules", ".package-lock.json")); err == nil {
			return
		}
	}

	t.Skip("the Solana VM is missing: make svm-deps")
}
